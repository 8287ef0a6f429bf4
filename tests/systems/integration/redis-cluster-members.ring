# A replica joins, takes over without a vote, and another is removed.
# ringleader run redis-cluster-members.ring -n 5 --max-lost 100 --timeouts short -- redis-cluster E:spare=yes
+0s  call join E to A
+0s  expect role E follower within 20P
+0s  kill D
+0s  call remove D on A
+0s  call takeover E
+0s  expect leader E within 20P
+0s  expect writes within 20P
