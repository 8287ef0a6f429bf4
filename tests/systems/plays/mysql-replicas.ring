# An asynchronous replica and a second group find the new primary.
# ringleader run mysql-replicas.ring -n 4 --timeouts short -- mysql C:group=none D:group=second source-failover=on --sync-binlog=0 --innodb-flush-log-at-trx-commit=2
+0s  expect role C learner within 5P
+0s  expect role D learner within 5P
+0s  resign A to B
+0s  expect log D "root@B:3306" within 5P
+0s  call follow C to B
+0s  expect role C learner within 5P
+0s  call stop-replication C
+0s  expect role C offline within 5P
+0s  call start-replication C
+0s  expect ready within 5P
