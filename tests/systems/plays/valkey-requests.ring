# Options define actions from each tool of this system, and the answers reach the log.
# ringleader run valkey-requests.ring --timeouts short -- valkey 'action.wait=command SET k v; WAIT 2 5000' 'action.quorum=sentinel SENTINEL CKQUORUM main'
+0s  call wait leader
+0s  expect action succeeds
+0s  expect log "wait: 2" within 5s
+0s  call quorum B
+0s  expect action succeeds
+0s  expect log "3 usable Sentinels" within 5s
