# Options define actions from each tool of this system, and the answers reach the log.  Then only a server is struck.
# ringleader run mongodb-requests.ring --timeouts short -- mongodb 'action.hello=mongo admin {"hello": 1}'
+0s  call hello A
+0s  expect action succeeds
+0s  expect log "isWritablePrimary" within 5s
+0s  pause-server B
+1s  resume B
+0s  stop-server B
+0s  expect role B exited within 30s
+0s  revive B
+0s  expect ready within 90s
