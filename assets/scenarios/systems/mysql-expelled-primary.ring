# MySQL's expelled primary serves stale rows, even after the network heals
# ringleader run mysql-expelled-primary -- mysql
#
# It commits nothing, but stays a writable PRIMARY until it learns that it was expelled.  The
# client on its node keeps reading from it, so the last expectation fails.

timeouts short
0s   isolate leader
+0s  expect leader in others within 60s
+20s heal
+0s  expect ready within 5m
+0s  expect no stale reads

requires one-leader quorum partition-recovery
