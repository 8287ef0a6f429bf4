# A follower returns after a long isolation, and the leader stays

say The node after the leader is about to be isolated. It will soon start one
say pre-vote after another. Watch its term.
+0s  expect agreement within 20P
+0s  isolate next
demands that the leader stays while the node after it is isolated. It cannot if
demands it depends on that node, as on a lock server.
+0s  expect stable for 4P

say Its term does not rise, because its pre-votes fail. Otherwise it would
say return with the highest term, and force a healthy leader to step down.
say Now the network heals.
+0s  heal
demands that a follower which returns does not depose the leader. That needs a
demands pre-vote, which Raft's basic election does not have.
+0s  expect stable for 2P

+0s  expect agreement within 20P

suits elections that are meant to have no split brain in a partition
requires one-leader quorum no-preemption partition-recovery
