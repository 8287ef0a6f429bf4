# Options define actions from each tool of this system, and the answers reach the log.  Then only a server is struck.
# ringleader run zookeeper-requests.ring --timeouts short -- zookeeper 'action.figures=four-letter mntr' 'action.create=zkcli create /x'
+0s  call figures leader
+0s  expect action succeeds
+0s  expect log "zk_synced_followers" within 5s
+0s  call create A
+0s  expect action succeeds
+0s  expect log "Created /x" within 5s
+0s  pause-server B
+1s  resume B
+0s  stop-server B
+0s  expect role B exited within 30s
+0s  revive B
+0s  expect ready within 90s
