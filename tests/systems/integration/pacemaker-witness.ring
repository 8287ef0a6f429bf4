# With corosync-qnetd, only the member that still reaches it has a quorum and fences.
# ringleader run pacemaker-witness.ring --set kinds=C=witness --timeouts short -- pacemaker stonith-enabled=true
+1s  isolate leader
+0s  expect fenced old-leader within 10P
+0s  expect leader in others within 10P
+0s  heal
+0s  expect ready within 10P
