# An old primary stays stopped, and is cloned because it cannot be rewound.
# ringleader run repmgr-no-rewind.ring -n 2 --max-lost 1000 --timeouts short -- repmgr postgresql.wal_log_hints=off
+0s  call disable-autostart A
+0s  kill A
+0s  expect leader B within 5P
+0s  revive A
+0s  expect role A exited within 5P
+0s  call recover all
+0s  expect ready within 5P
