# One cut link among three nodes, and Pacemaker runs its resource twice
# ringleader run pacemaker-two-holders -- pacemaker
#
# A still reaches both others.  B keeps the address, and A starts it too, so the run fails with
# split brain.  There is no fencing, and quorum alone does not prevent this.

timeouts short
0s   resign leader
+0s  expect leader in others within 30s
+5s  cut B C
+30s heal
+10s expect agreement within 30s

requires one-leader quorum partition-recovery
