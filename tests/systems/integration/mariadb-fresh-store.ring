# What a store sets up after a `wipe` survives a power loss.
# ringleader run mariadb-fresh-store.ring --max-lost 1000000 --store 'mariadb init=tests/data/systems/jobs.sql' --works 'processing batch' -- /usr/bin/python3 tests/data/systems/locks.py mariadb
+1s  crash D
+0s  wipe D
+0s  revive D
+0s  expect writes within 120s
+0s  kill D
+0s  revive D
+0s  expect writes within 120s
