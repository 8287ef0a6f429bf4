# The leader loses its lock when its Consul agent leaves. Callbacks run, and PgBouncer serves.
# ringleader run patroni-consul.ring --set kinds=C=witness,D=proxy --timeouts short -- patroni dcs=consul consul=apart ttl=10 dcs.datacenter=west hook.on_role_change=1s,fail pgbouncer.pool_mode=transaction 'action.members=consul members' 'action.clients=pgbouncer SHOW CLIENTS'
+0s  expect role C store-leader within 2P
+0s  call members A
+0s  expect log A "west" within 5s
+0s  call clients leader
+0s  expect log "| 10.77.0.4 |" within 5s
+0s  call stop-dcs A B
+0s  expect no leader within 4P
+0s  call start-dcs A B
+0s  expect leader within 6P
+0s  expect log "hook on_role_change fails" within 2P
+0s  expect writes within 4P
+0s  call expire-lock A
+0s  expect action succeeds
