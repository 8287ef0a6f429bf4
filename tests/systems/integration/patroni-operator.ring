# Behind HAProxy, a cascading standby joins, and an operator works on the cluster.
# ringleader run patroni-operator.ring --set kinds=D=proxy --timeouts short -- patroni C:spare=yes C:tags.replicatefrom=B init=tests/data/systems/jobs.sql ttl=20 retry_timeout=5
+0s  expect role C spare within 5P
+0s  call promote follower
+0s  expect ready within 5P
+0s  call join C
+0s  expect ready within 5P
+0s  call reinit C
+0s  expect log C "Removing data directory" within 5P
+2s  expect ready within 5P
+0s  call maintenance-on A
+0s  expect log A "PAUSE" within 5P
+0s  call restart C
+0s  call maintenance-off A
+3s  expect ready within 5P
+0s  resign leader to C
+0s  expect leader C within 5P
+0s  expect writes within 5P
+0s  call leave A
+0s  expect role A spare within 5P
