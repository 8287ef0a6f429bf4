# A service that cannot start takes its group to the other node, and a second group follows.
# ringleader run pacemaker-groups.ring -n 2 --timeouts short -- pacemaker group.web=disk+address+app group.jobs=worker clone.lockers=dlm order.lockers=web colocation.jobs=web location-web.A=100 faulty=app monitor.interval=2s
+0s  expect leader A within 1P
+2s  call fail-start A
+0s  call fail-monitor A
+0s  expect log A "disk has stopped" within 10P
+0s  expect log B "app has started" within 10P
+0s  expect log B "worker has started" within 10P
+0s  expect log "pacemaker-schedulerd" within 1P
+0s  expect leader B within 1P
+0s  expect no log "dlm has stopped"
