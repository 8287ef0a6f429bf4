# Why a node that returns from the dead has to wait
nodes 3
quorum majority
hop 80ms

say A node that dies loses its memory. On its disk it finds its term, and whom
say it voted for. It cannot know for how long it had promised that vote.
+0s    expect leader A within 10s
+0s    expect agreement within 10s

say Press 2 and k, then r: B dies, and is back at once.
stop-clock
ask kill B
ask revive B

say B behaves as if it had promised just now: its bar is full. For so long it
say votes for nobody but A, for whom it voted last. So it will answer A's next
say heartbeat, and A keeps leading.
stop-clock

say But it can delay a change. Press K to kill A. The clock stops when the
say promises are half over.
slow 2
stop-clock
ask kill leader
+0.5P  pause

say Press 2 and k, then r once more, and compare the bars of B and C.
stop-clock
ask kill B
ask revive B

say B's wait has begun anew. Press Enter, and watch C.
slow 2
stop-clock
wait key
+0s    expect role C pre-candidate within 10s

say C is free, and stands. But it needs the vote of B, whose bar still runs:
say that is the delay.
stop-clock

say B waits longer than it had promised, for it cannot know. Had A only been
say cut off, a B that voted for C at once would have made two leaders. The
say lesson break-a-rule lets you try that.
+0s    expect leader in B C within 10s
+0s    expect agreement within 10s

needs ranks: the best name that can lead does
