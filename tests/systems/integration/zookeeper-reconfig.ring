# A third voter is added by reconfig, and an observer leaves.
# ringleader run zookeeper-reconfig.ring -n 4 --timeouts short -- zookeeper reconfigEnabled=true C:spare=yes D:peerType=observer
+0s  expect role D observer within 20P
+0s  call join C
+0s  call remove D on A
+0s  kill leader
+0s  expect log "client: a write fails" within 20P
+0s  expect writes within 20P
+0s  revive all
+0s  expect ready within 20P
