# Behind HAProxy, two members get a third by mariabackup, and an operator works on them.
# ringleader run galera-operator.ring --set kinds=D=proxy --timeouts short -- galera C:join=manual load-mb=2 --wsrep-sst-method=mariabackup init=tests/systems/jobs.sql
+0s  expect role C spare within 10P
+0s  call load A
+0s  call alter-table A
+0s  call join C
+0s  expect role C leader within 10P
+0s  call desync A
+0s  expect log D "members/A is DOWN" within 10P
+0s  expect writes within 10P
+0s  call resync A
+0s  call pause-replication B
+0s  expect log B "Provider paused" within 10P
+0s  call resume-replication B
+0s  call begin A
+0s  call commit A
+0s  call lock B
+1s  call commit B   # may fail: the writes of the other members have aborted it
+0s  expect log B "Deadlock found" within 1P
+0s  call leave C
+0s  expect role C spare within 10P
+0s  call join C
+0s  expect role C leader within 10P
+0s  pause C
+0s  call remove C on A
+0s  expect log A "Evicting node" within 10P
+0s  kill C
+0s  expect writes within 10P
