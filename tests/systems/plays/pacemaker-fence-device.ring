# A fence device that loses power with its node blocks the failover, until an operator confirms.
# ringleader run pacemaker-fence-device.ring --timeouts short -- pacemaker cluster.stonith-enabled=true
+0s  call break-fence-device leader
+0s  kill leader
+0s  expect no leader for 15s
+0s  call confirm-fencing next
+0s  expect leader in others within 10P
+0s  call repair-fence-devices leader
+0s  revive all
+0s  expect ready within 10P
+2s  pause leader
+0s  expect fenced old-leader within 10P
+0s  expect ready within 10P
