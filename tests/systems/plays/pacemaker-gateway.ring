# The address leaves a node without a gateway.
# ringleader run pacemaker-gateway.ring -n 2 --timeouts short -- pacemaker ping.host_list=outside totem.token=3000
+5s  block leader icmp with outside
+0s  expect leader in others within 10P
