# Why a revived node has to wait before it votes
nodes 3
quorum majority
hop 80ms

say A node that dies loses its memory. On its disk it finds its term and the
say node that it voted for, but it cannot know when that vote expires.
+0s    expect leader A within 10s
+0s    expect agreement within 10s

say Kill B (press 2 and k), and revive it at once (press r).
stop-clock
ask kill B
ask revive B

say B assumes that it has only just voted, so its bar is full. Until that vote
say expires, it votes only for A, as it did before. It will therefore answer A's
say next heartbeat, and A keeps leading.
stop-clock

say This wait can delay a failover, though. Kill the leader (press K). The clock
say will stop when the votes for A are halfway to expiry.
slow 2
stop-clock
ask kill leader
+0.5P  stop-clock

say Kill B again (press 2 and k) and revive it (press r). Then compare the bars
say of B and C.
stop-clock
ask kill B
ask revive B

say B's wait has started again from the beginning. Continue, and watch C.
slow 2
stop-clock
wait key
+0s    expect role C pre-candidate within 10s

say C's vote has expired, so C starts a pre-vote. But it needs the vote of B,
say which still has to wait. This delays the failover.
stop-clock

say B waits longer than necessary, because it cannot know better. If A had only
say been partitioned, and B had voted for C at once, there would have been two
say leaders. You can try that in the lesson break-a-rule.
+0s    expect leader in B C within 10s
+0s    expect agreement within 10s

needs ranked nodes, of which the first in the alphabet wins
