# A standby with an old disk catches up from the archive. Flags reach repmgr.
# ringleader run repmgr-archive.ring --set kinds=C=proxy --timeouts short -- repmgr archive=on load-mb=3 resign-flags=--dry-run pgbouncer.pool_mode=session conninfo.connect_timeout=7 'action.backup=file save-disk' 'action.roll-back=file at-boot restore-disk' 'action.show=repmgr cluster show' autostart=postgres
+0s  call show A
+0s  expect log A "connect_timeout=7" within 5s
+0s  resign A
+0s  expect log A "STANDBY SWITCHOVER are met" within 2P
+0s  call backup B
+0s  call load A
+0s  call roll-back B
+0s  crash B
+0s  revive B
+0s  expect log B "restored log file" within 2P
+0s  expect no new log B "starting monitoring"
+0s  expect ready within 2P
+0s  expect writes within 2P
