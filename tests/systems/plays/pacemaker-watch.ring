# A node logs how it sees the others.
# ringleader run pacemaker-watch.ring --timeouts short -- pacemaker
+0s  call watch A
+1s  expect log A "sees C as online." within 20s
+0s  kill C
+0s  expect log A "sees C as offline." within 30s
