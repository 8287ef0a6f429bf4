# The active node loses its lock while the Consul agent beside it is cut off from the server.
# ringleader run vault-consul.ring --set kinds=C=witness --timeouts short --config tests/data/configs/vault-consul.json -- vault
+0s  isolate A
+0s  expect leader B within 15P
+0s  heal
+0s  expect ready within 10P
+0s  expect writes within 10P
