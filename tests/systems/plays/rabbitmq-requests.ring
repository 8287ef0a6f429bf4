# Options define actions from each tool of this system, and the answers reach the log.  Then only a server is struck.
# ringleader run rabbitmq-requests.ring -n 2 --timeouts short -- rabbitmq 'action.status=rabbitmq-queues quorum_status writes'
+0s  call status A
+0s  expect action succeeds
+0s  expect log "Raft State" within 5s
+0s  pause-server B
+1s  resume B
+0s  stop-server B
+0s  expect role B exited within 30s
+0s  revive B
+0s  expect ready within 90s
