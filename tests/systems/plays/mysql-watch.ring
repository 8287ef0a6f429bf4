# A node logs how it sees the others.
# ringleader run mysql-watch.ring --timeouts short -- mysql
+0s  call watch A
+1s  expect log A "sees C as online." within 20s
