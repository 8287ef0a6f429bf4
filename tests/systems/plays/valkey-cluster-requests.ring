# Options define actions from each tool of this system, and the answers reach the log.  Then only a server is struck.
# ringleader run valkey-cluster-requests.ring --timeouts short -- valkey-cluster 'action.replicas=command CLUSTER REPLICAS {target-id}' 'action.check=cli --cluster check {ip}:6379'
+0s  call replicas B to A
+0s  expect action succeeds
+0s  expect log " slave " within 5s
+0s  call check A
+0s  expect action succeeds
+0s  expect log "slots covered" within 5s
+0s  pause-server B
+1s  resume B
+0s  stop-server B
+0s  expect role B exited within 30s
+0s  revive B
+0s  expect ready within 90s
