# Ten nodes: the leader is killed nine times, and the last leads alone
nodes 10
quorum active
hop 2ms
hop-timeout 10ms   # makes the vote timeout short: nine failovers in a few seconds

say The leader is about to be killed, nine times in a row. Each time the next
say node in the alphabet takes over. Even the last node can lead, because the
say quorum here is a majority of the live nodes.
+0s  expect agreement within 10s
+0s  kill leader
+0s  expect agreement within 10s
+0s  kill leader
+0s  expect agreement within 10s
+0s  kill leader
+0s  expect agreement within 10s
+0s  kill leader
+0s  expect agreement within 10s
+0s  kill leader
+0s  expect agreement within 10s
+0s  kill leader
+0s  expect agreement within 10s
+0s  kill leader
+0s  expect agreement within 10s
+0s  kill leader
+0s  expect agreement within 10s
+0s  kill leader
+0s  expect agreement within 10s
+0s  expect stable for 300ms

needs a quorum of the live nodes only
