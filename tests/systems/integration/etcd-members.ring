# A learner is promoted, and members go and come.
# ringleader run etcd-members.ring -n 4 -- etcd D:spare=yes
+0s  call defrag B
+0s  call add-learner D on A
+0s  call join D
+0s  expect role D learner within 20P
+0s  call promote D
+0s  expect role D follower within 20P
+0s  call leave C
+0s  expect role C spare within 20P
+0s  call join C
+0s  expect role C follower within 20P
+0s  call remove B on A
+0s  expect role B exited within 20P
+0s  expect writes within 20P
