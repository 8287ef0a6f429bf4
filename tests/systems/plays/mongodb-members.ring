# A member without a vote comes and goes, and the last one is forced to lead.
# ringleader run mongodb-members.ring --timeouts short -- mongodb C:join=manual C:member.priority=0 C:member.votes=0 load-mb=1
+0s  call load A
+0s  call join C
+0s  expect role C observer within 20P
+0s  call follow C to B
+0s  expect log C "was asked to replicate" within 2P
+0s  call lock C
+0s  call unlock C
+0s  call freeze follower
+0s  call unfreeze follower
+0s  call step-up follower
+0s  expect writes within 20P
+0s  call remove C on A
+0s  expect role C removed within 20P
+0s  call join C
+0s  call leave C
+0s  kill A
+10s call force-reconfig B
+0s  expect writes B within 20P
