# A node logs how it sees the others, and keeps up a load.
# ringleader run redis-cluster-watch.ring --timeouts short -- redis-cluster load-mb=1
+0s  call watch A
+1s  expect log A "sees C as master." within 20s
+0s  kill C
+0s  expect log A "sees C as fail." within 30s
+0s  call load-on B
+1s  expect log B "MB are written" within 30s
+0s  call load-off B
