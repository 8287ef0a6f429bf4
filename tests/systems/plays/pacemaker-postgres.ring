# PostgreSQL is switched over, recovered and failed over, and the fenced primary is copied anew.
# ringleader run pacemaker-postgres.ring --max-lost 1000 --timeouts short -- pacemaker resource=postgres autostart=no cluster.stonith-enabled=true
+1s  resign A to C
+0s  expect leader C within 10P
+0s  expect ready within 10P
+0s  expect nothing lost
+5s  crash-server leader
+5s  expect writes within 10P
+0s  expect ready within 10P
+5s  isolate leader
+0s  expect fenced old-leader within 10P
+0s  expect leader in others within 10P
+0s  heal
+0s  expect writes within 10P
+0s  call rejoin old-leader
+0s  expect ready within 10P
