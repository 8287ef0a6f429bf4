# The address leaves a node in standby, but not during maintenance.
# ringleader run pacemaker-operator.ring -n 2 --timeouts short -- pacemaker
+0s  call standby B
+0s  expect leader A within 10P
+0s  call maintenance-on A
+0s  call unstandby B
+0s  call standby A
+0s  expect leader A for 3s
+0s  call maintenance-off A
+0s  expect leader B within 10P
+0s  call cleanup A
+0s  call unstandby A
+0s  resign B to A
+0s  expect leader A within 10P
