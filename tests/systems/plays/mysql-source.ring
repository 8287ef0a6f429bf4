# The channel from an external source follows the primary, and a new member is cloned.
# ringleader run mysql-source.ring -n 3 --timeouts short -- mysql B:join=manual C:group=source source-failover=on clone=on restart=on-failure load-mb=1 --sync-binlog=0 --innodb-flush-log-at-trx-commit=2 "loop.rows=sql select concat(count(*), ' rows') from ring.ballast"
+0s  expect role C observer within 5P
+0s  call rows-on A
+0s  call load C
+0s  expect log A "1000 rows" within 5P
+0s  call purge-logs A
+0s  call join B
+0s  expect log B "has exited with 16" within 1P
+0s  stop-server A
+0s  expect log B "root@C:3306" within 5P
+0s  call rows-on B
+0s  call load C
+0s  expect log B "2000 rows" within 5P
+0s  crash-server C
+0s  expect log C "ready for connections" within 5P
+0s  expect ready B C within 5P
