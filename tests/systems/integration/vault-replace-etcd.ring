# A node that has lost its disk gets a new etcd member, and is unsealed by hand.
# ringleader run vault-replace-etcd.ring --timeouts short --config tests/data/configs/vault-etcd.hcl -- vault
+1s  crash B
+0s  wipe B
+0s  revive B
+0s  call replace-etcd B
+0s  expect ready within 10P
