# The consumer of a quorum queue moves to another node, and an exclusive queue is bound.
# ringleader run rabbitmq-consumer.ring --timeouts short -- rabbitmq 'loop.reply=amqp queue_declare queue=q exclusive=true; queue_bind queue=q exchange=amq.fanout' 'action.send=amqp basic_publish exchange=amq.fanout routing_key= body=hello mandatory=true'
+0s  call send B
+0s  expect action fails
+0s  expect log B "unroutable" within 10P
+0s  call reply-on A
+0s  expect log A "BindOk" within 10P
+0s  call send B
+0s  expect action succeeds
+0s  call consume-on B to A
+0s  expect log "consumer receives" within 10P
+0s  crash leader
+0s  expect log "consumer fails" within 10P
+0s  expect leader in others within 20P
+0s  expect writes within 20P
+0s  heal
+0s  expect log "consumer receives" within 10P
+0s  expect nothing lost
