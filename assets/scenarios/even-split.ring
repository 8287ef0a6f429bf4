# Four nodes are partitioned two and two, so neither side can elect
nodes 4
quorum majority
hop 20ms

say The network is about to be partitioned into two halves of two nodes each.
say Which half will have a leader?
+0s  expect agreement within 20P
+0s  partition A B | C D
demands that two of four nodes cannot elect a new leader. That is legitimate if
demands they include a lock server, or most of the voters.
+0s  expect no leader in others for 2P
+0s  built-in expect no leader within 0s

+1P  say Neither. Two of four is not a majority, and if it were enough, both halves
say would elect a leader. That is why clusters have an odd number of nodes.
say Heal the network (press h).
ask heal
+0s  expect agreement within 20P
demands that a leader whom all nodes follow stays, even if another has priority.
+0s  expect stable for 1s

suits elections that are meant to have no split brain in a partition
requires one-leader quorum equal-voters no-preemption partition-recovery
