# A switchover goes to the node that it names.
# ringleader run redis-cluster-successor.ring -n 5 --timeouts short -- redis-cluster
+1s  call resign leader to E
+0s  expect leader E within 5P
+0s  expect ready within 10P
+6s  call resign leader to D
+0s  expect leader D within 5P
