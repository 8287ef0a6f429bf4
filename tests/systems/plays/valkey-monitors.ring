# Two servers with passwords, and three Sentinels of their own. The old master asks whom to follow.
# ringleader run valkey-monitors.ring --set kinds=C=monitor,D=monitor,E=monitor --max-lost 100 --timeouts short -- valkey sentinel=no quorum=2 config=ask requirepass=secret masterauth=secret auth-pass=secret sentinel.requirepass=other 'user=one on >1' 'user=two on >2'
+0s  kill A
+0s  expect leader in B within 20P
+0s  expect writes within 20P
+3s  revive A
+0s  expect never leader in A
+0s  expect ready within 20P
