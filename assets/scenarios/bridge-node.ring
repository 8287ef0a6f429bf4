# The network is partitioned, but one node reaches both sides

say The network is about to be partitioned. But the node after the leader will
say still reach all others, like a bridge between the two sides.
+0s  partition minority | majority
+0s  heal next all

say To lead, a node needs the votes of a majority, and must reach those nodes
say directly. Watch which node leads.
demands that the leader stays although only the bridge reaches both sides. That
demands needs a pre-vote, or followers that refuse to vote while they hear a
demands leader. Raft's basic election has neither, and may elect again and again.
+5P  expect leader within 20P
+0s  expect stable for 2P

say Heal the network (press h).
ask heal
+0s  expect agreement within 20P
demands that a leader whom all nodes follow stays, even if another has priority.
+0s  expect stable for 1P

suits elections that are meant to have no split brain in a partition
requires one-leader quorum equal-voters no-preemption partition-recovery
