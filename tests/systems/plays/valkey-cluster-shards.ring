# Three masters with a replica each: another shard fails over, and the slot moves to it.
# ringleader run valkey-cluster-shards.ring -n 6 --timeouts short -- valkey-cluster replicas=spread load-mb=1 --requirepass secret --masterauth secret
+0s  call load A
+0s  kill B
+0s  expect role E witness within 20P
+0s  revive B
+0s  expect role B observer within 20P
+0s  expect writes within 20P
+3s  call begin-migration A to E
+0s  expect writes within 20P
+0s  call migrate A to E
+0s  expect leader in E within 20P
+0s  expect role B follower within 20P
+0s  expect nothing lost
