# A node without quorum reboots itself, and so does one on which SBD hangs.
# ringleader run pacemaker-sbd.ring --timeouts short -- pacemaker sbd=yes location.A=100 'action.hang=signal STOP sbd: inquisitor'
+0s  expect leader A within 5P
+3s  isolate A
+0s  expect fenced A within 5P
+0s  expect leader in others within 10P
+0s  expect role A joining within 10P
+0s  expect role A joining for 2P
+0s  heal
+0s  expect leader A within 10P
+0s  call hang C
+0s  expect log C "The watchdog has expired" within 5P
+0s  expect fenced C within 1P
+0s  expect ready within 10P
+0s  expect never fenced B
+0s  shutdown B
+0s  expect role B down within 10P
+0s  expect no split brain
