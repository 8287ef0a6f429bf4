# A standby takes the lock in MariaDB when the active node stops.
# ringleader run vault-mysql.ring --set kinds=C=witness --timeouts short -- vault storage=mysql
+0s  stop-server leader
+0s  expect leader in others within 10P
+0s  expect writes within 10P
+0s  revive old-leader
+0s  expect ready within 10P
