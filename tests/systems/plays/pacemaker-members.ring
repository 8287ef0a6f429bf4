# A node joins, is removed and joins again. Of two that remain, one is enough.
# ringleader run pacemaker-members.ring --timeouts short -- pacemaker C:join=manual location.C=100 location.A=50
+0s  expect role C spare within 10P
+0s  call join C
+0s  expect leader C within 10P
+0s  call remove C on A
+0s  expect role C spare within 10P
+0s  expect leader A within 10P
+0s  call join C
+0s  expect leader C within 10P
+0s  kill C
+0s  expect leader A within 10P
+0s  call forget C on A
+0s  call remove C on A
+0s  kill A
+0s  expect leader B within 10P
