# An isolated client loses its ephemeral znode, and its watch stalls and catches up.
# ringleader run zookeeper-consumer.ring --timeouts short -- zookeeper B:client-hosts=A
+0s  call watch A
+0s  expect log A "as leader." within 10P
+0s  call consume-on A
+0s  call lease-on A
+0s  expect log A "consumer receives" within 10P
+0s  expect log A "lease is held" within 10P
+0s  isolate A
+0s  expect log A "consumer gets nothing for 8 s" within 10P
+0s  expect writes C within 10P
+0s  expect no writes B for 2s
+0s  heal
+0s  expect log A "lease is lost" within 10P
+0s  expect log A "consumer receives" within 10P
+3s  expect no log "consumer misses"
+0s  call erase A
+0s  expect action succeeds
