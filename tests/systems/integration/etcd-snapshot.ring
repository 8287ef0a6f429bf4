# Restoring a snapshot loses what was written since. The restored cluster survives a power loss.
# ringleader run etcd-snapshot.ring --max-lost 100000 --config tests/data/configs/etcd.env -- etcd
+1s  call snapshot A
+2s  call restore-snapshot A B C
+0s  expect writes within 20P
+0s  expect ready within 20P
+0s  kill all
+0s  revive all
+0s  expect ready within 20P
