# Redis with Sentinel: a planned switchover loses acknowledged writes
# ringleader run sentinel-switchover -- redis
#
# SENTINEL FAILOVER promotes a replica, but does not stop the old master.  It keeps acknowledging
# writes until a Sentinel makes it a replica, some ten seconds later, and then they are lost.
timeouts short
0s   resign leader
+0s  expect leader in others within 4P
+0s  expect ready within 20P
+0s  expect nothing lost

requires one-leader
