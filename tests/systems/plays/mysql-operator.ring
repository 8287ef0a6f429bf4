# Behind HAProxy, two members get a third, and in the end one is forced to go on alone.
# ringleader run mysql-operator.ring --set kinds=D=proxy --timeouts short -- mysql C:join=manual load-mb=1 --sync-binlog=0 --innodb-flush-log-at-trx-commit=2 init=tests/systems/jobs.sql
+0s  expect role C spare within 5P
+0s  call join C
+0s  expect role C follower within 5P
+0s  call load A
+0s  call alter-table A
+0s  call begin A
+0s  call commit A
+0s  call lock A
+0s  call commit A
+0s  resign A to B
+0s  expect leader B within 5P
+0s  expect writes within 5P
+0s  call stop-replication C
+0s  expect role C offline within 5P
+0s  call start-replication C
+0s  expect role C follower within 5P
+0s  call stop-replication C
+0s  call errant-write C
+0s  call leave C
+0s  expect role C spare within 5P
+0s  kill A
+0s  expect role B stuck within 5P
+0s  call remove A on B
+0s  expect writes within 5P
