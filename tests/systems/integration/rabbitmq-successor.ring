# A switchover goes to the node that it names.
# ringleader run rabbitmq-successor.ring --timeouts short -- rabbitmq
+1s  call resign leader to C
+0s  expect leader C within 5P
+0s  expect ready within 10P
+6s  call resign leader to B
+0s  expect leader B within 5P
