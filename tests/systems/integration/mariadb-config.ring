# With a production file, the store serves a lock, and comes back after a power loss.
# ringleader run mariadb-config.ring --store 'mariadb init=tests/data/systems/jobs.sql' --config tests/data/configs/mariadb.cnf --works 'processing batch' -- /usr/bin/python3 tests/data/systems/locks.py mariadb
+1s  kill D
+2s  revive D
+0s  expect writes within 120s
+0s  expect leader within 120s
