# Restoring a snapshot loses what was written since.
# ringleader run vault-snapshot.ring -n 2 --max-lost 100000 --timeouts short -- vault
+0s  call snapshot A
+2s  call restore A
+0s  expect log "restored user snapshot" within 10P
+3s  expect writes within 10P
+0s  expect ready within 10P
+0s  call remove follower on leader
+0s  expect log "RemoveServer" within 10P
