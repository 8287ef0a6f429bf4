# The address follows the tracked service, between two unicast peers.
# ringleader run keepalived-weight.ring -n 2 --timeouts short -- keepalived unicast=yes track=service check.weight=-20 global.router_id=one
+0s  expect leader in A within 20P
+0s  stop-server A
+0s  expect leader in B within 20P
+0s  expect writes within 20P
+0s  revive A
+0s  expect leader in A within 20P
+0s  expect writes within 20P
+0s  call drop-address A
+1s  expect writes within 20P
