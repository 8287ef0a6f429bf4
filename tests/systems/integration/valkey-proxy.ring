# A coordinated failover loses nothing, and the proxy follows it.
# ringleader run valkey-proxy.ring --set kinds=D=proxy --timeouts short --config tests/data/configs/redis.conf -- valkey
+0s  call coordinated-failover A
+0s  expect leader in others within 20P
+0s  expect log D "members/A is DOWN" within 10P
+0s  expect writes D within 20P
