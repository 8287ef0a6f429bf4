# With Mnesia, a node waits for the one that stopped after it, unless it is forced.
# ringleader run rabbitmq-force-boot.ring -n 2 --timeouts short -- rabbitmq metadata=mnesia queue.x-quorum-initial-group-size=1
+0s  expect role B observer within 20P
+0s  call stop-app A
+0s  kill A B
+0s  revive A
+0s  expect log A "Waiting for Mnesia tables" within 20P
+0s  call force-boot A
+0s  expect writes A within 20P
