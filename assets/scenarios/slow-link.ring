# The link to one follower becomes very slow, and the leader stays

say The link from the leader to the next node is about to become very slow. The
say leader will get no answer in time, so its heartbeat will skip that node.
+0s  expect agreement within 20P
+0s  delay 2P leader > next
demands that one follower which hears the leader late does not depose it. That
demands needs a pre-vote, which Raft's basic election does not have.
+0s  expect stable for 4P

say The skipped node is alive, and even gets the heartbeats, only late. A
say timeout cannot tell a slow node from one that is down, so safety must not
say depend on that. Now the link is as fast as before.
+0s  delay 0ms
+2P  expect agreement within 20P
demands that a leader whom all nodes follow stays, even if another has priority.
+0s  expect stable for 1P

suits elections that are meant to have no split brain when messages are late
requires one-leader quorum equal-voters no-preemption
