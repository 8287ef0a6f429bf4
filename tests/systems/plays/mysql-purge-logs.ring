# A member cannot catch up once the logs that it lacks are purged.
# ringleader run mysql-purge-logs.ring -n 2 --timeouts short -- mysql load-mb=1
+0s  call stop-replication B
+0s  call load A
+0s  call purge-logs A
+0s  call start-replication B
+0s  expect role B error within 5P
+0s  expect writes within 5P
