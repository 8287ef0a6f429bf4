# Options define actions from each tool of this system, and the answers reach the log.
# ringleader run keepalived-requests.ring --timeouts short -- keepalived 'action.addresses=ip address show'
+0s  call addresses leader
+0s  expect action succeeds
+0s  expect log "inet 10.77.0.250" within 5s
