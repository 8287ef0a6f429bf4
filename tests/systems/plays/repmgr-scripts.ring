# The proxy stays with the promoted node when the old primary returns. A follow_command fails.
# ringleader run repmgr-scripts.ring --set kinds=D=proxy --max-lost 10000 --overlap 60s --timeouts short -- repmgr proxy-route=script C:priority=0 hook.follow_command=fail hook.service_start_command=1s 'action.who=sql select inet_server_addr()'
+0s  crash A
+0s  expect log C "hook follow_command fails" within 4P
+0s  revive A
+0s  expect leader A within 2P
+3s  call who D
+0s  expect log D "who: 10.77.0.2" within 5s
+0s  call rejoin A
+0s  expect action succeeds
+0s  expect single leader within 2P
