# Two servers with passwords, and three Sentinels of their own. The old master asks whom to follow.
# ringleader run valkey-monitors.ring --set kinds=C=monitor,D=monitor,E=monitor --max-lost 100 --config tests/data/configs/redis.conf --config tests/data/configs/sentinel.conf -- valkey sentinel=no files=ask
+0s  kill A
+0s  expect leader in B within 20P
+0s  expect writes within 20P
+3s  revive A
+0s  expect never leader in A
+0s  expect ready within 20P
