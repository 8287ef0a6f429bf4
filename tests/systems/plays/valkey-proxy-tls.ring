# Behind HAProxy and with TLS, two masters fail over under the same Sentinels.
# ringleader run valkey-proxy-tls.ring --max-lost 20 --set kinds=D=proxy --timeouts short -- valkey tls=yes masters=2 --client-reconfig-script=/bin/echo 'action.second=cli -p 6380 ROLE'
+0s  call consume-on D
+0s  expect log D "consumer receives" within 10P
+0s  call second B
+0s  expect log B "second: master" within 5s
+0s  kill B
+0s  expect log "+switch-master main2" within 20P
+0s  expect log "main2 leader start" within 10P
+0s  revive B
+0s  expect ready within 20P
+3s  kill A
+0s  expect log D "members/A is DOWN" within 10P
+0s  expect writes D within 20P
+0s  expect log D "consumer fails" within 10P
