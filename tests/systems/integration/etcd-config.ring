# With a production file, a switchover goes to the node that it names, and a member is replaced.
# ringleader run etcd-config.ring --config tests/data/configs/etcd.conf.yml -- etcd --initial-cluster-state=new
+0s  kill C
+0s  wipe C
+0s  expect writes A within 10P
+0s  revive C
+0s  expect role C exited within 10P
+0s  call rejoin C
+0s  expect ready within 10P
+1s  call resign leader to C
+0s  expect leader C within 10P
