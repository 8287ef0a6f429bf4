# After one clock goes back, Sentinel seems fine but fails over late
# ringleader run sentinel-clock-step -- redis
#
# A Sentinel notices the step, enters TILT mode and soon leaves it.  But it sees no failure until
# its clock has caught up again, and without it the other survivor has no quorum.  So the first
# expectation fails.  Without the line `clock` it is met.

timeouts short
0s   clock follower -60s
+5s  kill leader
+0s  expect leader within 15s
+0s  expect leader within 10m

requires one-leader
