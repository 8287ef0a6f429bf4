# With TLS and auto-unseal, a server that crashes comes back only when the transit Vault does.
# ringleader run vault-transit.ring --set kinds=D=monitor,E=proxy --timeouts short -- vault tls=yes unseal=transit restart=on-failure
+0s  call snapshot B
+0s  call seal D
+0s  crash-server A
+0s  expect log A "Vault is sealed" within 10P
+0s  expect leader in B C within 10P
+0s  expect writes within 10P
+0s  stop-server D
+0s  revive D
+0s  expect log A "unsealed with stored key" within 10P
+0s  expect ready within 10P
