# A change stream outlasts a switchover, but a client with a direct connection does not.
# ringleader run mongodb-consumer.ring --timeouts short -- mongodb C:client-hosts=first
+0s  expect writes C within 10P
+0s  call consume-on B
+0s  expect log B "consumer receives" within 10P
+0s  resign leader
+0s  expect log C "a write fails: not primary" within 10P
+0s  expect writes within 10P
+0s  expect no writes C for 3s
+0s  heal
+0s  expect log B "consumer receives" within 10P
+0s  expect no log "consumer misses"
