# A database that was stopped comes back by rejoin, clone or follow, and repmgrd can fail over.
# ringleader run repmgr-stopped-server.ring -n 2 --max-lost 1000 --timeouts short -- repmgr
+0s  stop-server A
+0s  expect leader B within 5P
+0s  call rejoin A
+0s  expect role A follower within 5P
+3s  stop-server A
+0s  expect role A exited within 5P
+0s  call clone A
+0s  expect role A follower within 5P
+3s  stop-server A
+0s  expect role A exited within 5P
+0s  call follow A
+0s  expect role A follower within 5P
+9s  stop-server B
+0s  expect leader A within 5P
