# Two addresses follow a promotable clone, whose monitor hangs. Then the DC's controller is killed.
# ringleader run pacemaker-promotable.ring -n 2 --timeouts short -- pacemaker dc=B promotable.data=drbd group.web=address+address2 colocation.web=data order.data=web location-data.A=100 resource-drbd.migration-threshold=1 monitor.timeout=5s 'action.hang=agent drbd monitor hangs' 'action.slow=agent drbd promote takes 5' 'action.gone=agent address2 monitor fails-once 7' 'action.oom=signal KILL pacemaker-controld' 'action.status=crm_mon -1' 'action.addresses=ip address'
+0s  expect leader A within 5P
+0s  call status A
+0s  expect log A "Current DC: B" within 1P
+0s  call slow B
+0s  call hang A
+0s  expect log A "drbd has been demoted" within 10P
+1s  expect no leader for 3s
+0s  expect log B "drbd has been promoted" within 10P
+0s  expect log B "address2 has started" within 10P
+0s  call addresses B
+0s  expect log B "10.77.0.242/24" within 1P
+0s  call gone B
+0s  expect log B "address2 on B: not running" within 10P
+0s  call repair-resource all
+0s  call oom B
+0s  expect log "Set DC to" within 10P
+0s  expect writes within 10P
