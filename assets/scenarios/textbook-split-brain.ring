# The textbook ring election has a split brain
nodes 5
quorum none
hop 20ms

say This is the ring election as textbooks teach it: a node leads when its own
say name returns to it, however few nodes took part. It assumes that the network
say is never partitioned.
+0s  expect agreement within 10s

say Partition the network (press p and then Enter). That separates the leader
say and one other node from the rest.
ask partition minority | majority
+0s  expect violation single-leader within 10s
+0s  expect leader in minority within 0s
+0s  expect leader in majority within 0s

say Now there are two leaders. Each side skips the nodes that do not answer, so
say a name returns on both sides. Neither leader has any reason to stop.
+0s  expect write refused within 10s

say Heal the network (press h).
ask heal
+0s  expect agreement within 10s

say A still leads, as if nothing had happened. But both leaders have acted, and
say that cannot be undone. With a quorum, the smaller side would have waited.
+0s  expect stable for 1s
