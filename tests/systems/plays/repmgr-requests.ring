# Options define actions from each tool of this system, and the answers reach the log.
# ringleader run repmgr-requests.ring --timeouts short -- repmgr 'action.try=repmgr standby switchover --dry-run' 'action.sum=sql do $$ begin perform 1; end $$; select 1 + 1'
+0s  call try B
+0s  expect action succeeds
+0s  expect log "prerequisites for executing" within 5s
+0s  call sum A
+0s  expect action succeeds
+0s  expect log "sum: 2" within 5s
