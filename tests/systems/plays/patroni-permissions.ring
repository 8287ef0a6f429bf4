# PostgreSQL cannot start with the wrong permissions on its data, and starts when they are mended.
# ringleader run patroni-permissions.ring --timeouts short -- patroni 'action.forbid=file chmod data 000' 'action.allow=file chmod data 700'
+0s  call forbid C
+0s  crash-server C
+0s  expect log C "Permission denied" within 10P
+0s  call allow C
+0s  revive C
+0s  expect ready within 10P
