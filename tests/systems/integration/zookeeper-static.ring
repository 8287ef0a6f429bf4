# A server is replaced by changing the files and restarting.
# ringleader run zookeeper-static.ring --timeouts short -- zookeeper C:spare=yes
+0s  kill B
+0s  call remove B on A
+0s  call join C
+0s  kill A
+0s  revive A
+0s  expect writes C within 20P
