# A group follows DRBD and the gateway. The node whose fence device has a delay wins the fence race.
# ringleader run pacemaker-config.ring --config tests/data/configs/corosync.conf --config tests/data/configs/cib.xml -- pacemaker dc-deadtime=5s
+0s  expect leader A within 10P
+0s  block A icmp with external
+0s  expect leader B within 10P
+0s  expect log B "Result of start operation for nginx on B: ok" within 10P
+0s  heal
+0s  partition A | B
+0s  expect fenced B within 10P
+0s  expect leader A within 10P
+0s  heal
+0s  expect ready within 10P
