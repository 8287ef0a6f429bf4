# On ZooKeeper, the watchdog reboots a leader whose Patroni hangs, and the node then waits.
# ringleader run patroni-zookeeper.ring --set kinds=C=witness --timeouts short -- patroni dcs=zookeeper zookeeper-hosts=all ttl=12 watchdog=required autostart=no hook.pre_promote=2s
+0s  pause-manager leader
+0s  expect fenced old-leader within 2P
+0s  expect log others "hook pre_promote ends" within 6P
+0s  expect leader in others within 2P
+0s  expect role old-leader exited within 2P
+0s  call start-services old-leader
+0s  expect ready within 9P
+0s  call expire-lock A
+0s  expect action succeeds
+3s  call clear-dcs A
+0s  expect action succeeds
+0s  expect writes within 6P
