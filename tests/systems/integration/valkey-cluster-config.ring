# Each shard has a replica, and the servers have a password.
# ringleader run valkey-cluster-config.ring -n 6 --max-lost 100 --timeouts short --config tests/data/configs/redis.conf -- valkey-cluster replicas=spread
+0s  kill B
+0s  expect role E witness within 20P
+0s  revive B
+0s  expect role B observer within 20P
+0s  expect writes within 20P
