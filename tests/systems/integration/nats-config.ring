# With a production file, a switchover goes to the node that it names, which is then retired.
# ringleader run nats-config.ring --config tests/data/configs/nats-server.conf -- nats
+0s  call resign leader to C  # may fail: C can be the first leader
+0s  expect leader C within 10P
+0s  call lame-duck C  # cannot be read afterwards
+0s  expect log C "Entering lame duck mode" within 6P
+0s  expect leader in A B within 10P
+0s  expect writes within 10P
