# How a ring elects one of five candidates
nodes 5
quorum majority
hop 60ms

say Five nodes have just started, and each could lead. So each starts a
say pre-vote: it sends its name round the ring, shown as ◇ A, ◇ B and so on. The
say clock is stopped just after these messages have left.
+0s    expect role all pre-candidate within 10s
+0.5d  stop-clock

say A node passes on a name that comes before its own in the alphabet, and drops
say any other. Continue, and watch ◇ E, which is on its way to A.
slow 50
stop-clock
wait key

+0.7d  say ∅ E shows where A dropped it. The other four went on to their next node.
stop-clock

say A also drops the pre-votes of D, C and B, one after another.
slow 25
stop-clock
wait key

+3d    say Now only ◇ A is left, and no node has voted yet.
stop-clock

say When its pre-vote has gone round the ring, A requests votes, shown as ◉ A. A
say majority of the votes makes it the leader.
+0s    expect leader A within 10s
+0s    expect agreement within 10s

say Go back to the last mark on the timeline (press <). That is the moment at
say which A became the leader.
wait key <

say You can also move through the past one event at a time (press the comma or
say the full stop). Then return to the present (press n).
wait key n

say One pre-vote alone needs five hops, but these five together needed fifteen.
say To save messages after a failure, a node waits longer before its pre-vote
say the later its name comes in the alphabet.

say Kill the leader (press K), and watch which node starts a pre-vote now.
ask kill leader
+0s    expect leader B within 10s
+0s    expect agreement within 10s
+0s    expect stable for 1s

needs ranked nodes, of which the first in the alphabet wins
