# A member that has lost its disk waits until an operator replaces its etcd.
# ringleader run patroni-wiped-member.ring --max-lost 1000 --timeouts short -- patroni
+0s  crash C
+0s  wipe C
+0s  revive C
+0s  expect log C "etcd cannot rejoin without its data" within 9P
+0s  call replace-etcd all
+0s  expect ready within 9P
