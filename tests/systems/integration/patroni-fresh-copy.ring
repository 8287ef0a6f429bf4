# A standby's new copy survives a power loss, although pg_basebackup has run with --no-sync.
# ringleader run patroni-fresh-copy.ring --max-lost 1000 --timeouts short -- patroni C:tags.nofailover=true
+0s  call reinit C
+0s  expect log C "replica has been created" within 5P
+0s  kill C
+0s  revive C
+0s  expect log C "Database system identifier" within 5P
# Patroni 3.0 recovers a copy that has never run as if it were a primary, so it may not follow.
+0s  end
