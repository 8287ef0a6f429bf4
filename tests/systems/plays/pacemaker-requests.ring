# Options define actions from each tool of this system, and the answers reach the log.
# ringleader run pacemaker-requests.ring --timeouts short -- pacemaker 'action.status=crm_mon -1' 'action.votes=corosync-quorumtool -l'
+0s  call status A
+0s  expect action succeeds
+0s  expect log "Current DC" within 5s
+0s  call votes B
+0s  expect action succeeds
+0s  expect log "Membership information" within 5s
