# On Patroni's own Raft, with passwords and an archive, a standby takes over.
# ringleader run patroni-raft.ring --set kinds=C=witness --timeouts short -- patroni dcs=raft ttl=10 archive=on password=right load-mb=3 hook.archive_command=0.1s 'action.end=signal TERM walreceiver' B:upstream=A
+0s  call load A
+0s  expect log A "hook archive_command ends" within 3P
+2s  call end B
+0s  expect log B "started streaming" within 3P
+3s  shutdown A
+0s  expect leader B within 6P
