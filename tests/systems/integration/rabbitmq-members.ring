# A node joins, and another is removed.
# ringleader run rabbitmq-members.ring --timeouts short -- rabbitmq C:spare=yes
+0s  call join C
+0s  expect role C follower within 20P
+5s  shutdown B
+15s call remove B on A
+0s  expect writes within 20P
