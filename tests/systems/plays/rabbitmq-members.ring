# A spare joins and leaves, and a member is reset and put back.
# ringleader run rabbitmq-members.ring --timeouts short -- rabbitmq C:join=manual load-mb=1
+0s  call join C
+0s  expect role C follower within 20P
+0s  call stop-app B
+0s  expect role B stopped within 20P
+0s  call remove B on A
+0s  call reset B
+0s  call follow B to A
+0s  call start-app B
+0s  expect role B observer within 20P
+0s  call grow B
+0s  expect role B follower within 20P
+0s  call shrink C
+0s  call leave C
+0s  call load A
+0s  expect writes within 20P
