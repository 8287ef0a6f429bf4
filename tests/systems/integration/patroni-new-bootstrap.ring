# A cluster that was bootstrapped again from empty disks survives a blackout.
# ringleader run patroni-new-bootstrap.ring --client none --timeouts short -- patroni
+0s  crash all
+0s  wipe all
+0s  revive all
+0s  expect ready within 120s
+0s  kill all
+0s  revive all
+0s  expect ready within 120s
