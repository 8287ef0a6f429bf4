# A node logs how it sees the others, and keeps up a load.
# ringleader run redis-watch.ring --timeouts short -- redis load-mb=1
+0s  call watch A
+1s  expect log A "sees C as slave." within 20s
+0s  kill C
+0s  expect log A "sees C as s_down." within 30s
+0s  revive C
+0s  expect ready within 30s
+0s  call save B
+0s  call erase B
+0s  call load-on B
+3s  kill A
+1s  expect log B "MB are written" within 30s
+0s  call load-off B
