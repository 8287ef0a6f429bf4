# With a production file that does not start replication at boot, an operator makes the group again.
# ringleader run mysql-config.ring -n 2 --config tests/data/configs/mysql.cnf -- mysql
+1s  stop-server B
+0s  expect role B exited within 5P
+0s  kill A
+0s  revive all
+0s  expect role A offline within 5P
+0s  call bootstrap A
+0s  call rejoin B
+0s  expect role B follower within 5P
+0s  expect writes within 5P
