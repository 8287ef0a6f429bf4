# A source feeds the cluster, which feeds a replica. Both channels move when A's server stops.
# ringleader run galera-replicas.ring -n 4 --timeouts short -- galera C:group=none D:group=source load-mb=1 "loop.rows=sql select concat(count(*), ' rows') from ring.ballast"
+0s  expect role D observer within 5P
+0s  call rows-on C
+0s  call load D
+0s  expect log C "1000 rows" within 5P
+0s  stop-server A
+0s  expect role C offline within 5P
+0s  call follow B to D
+0s  call follow C to B
+0s  call load D
+0s  expect log C "2000 rows" within 5P
+0s  expect role C learner within 5P
+0s  crash-server C
+0s  expect log C "ready for connections" within 5P
+0s  expect role C learner within 5P
+0s  expect role A exited within 1P
+0s  revive A
+0s  expect ready within 10P
+0s  call leave A
+0s  call join A
