# Production files hold: a switchover and a failover with a synchronous standby lose nothing.
# ringleader run repmgr-config.ring --set kinds=D=witness --config tests/data/configs/repmgr.conf --config tests/data/configs/postgresql.conf -- repmgr
+1s  resign A to C
+0s  expect leader C within 5P
+0s  expect ready within 5P
+9s  kill C
+0s  expect log "1 of 3 attempts" within 5P
+0s  expect leader in others within 5P
+0s  expect writes within 5P
