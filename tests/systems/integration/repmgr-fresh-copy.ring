# The new database of a witness survives a power loss, although initdb has run with --no-sync.
# ringleader run repmgr-fresh-copy.ring --set kinds=C=witness --timeouts short -- repmgr
+0s  call clone C
+0s  kill C
+0s  revive C
+0s  expect ready within 5P
