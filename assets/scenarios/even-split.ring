# Four nodes are partitioned two and two, so neither side has a leader
nodes 4
quorum majority
hop 20ms

say The network is about to be partitioned into two halves of two nodes each.
say Which half will have a leader?
+0s  expect agreement within 10s
+0s  partition A B | C D
+0s  built-in expect no leader within 10s
+1s  built-in expect no leader within 0s

say Neither. Two of four is not a majority, and if it were enough, both halves
say would elect a leader. That is why clusters have an odd number of nodes.
say Heal the network (press h).
ask heal
+0s  expect agreement within 10s
+0s  expect stable for 1s

suits elections that count votes
