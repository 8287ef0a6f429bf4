# A check that hangs and a pulled cable move several addresses.
# ringleader run keepalived-addresses.ring -n 2 --timeouts short -- keepalived track=service check.timeout=1 use_vmac virtual_ipaddress.10.77.0.252/24 'virtual_routes.10.9.0.0/16=via 10.77.0.100 dev eth0' second=alone ipv6=second 'action.routes=ip route'
+0s  call watch all
+0s  expect log A "holds fd77::251" within 20P
+0s  expect agreement within 20P
+0s  call hang-check A
+0s  expect log A "notify: INSTANCE service FAULT" within 20P
+0s  expect log B "holds 10.77.0.252" within 20P
+0s  expect writes within 20P
+0s  call routes B
+0s  expect log B "10.9.0.0/16 via 10.77.0.100" within 20P
+0s  expect log B "lacks fd77::251" within 20P
+0s  call pass-check A
+0s  expect leader A within 20P
+0s  call drop-address A
+0s  expect action succeeds
+0s  unplug A
+0s  expect log B "holds fd77::251" within 20P
+0s  expect leader B within 20P
+0s  plug A
+0s  expect leader A within 20P
