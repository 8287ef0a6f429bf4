# A spare joins and leaves, and a replica that has lost its identity is put back.
# ringleader run redis-cluster-members.ring -n 5 --timeouts short -- redis-cluster E:join=manual after-wipe=new
+0s  call join E
+0s  expect role E follower within 20P
+0s  call soft-reset E
+0s  call meet E to B
+0s  call follow E to B
+0s  expect role E observer within 20P
+0s  call leave E
+0s  expect role E spare within 20P
+0s  kill D
+0s  wipe D
+0s  revive D
+0s  expect role D removed within 20P
+0s  call forget D on B
+0s  call remove D on A
+0s  call join D to A
+0s  expect role D follower within 20P
