# A node logs how it sees the others, and keeps up a load.
# ringleader run valkey-watch.ring --timeouts short -- valkey load-mb=1
+0s  call watch A
+1s  expect log A "sees C as slave." within 20s
+0s  kill C
+0s  expect log A "sees C as s_down." within 30s
+0s  call load-on B
+1s  expect log B "MB are written" within 30s
+0s  call load-off B
