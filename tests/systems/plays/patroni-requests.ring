# Options define actions from each tool of this system, and the answers reach the log.
# ringleader run patroni-requests.ring --timeouts short -- patroni 'action.list=patronictl list' 'action.status=pg_ctl status' 'action.keys=etcdctl get --prefix / --keys-only' 'action.health=http GET :8008/replica' 'action.end=signal TERM walreceiver'
+0s  call list A
+0s  expect action succeeds
+0s  expect log "| Leader" within 5s
+0s  call status A
+0s  expect action succeeds
+0s  expect log "server is running" within 5s
+0s  call keys A
+0s  expect action succeeds
+0s  expect log "/leader" within 5s
+0s  call health follower
+0s  expect action succeeds
+0s  expect log "xlog" within 5s
+0s  call end follower
+0s  expect action succeeds
+0s  expect log "SIGTERM: 1" within 5s
