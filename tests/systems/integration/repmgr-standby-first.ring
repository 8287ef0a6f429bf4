# repmgrd exits on a standby that boots before the primary, and an operator starts it again.
# ringleader run repmgr-standby-first.ring -n 2 --timeouts short -- repmgr
+0s  kill all
+0s  revive B
+0s  expect log B "must be running before repmgrd can start" within 5P
+0s  revive A
+0s  call start-repmgrd all
+0s  expect ready within 5P
