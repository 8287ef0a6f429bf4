# Behind HAProxy, an operator makes a cascading standby, and fails over by hand.
# ringleader run repmgr-operator.ring --set kinds=D=proxy --max-lost 1000 --timeouts short -- repmgr init=tests/data/systems/jobs.sql
+0s  call clone C to B
+0s  expect ready within 5P
+0s  call maintenance-on A
+0s  call maintenance-off A
+0s  call maintenance-on A
+0s  kill A
+0s  expect log B "is paused" within 5P
+0s  call promote B
+0s  expect writes within 5P
