# Options define actions from each tool of this system, and the answers reach the log.
# ringleader run mysql-requests.ring -n 2 --timeouts short -- mysql 'action.host=sql select @@report_host'
+0s  call host B
+0s  expect action succeeds
+0s  expect log "host: B" within 5s
