# An unmanaged address stays although it is disabled.
# ringleader run pacemaker-unmanaged.ring -n 2 --timeouts short -- pacemaker location.A=100
+0s  expect leader A within 10P
+0s  call unmanage A
+0s  call disable A
+0s  expect leader A for 2s
+0s  call manage A
+0s  expect role A follower within 10P
+0s  call enable A
+0s  expect leader A within 10P
