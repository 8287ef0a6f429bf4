# Options define actions from each tool of this system, and the answers reach the log.
# ringleader run galera-requests.ring -n 2 --timeouts short -- galera 'action.size=sql set @a = "x;y"; select @a, 2; show status like "wsrep_cluster_size"' 'action.saved=file show grastate.dat'
+0s  call size B
+0s  expect action succeeds
+0s  expect log "size: x;y | 2" within 5s
+0s  call saved A
+0s  expect action succeeds
+0s  expect log "saved: safe_to_bootstrap: 0" within 5s
