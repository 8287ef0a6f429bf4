# A node comes back with an older disk, with that of another node, and without one file.
# ringleader run redis-old-disk.ring --timeouts short -- redis 'action.backup=file save-disk' 'action.back=file at-boot restore-disk {target}' 'action.roll-back=file at-boot restore-disk' 'action.note=file append note from-{node}' 'action.show=file show note' 'action.lose=file at-boot delete note'
+0s  call backup C
+0s  call note B C
+0s  call backup B
+0s  call roll-back C
+0s  kill C
+0s  revive C
+0s  expect ready C within 20P
+0s  call show C  # may fail
+0s  expect action fails
+0s  call back C to B
+0s  kill C
+0s  revive C
+0s  expect log C "C has the saved disk of B" within 20P
+0s  call show C
+0s  expect log C "show: from-B" within 5s
+0s  call lose C
+0s  kill C
+0s  revive C
+0s  expect log C "at-boot: note is deleted" within 20P
+0s  expect writes within 20P
