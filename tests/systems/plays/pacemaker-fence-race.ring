# Of two nodes that lose each other, the one whose fence device has a delay survives.
# ringleader run pacemaker-fence-race.ring -n 2 --timeouts short -- pacemaker cluster.stonith-enabled=true fence-B.pcmk_delay_base=10s location.A=100
+0s  expect never fenced B
+1s  partition A | B
+0s  expect fenced A within 10P
+0s  expect leader B within 10P
+0s  heal
+0s  expect ready within 10P
+0s  expect no split brain
