# Behind HAProxy, two members get a third, and in the end one is forced to go on alone.
# ringleader run mysql-operator.ring --set kinds=D=proxy --timeouts short -- mysql C:spare=yes --sync-binlog=0 --innodb-flush-log-at-trx-commit=2 init=tests/data/systems/jobs.sql
+0s  expect role C spare within 5P
+0s  call join C
+0s  expect role C follower within 5P
+0s  resign A to C
+0s  expect leader C within 5P
+0s  expect writes D within 5P
+0s  call leave B
+0s  expect role B spare within 5P
+0s  kill A
+0s  expect role C stuck within 5P
+0s  call bootstrap C
+0s  expect writes within 5P
