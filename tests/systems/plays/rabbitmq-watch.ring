# A node logs how it sees the others.
# ringleader run rabbitmq-watch.ring --timeouts short -- rabbitmq
+0s  call watch A
+1s  expect log A "sees C as running." within 20s
+0s  kill C
+0s  expect log A "sees C as down." within 30s
