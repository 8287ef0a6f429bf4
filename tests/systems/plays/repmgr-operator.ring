# Behind HAProxy, a cascading standby joins, and an operator fails over by hand.
# ringleader run repmgr-operator.ring --set kinds=D=proxy --max-lost 1000 --timeouts short -- repmgr C:join=manual C:upstream=B load-mb=2 init=tests/systems/jobs.sql
+0s  expect role C spare within 5P
+0s  call load A
+0s  call alter-table A
+0s  call begin A
+0s  call commit A
+0s  call lock A
+0s  call commit A
+0s  call join C
+0s  expect role C follower within 5P
+0s  expect ready within 5P
+0s  call follow C to A
+0s  call pause-replication C
+0s  expect log C "recovery has paused" within 5P
+0s  call resume-replication C
+0s  call unregister C
+0s  call register C
+0s  call clone C
+0s  call leave C
+0s  expect role C spare within 5P
+0s  call maintenance-on A
+0s  kill A
+0s  expect log B "is paused" within 5P
+0s  call promote B
+0s  expect writes within 5P
+0s  call remove A on B
+0s  call maintenance-off B
+0s  call join C to B
+0s  expect role C follower within 5P
