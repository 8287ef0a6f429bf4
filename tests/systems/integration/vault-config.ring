# With a production file: a switchover, and a snapshot, whose restoring loses what was written since.
# ringleader run vault-config.ring --max-lost 100000 --timeouts short --config tests/data/configs/vault.hcl -- vault
+0s  resign leader
+0s  expect leader in others within 10P
+0s  expect ready within 10P
+0s  call snapshot A
+2s  call restore-snapshot A
+0s  expect log "restored user snapshot" within 10P
+3s  expect writes within 10P
+0s  expect ready within 10P
+0s  call remove follower on leader
+0s  expect log "RemoveServer" within 10P
