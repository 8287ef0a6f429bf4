# Behind HAProxy, two members get a third, and one is taken out of flow control for a while.
# ringleader run galera-operator.ring --set kinds=D=proxy --timeouts short -- galera C:spare=yes init=tests/data/systems/jobs.sql
+0s  expect role C spare within 10P
+0s  call join C
+0s  expect role C leader within 10P
+0s  call desync A
+0s  expect log D "members/A is DOWN" within 10P
+0s  expect writes within 10P
+0s  call resync A
+0s  call leave C
+0s  expect role C spare within 10P
+0s  expect writes within 10P
