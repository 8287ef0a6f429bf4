# If backups stop the tracked service, all lose the same weight, and the address stays.
# ringleader run keepalived-notify.ring -n 2 --timeouts short -- keepalived track=service check.weight=-20 service=on-master notify-s=4 second=alone second.priority=50
+5s  stop-server leader
+0s  expect no leader in others for 5s
+0s  kill leader
+0s  expect leader in others within 20P
+0s  expect no writes for 2s
+0s  expect writes within 20P
