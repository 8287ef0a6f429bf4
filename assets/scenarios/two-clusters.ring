# One partition in two clusters, with and without a quorum
nodes 5
quorum majority
hop 40ms

say Why should a leader need the votes of a majority? To find out, you will
say partition one cluster that requires them, and one that does not.
+0s  expect agreement within 10s

say Show the two clusters together (press W, with Shift).
wait key W

say The cluster "quorum majority" is the one that you know, now with five nodes.
say In the cluster "quorum none", a node leads as soon as the nodes that it can
say reach agree. Whatever you do now happens to both clusters.

say A and B will be partitioned from C, D and E. How many leaders will the
say cluster without a quorum have then?
choice none
choice one
choice two

say Partition both clusters (press p and then Enter), and watch A in each.
ask partition minority | majority
+0s  built-in expect no leader in minority within 20P
demands that any majority of the nodes can elect and keep a leader. This fails
demands without a lock server or enough voters; see "Who votes" in `help nodes`.
+0s  expect leader in majority within 20P
+0s  expect agreement in majority within 20P
+0s  expect leader in majority for 1P
answer 3

say With a quorum, A got only two of the three votes that it needs. It stopped,
say and then the others elected C. Without a quorum, A never stopped, and C was
say elected as well. Two leaders at once are called a split brain.

say A client is a program that uses the cluster. On each side, a client has sent
say a write, such as a booking. Without a quorum, both writes were acknowledged
say (✓). With a quorum, the client of A and B gets no reply.

say When the partition heals, one leader remains, and all nodes copy its data.
say What happens to the two acknowledged writes in the cluster without a quorum?
choice both are kept
choice one is lost

say Heal the network (press h).
ask heal
+0s  expect agreement within 20P
demands that a leader whom all nodes follow stays, even if another has priority.
+0s  expect stable for 3P
answer 2

say Without a quorum, C had to give way, and its acknowledged write is LOST: the
say client was told that it has a booking, but it has none. With a quorum, one
say client had to wait, but nothing was lost. That is what a majority is for.

say Why did A win without a quorum, although its term was lower? There any node
say can start a new term alone, so terms mean nothing, and the first name in the
say alphabet wins. That cluster stays marked UNSAFE because of its split brain.

say The last line of each cluster shows its downtime and its split brain.
say Clients can wait for downtime to end, but lost writes do not come back.
say Next: how a node notices that the leader has failed.

suits elections that are meant to have no split brain in a partition
requires one-leader quorum no-preemption partition-recovery
