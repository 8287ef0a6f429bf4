# With host names and TLS, another shard fails over and loses writes, and a consumer moves.
# ringleader run redis-cluster-names-tls.ring -n 5 --timeouts short -- redis-cluster replicas=spread slots=even hostnames=yes tls=yes consumer=xreadgroup C:client-hosts=A
+0s  call shards-on B
+0s  expect log B "shard B is served by B" within 10P
+0s  call consume-on C
+0s  expect log C "consumer receives" within 10P
+0s  isolate B
+0s  expect log B "shard B fails: CLUSTERDOWN" within 10P
+0s  expect role E witness within 10P
+0s  heal
+0s  expect log B "shard B is served by E" within 10P
+0s  expect log B "shard B has lost writes" within 10P
+0s  resign A
+0s  expect log C "a write fails: MOVED 158 D:6379" within 10P
+0s  expect log C "consumer fails" within 10P
+2s  call shards-off B
+0s  expect log C "consumer receives" within 10P
