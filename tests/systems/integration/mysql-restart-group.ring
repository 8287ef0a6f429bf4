# After a power loss the group restarts from a member that has all writes, which A has not.
# ringleader run mysql-restart-group.ring --timeouts short -- mysql
+0s  call disable-autostart all
+0s  kill A
+0s  expect leader in others within 5P
+0s  expect writes within 5P
+1s  kill B C
+0s  revive all
+0s  call restart-group all
+0s  expect role A follower within 10P
+0s  expect ready within 10P
