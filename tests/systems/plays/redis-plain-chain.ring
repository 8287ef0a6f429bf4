# Without Sentinels: a chained replica, a client with a fixed address, and a blocked consumer.
# ringleader run redis-plain-chain.ring --max-lost 20 --timeouts short -- redis sentinel=no C:upstream=B C:client-hosts=first consumer=blpop 'action.info=command INFO replication'
+0s  expect agreement within 10P
+0s  call info B
+0s  expect log B "connected_slaves:1" within 5s
+0s  call consume-on C
+0s  expect log C "consumer receives" within 10P
+0s  call failover A to B
+0s  expect log C "consumer fails: UNBLOCKED" within 10P
+0s  expect log C "a write fails: READONLY" within 10P
+0s  expect writes within 10P
+0s  expect no writes C for 2s
+0s  kill B
+0s  expect log C "consumer gets nothing for 4 s" within 10P
+0s  expect no leader for 1s
+0s  call promote A
+0s  expect writes C within 10P
