# With a production file, the store serves a lock, and comes back after a power loss.
# ringleader run memcached-config.ring --store memcached --config tests/data/configs/memcached.conf --works 'processing batch' -- /usr/bin/python3 tests/data/systems/locks.py memcached
+1s  kill D
+2s  revive D
+0s  expect writes within 120s
+0s  expect leader within 120s
