# A group changes its mode in both directions.
# ringleader run mysql-multi-primary.ring -n 2 --set leaders=many --timeouts short -- mysql --group-replication-single-primary-mode=off
+0s  expect role B leader within 5P
+0s  call single-primary A
+0s  expect role B follower within 5P
+0s  call pause-replication B
+2s  call resume-replication B
+0s  expect log B "applies writes again" within 1P
+0s  call multi-primary A
+0s  expect role B leader within 5P
+0s  expect writes B within 5P
