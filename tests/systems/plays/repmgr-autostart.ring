# With passwords and a slow promotion, an old primary rejoins by itself.
# ringleader run repmgr-autostart.ring --set kinds=C=witness --max-lost 20 --timeouts short -- repmgr password=secret autostart=rejoin hook.promote_command=2s hook.event_notification_command=ok hook.failover_validation_command=ok
+0s  crash A
+0s  expect log B "hook promote_command ends" within 3P
+0s  expect log B "begins: repmgrd_failover_promote 1" within 2P
+0s  revive A
+0s  expect log A "autostart: A follows B" within 4P
+0s  crash A
+0s  revive A
+0s  expect log A "autostart: A follows B" within 4P
+0s  expect ready within 2P
