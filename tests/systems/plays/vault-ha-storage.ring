# With only the lock in MariaDB, the next active node finds the data of the last.
# ringleader run vault-ha-storage.ring --set kinds=C=witness --timeouts short -- vault ha_storage=mysql
+2s  stop-server leader
+0s  expect leader in others within 10P
+0s  expect writes within 10P
+0s  expect nothing lost
