# A resource that fails and then cannot be stopped gets its node fenced.
# ringleader run pacemaker-failed-stop.ring --timeouts short -- pacemaker cluster.stonith-enabled=true cluster.stonith-action=off monitor.interval=1s stop.timeout=5s
+0s  call hang-stop leader
+0s  call fail-monitor leader
+0s  expect fenced old-leader within 10P
+0s  expect leader in others within 10P
+0s  expect role old-leader down for 2s
