# A node that has lost its disk is replaced, and gets a replica of the queue again.
# ringleader run rabbitmq-replace.ring --timeouts short -- rabbitmq
+1s  crash A
+0s  wipe A
+0s  revive A
+0s  call replace A
+0s  expect role A follower within 20P
+0s  expect ready within 20P
