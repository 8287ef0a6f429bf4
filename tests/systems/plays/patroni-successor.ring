# A switchover goes to the node that it names.
# ringleader run patroni-successor.ring --timeouts short -- patroni
+1s  call resign leader to next
+0s  expect leader next within 5P
+0s  expect ready within 5P
+6s  call resign leader to next
+0s  expect leader next within 5P
