# A rolling restart, as in an upgrade; then each node is isolated
nodes 5
quorum majority
hop 10ms

say The nodes are about to be killed and revived one after another, including
say the leader. Watch how often the leader changes.
+0s  expect agreement within 20P
+0s  kill A
+1H  revive A
+0s  expect agreement within 20P
+0s  kill B
+1H  revive B
+0s  expect agreement within 20P
+0s  kill C
+1H  revive C
+0s  expect agreement within 20P
+0s  kill D
+1H  revive D
+0s  expect agreement within 20P
+0s  kill E
+1H  revive E
+0s  expect agreement within 20P

say The leader changed only when it was killed itself. Now each node is isolated
say for a while instead. To the other nodes, that looks the same.
+0s  isolate A
+2P  heal
+0s  isolate B
+2P  heal
+0s  isolate C
+2P  heal
+0s  isolate D
+2P  heal
+0s  isolate E
+2P  heal
+0s  expect agreement within 20P
demands that a leader whom all nodes follow stays, even if another has priority.
+0s  expect stable for 1s

suits elections that are meant to have no split brain in a partition
requires quorum no-preemption crash-recovery partition-recovery
