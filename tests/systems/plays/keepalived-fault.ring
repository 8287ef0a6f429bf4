# A node whose check fails is in the state FAULT, also under a new keepalived.
# ringleader run keepalived-fault.ring -n 2 --timeouts short -- keepalived track=service
+0s  call fail-check A
+0s  expect role A fault within 20P
+0s  expect leader B within 20P
+0s  expect role A fault for 2s
+0s  crash-manager A
+1s  revive A
+2s  expect role A fault within 20P
+0s  call pass-check A
+0s  expect leader A within 20P
+0s  call fail-check B
+0s  expect role B fault within 20P
+0s  call pass-check B
+0s  expect role B follower within 20P
