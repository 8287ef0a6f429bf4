# A classic queue is gone while its node is down, and its consumer is cancelled.
# ringleader run rabbitmq-classic.ring -n 2 --timeouts short -- rabbitmq queue.x-queue-type=classic metadata=mnesia
+0s  call consume-on B
+0s  expect log B "consumer receives" within 10P
+0s  call stop-app A
+0s  expect log B "consumer fails" within 10P
+0s  expect log B "consumer gets nothing" within 10P
+0s  expect no leader for 2s
+0s  call start-app A
+0s  expect log B "consumer receives" within 20P
+0s  expect nothing lost
