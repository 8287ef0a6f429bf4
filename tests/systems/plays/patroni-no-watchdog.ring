# A standby is not promoted without its watchdog.
# ringleader run patroni-no-watchdog.ring --set kinds=C=witness --timeouts short -- patroni B:upstream=A B:watchdog=required B:watchdog-device=no slots.kept.type=physical dcs.snapshot-count=777 'hba=host all guest all reject' 'action.show=sql table pg_replication_slots; table pg_hba_file_rules' 'action.flag=signal CONT snapshot-count=777'
+0s  call flag C
+0s  expect action succeeds
+0s  call show A
+0s  expect log A "show: kept" within 5s
+0s  expect log A "guest" within 5s
+0s  stop-manager A
+0s  expect log B "Watchdog device is not usable" within 3P
+0s  expect no leader for 2s
+0s  revive A
+0s  expect writes within 6P
