# A member without a majority is made to go on, and so is one that was not the last to leave.
# ringleader run galera-bootstrap.ring -n 2 --timeouts short --max-lost 1000000 -- galera
+0s  kill B
+0s  expect role A non-primary within 10P
+0s  call bootstrap A
+0s  expect writes A within 10P
+0s  kill A
+0s  revive B
+0s  call bootstrap B # may fail
+0s  call force-bootstrap B
+0s  expect writes B within 10P
