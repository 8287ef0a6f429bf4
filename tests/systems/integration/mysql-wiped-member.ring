# A member without its disk runs no server until it is provisioned. That survives a power loss.
# ringleader run mysql-wiped-member.ring --timeouts short -- mysql
+1s  kill C
+0s  expect log A "Members removed from the group" within 5P
+0s  wipe C
+0s  revive C
+0s  expect role C exited within 5P
+0s  call provision C
+0s  expect ready within 10P
+0s  kill C
+0s  revive C
+0s  expect ready within 10P
+0s  resign A to C
+0s  expect leader C within 5P
+0s  expect writes within 5P
