# The leader resigns, and another takes over without a timeout
+0s  wait agreement
say The leader is about to stop on purpose, for example for an update. So it
say resigns: it gives up its lease, and sends a message round the ring.
+0s  resign leader
demands that a leader which reads `resign` hands over to another node at once.
demands A correct program may also ignore that message, or only step down, and
demands then even win the next election.
+0s  expect leader in others within 3R

+0s  built-in expect agreement within 1R
+0s  expect agreement within 20P

say That message released the votes, so the next node started an election at
say once. Now the new leader is killed without warning. Watch how much longer
say this failover takes.
+0s  kill leader
+0s  expect leader within 20P

say After a crash, the others must wait for a timeout, because the leader might
say only be slow. A leader that resigns before it stops saves them that wait.
+0s  revive all
+0s  expect agreement within 20P

requires node-protocol
