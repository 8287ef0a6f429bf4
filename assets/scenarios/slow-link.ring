# One link is so slow that the ring skips the node behind it

say The link from the leader to the next node is about to become very slow. The
say leader will get no answer in time, so its heartbeat will skip that node.
+0s  delay 2TH leader > next
+0s  expect stable for 3P

say The skipped node is alive, and even gets the heartbeats, only late. A
say timeout cannot tell a slow node from one that is down, so safety must not
say depend on that. Now the link is as fast as before.
+0s  delay 0ms leader > next
+0s  expect agreement within 20P
+0s  expect stable for 1P
