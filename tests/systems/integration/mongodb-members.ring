# A member without a vote comes and goes, and the last one is forced to lead.
# ringleader run mongodb-members.ring --timeouts short -- mongodb C:spare=yes C:member.priority=0 C:member.votes=0
+0s  call join C
+0s  expect role C observer within 20P
+0s  expect writes within 20P
+0s  call remove C on A
+0s  expect role C removed within 20P
+0s  call join C
+0s  call leave C
+0s  kill A
+10s call force-reconfig B
+0s  expect writes B within 20P
