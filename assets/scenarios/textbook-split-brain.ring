# The textbook ring election: cut the ring, and two nodes lead
nodes 5
quorum none
hop 20ms

say This is the ring election as it is usually taught: whoever gets its own name
say back leads, however few have voted. It was made for rings that never break.
+0s  expect agreement within 10s

say Break this one: press p and Enter. That cuts the leader off, together with
say one other node.
ask partition minority | majority
+0s  expect violation S2 within 10s
+0s  expect leader in minority within 0s
+0s  expect leader in majority within 0s

say Two leaders. Each side skips the silent nodes, and so each name comes back.
say Both leaders work, and nothing that they can see tells them to stop.
+0s  expect write refused within 10s

say Press h to heal the links.
ask heal
+0s  expect agreement within 10s

say The better one still leads, as if nothing had happened. But both have acted,
say and that cannot be taken back. With a quorum, one side would have waited.
+0s  expect stable for 1s
