# A client with the address of a standby writes only once that is promoted.
# ringleader run repmgr-fixed-client.ring --max-lost 20 -n 2 --timeouts short -- repmgr B:client-hosts=B
+0s  expect writes A within 10P
+0s  expect no writes B for 2s
+0s  kill A
+0s  expect writes B within 20P
