# Two nodes cannot fail over, so an operator does it.
# ringleader run redis-by-hand.ring -n 2 --max-lost 1000 --overlap 60s --timeouts short -- redis load-mb=1 config=fresh
+0s  call load A
+0s  call save B
+0s  stop-manager A
+0s  stop-server A
+0s  expect log B "client: a write fails" within 20P
+0s  call remonitor B    # or its Sentinel makes it a replica again
+0s  call promote B
+0s  expect leader in B within 20P
+0s  kill A
+0s  revive A
+0s  expect role A leader within 20P
+2s  call remonitor A to B
+0s  call follow A to B
+0s  expect ready within 20P
+0s  call failover B to A
+0s  expect leader in A within 20P
+0s  call remonitor A
+0s  call remonitor B to A
+0s  expect writes within 20P
