# A node that bootstraps at every start refuses to, unless it was the last to leave.
# ringleader run galera-bootstrap-always.ring -n 2 --timeouts short -- galera A:bootstrap=always
+0s  shutdown A
+0s  expect role A down within 10P
+0s  revive A
+0s  expect log A "not be safe to bootstrap" within 10P
+0s  expect role A exited within 10P
+0s  expect writes within 10P
