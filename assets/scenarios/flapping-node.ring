# A follower dies and returns again and again, and the leader stays

say The node after the leader is about to be killed and revived, four times in a
say row. Watch whether that disturbs the leader.
+0s    expect agreement within 20P
demands that no other node takes over while a follower restarts. That is
demands legitimate if the follower has priority, or if the leader depends on it.
+0s    expect never leader in others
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
demands that the leader stays when a follower has restarted.
+0s    expect stable for 2P

+0s    expect agreement within 20P

requires one-leader no-preemption crash-recovery
