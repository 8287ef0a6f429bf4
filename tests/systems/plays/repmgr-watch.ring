# A node logs how it sees the others.
# ringleader run repmgr-watch.ring --timeouts short -- repmgr
+0s  call watch A
+1s  expect log A "sees C as running." within 20s
+0s  kill C
+0s  expect log A "sees C as unreachable." within 30s
