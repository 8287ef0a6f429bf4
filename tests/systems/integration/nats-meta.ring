# The leader of the meta group steps down, and its successor removes a server.
# ringleader run nats-meta.ring -n 4 -- nats leader=meta stream.num_replicas=3
+0s  call resign leader to B  # may fail: B can be the first leader
+0s  expect leader B within 10P
+1s  call remove D on B
+0s  expect log D "JetStream being DISABLED" within 10P
+0s  expect writes within 10P
