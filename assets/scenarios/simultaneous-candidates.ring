# How a ring elects: five stand at once, and one is chosen
nodes 5
quorum majority
hop 60ms

say Five nodes have just started, and each would like to lead. So each stands
say for election, and sends its name round the ring: ◇ A, ◇ B and so on. The
say clock is stopped as they set out.
+0s    expect role all pre-candidate within 10s
+0.5d  pause

say Names rank by the alphabet. A node passes on a better name than its own, and
say stops a worse one. Press Enter, and watch ◇ E, whose next node is A.
slow 50
stop-clock
wait key
+0.7d  pause

say ✗ E: there it was stopped. The other four went on to their next node.
stop-clock

say D, C and B end in the same place, one after another. Then only ◇ A is
say left, and nobody has voted yet.
slow 25
+3d    pause

say When its name is back, A asks for votes, ◉ A, and a majority makes it the
say leader.
+0s    expect leader A within 10s
+0s    expect agreement within 10s

say Press < to go back to the moment at which A became the leader.
wait key <

say The comma goes one event back, the full stop one forward.
say Press n to return to now.
wait key n

say Alone, a name needs five hops. Five at once, in this order, needed fifteen.
say So after a death, worse names wait a little before they stand.

say Press K to kill the leader, and watch who stands now.
ask kill leader
+0s    expect leader B within 10s
+0s    expect agreement within 10s
+0s    expect stable for 1s

needs ranks: the best name that can lead does
