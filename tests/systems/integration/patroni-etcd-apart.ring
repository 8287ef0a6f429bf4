# The primary is demoted while etcd alone is down. Patroni restarts a database that has crashed.
# ringleader run patroni-etcd-apart.ring --set kinds=C=witness --timeouts short -- patroni etcd=apart
# The crash comes first: a standby that crashes while it changes its timeline may never start again.
+0s  expect role C store-leader within 5P
+0s  crash-server follower
+0s  expect log "Postgresql is not running" within 5P
+0s  revive all
+0s  expect ready within 9P
+0s  shutdown C
+0s  expect no leader within 5P
+0s  revive C
+0s  expect ready within 9P
