# The primary is demoted while etcd alone is down.
# ringleader run patroni-etcd-apart.ring --set kinds=C=witness --timeouts short -- patroni etcd=apart etcd-api=v2
+0s  expect role C store-leader within 5P
+0s  call stop-etcd C
+0s  expect no leader within 5P
+0s  call start-etcd C
+0s  expect leader within 5P
+0s  expect ready within 5P
+0s  call clear-dcs C
+3s  expect writes within 5P
+0s  expect ready within 5P
