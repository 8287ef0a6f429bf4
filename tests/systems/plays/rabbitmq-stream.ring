# A stream fails over, and its consumer resumes through HAProxy.
# ringleader run rabbitmq-stream.ring --set kinds=D=proxy --timeouts short -- rabbitmq queue.x-queue-type=stream policy.max-age=1h
+0s  call consume-on D
+0s  expect log "consumer receives" within 10P
+0s  crash leader
+0s  expect log "consumer fails" within 10P
+0s  expect leader in others within 20P
+0s  expect writes within 20P
+0s  heal
+0s  expect log "consumer receives" within 10P
+0s  expect nothing lost
