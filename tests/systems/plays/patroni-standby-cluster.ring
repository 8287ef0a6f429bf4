# Two clusters change their parts.
# ringleader run patroni-standby-cluster.ring --timeouts short -- patroni B,C:cluster=standby C:upstream=B
+0s  call demote-cluster A
+0s  expect no leader within 4P
+3s  call promote-cluster B
+0s  expect leader B within 4P
+0s  expect ready within 9P
+0s  expect writes within 2P
