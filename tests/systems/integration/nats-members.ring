# A spare joins and takes over a replica, and the old server leaves.
# ringleader run nats-members.ring -n 4 -- nats D:spare=yes
+0s  call join D
+0s  expect role D observer within 6P
+5s  call evict follower on D
+0s  expect role D follower within 6P
+5s  call leave D
+0s  expect writes within 20P
