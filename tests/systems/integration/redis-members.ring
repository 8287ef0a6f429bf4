# A spare joins, and two members go.
# ringleader run redis-members.ring -n 4 --timeouts short -- redis D:spare=yes quorum=2
+0s  call join D
+0s  expect role D follower within 20P
+0s  call leave C
+0s  expect role C spare within 20P
+0s  call join C
+0s  expect role C follower within 20P
+0s  kill B
+0s  call remove B on A
+0s  expect writes within 20P
