# A node logs how it sees the others.
# ringleader run galera-watch.ring --timeouts short -- galera
+0s  call watch A
+1s  expect log A "sees C as primary." within 20s
+0s  kill C
+0s  expect log A "sees C as absent." within 30s
