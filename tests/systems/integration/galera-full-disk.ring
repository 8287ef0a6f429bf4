# A member whose disk was full is voted out, and returns after a restart.
# ringleader run galera-full-disk.ring --timeouts short -- galera
+0s  disk A full
+0s  expect role A disconnected within 20P
+0s  disk A works
+0s  call rejoin A
+0s  expect ready within 20P
