# With etcd beside each member, a standby takes over when the lock of a crashed server has expired.
# ringleader run vault-etcd.ring -n 3 --timeouts short --config tests/data/configs/vault-etcd.hcl -- vault C:spare=yes
+0s  crash-server A
+0s  expect leader B within 10P
+0s  expect role A exited within 1P
+0s  revive A
+0s  call unseal A
+0s  call join C
+0s  expect ready within 10P
