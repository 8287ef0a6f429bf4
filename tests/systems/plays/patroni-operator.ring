# Behind HAProxy, a cascading standby joins, and an operator works on the cluster.
# ringleader run patroni-operator.ring --set kinds=D=proxy --timeouts short -- patroni C:join=manual C:upstream=B B:tags.nofailover=true load-mb=2 init=tests/systems/jobs.sql ttl=20 retry_timeout=5
+0s  expect role C spare within 5P
+0s  call load A
+0s  call join C
+0s  expect role C follower within 5P
+0s  expect ready within 5P
+0s  call follow C
+0s  call restart B
+0s  expect ready within 5P
+0s  resign A to C
+0s  expect leader C within 5P
+0s  expect writes within 5P
+0s  call leave A
+0s  expect role A spare within 5P
+0s  call join A
+0s  expect ready within 5P
