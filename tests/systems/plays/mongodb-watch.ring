# A node logs how it sees the others.
# ringleader run mongodb-watch.ring --timeouts short -- mongodb
+0s  call watch A
+0s  kill C
+0s  expect log A "sees C as down." within 30s
