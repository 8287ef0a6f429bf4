# The external client leaves a server that has gone silent.  It uses one of the three, by chance.
# ringleader run zookeeper-external-client.ring -- zookeeper
+0s  kill A
+0s  expect writes within 60s
+0s  repair
+0s  kill B
+0s  expect writes within 60s
+0s  repair
+0s  kill C
+0s  expect writes within 60s
