# No write succeeds while the database is down.
# ringleader run vault-postgresql.ring --set kinds=C=witness --timeouts short -- vault storage=postgresql
+0s  shutdown C
+0s  expect role C down within 10P
+0s  expect no writes for 2s
+0s  revive C
+0s  expect writes within 10P
+0s  expect ready within 10P
