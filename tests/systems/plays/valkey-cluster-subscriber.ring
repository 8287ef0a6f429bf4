# With TLS, a subscriber of a shard is cut off, and misses what is published meanwhile.
# ringleader run valkey-cluster-subscriber.ring --timeouts short -- valkey-cluster tls=yes hostnames=yes consumer=ssubscribe
+0s  call consume-on B
+0s  expect log B "consumer receives" within 10P
+0s  expect agreement for 1s
+0s  block B port 6379 outbound reject
+0s  reset A B
+0s  expect log B "consumer gets nothing" within 10P
+0s  heal
+0s  expect log B "consumer misses" within 10P
