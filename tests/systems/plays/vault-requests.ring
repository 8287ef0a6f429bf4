# Options define actions from each tool of this system, and the answers reach the log.
# ringleader run vault-requests.ring --timeouts short -- vault 'action.peers=vault operator raft list-peers'
+0s  call peers follower
+0s  expect action succeeds
+0s  expect log "Voter" within 5s
