# A follower dies and returns again and again, and the leader stays

say The node after the leader is about to be killed and revived, four times in a
say row. Watch whether that disturbs the leader.
+0s    kill next
+0.5H  revive next
+0.5H  kill next
+0.5H  revive next
+0.5H  kill next
+0.5H  revive next
+0.5H  kill next
+0.5H  revive next

say It does not, because its heartbeats skip a node that is down. A revived node
say votes for no other leader until its earlier vote must have expired.
+0s  expect no leader in others within 0s
+0s    expect agreement within 20P
+0s    expect stable for 1P
