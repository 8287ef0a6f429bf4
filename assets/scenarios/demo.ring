# A one-minute tour: an election, a failover, a partition, a recovery
nodes 5

say Five nodes start at once. The first in the alphabet should win the election.
+0s     expect agreement within 20s

+500ms  say The leader is killed. No other node may lead until its lease has expired.
+0s     kill leader
+0s     expect no leader within 20s
+0s     expect agreement within 20s

+500ms  say The network is partitioned: A and B cannot reach C, D and E.
+0s     partition A B | C D E
+0s     expect leader in C D E within 20s
+0s     expect no leader in A B within 20s

+500ms  say The partition heals, and the killed node is revived. The leader stays.
+0s     heal
+0s     revive all
+0s     expect stable for 1s
+0s     expect agreement within 20s

needs ranked nodes, of which the first in the alphabet wins
