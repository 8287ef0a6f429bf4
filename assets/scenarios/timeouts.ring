# Time-outs: what silence can and cannot tell you
nodes 3
quorum majority
hop 40ms

say A node learns of a death only by waiting in vain. Giving up after a set time
say is called a time-out. Each node has one running: the bar of its promise,
say which every heartbeat fills again.
+0s  expect leader A within 10s
+0s  expect agreement within 10s

say A will freeze for a while, like a closed laptop. What will B and C do?
choice wait, for A is not dead
choice take A for dead, and elect

say Press 1 and s to freeze A: it is stalled. Watch the bars of B and C run out,
say in slow motion.
slow 5
stop-clock
ask pause A
+0s  expect role B pre-candidate within 10s

say The clock is stopped at the time-out: B has waited long enough, and stands.
say All this time B and C saw nothing but silence, just as when A was dead.
say From outside, a frozen node looks just like a dead one, or a cut-off one.
stop-clock
answer 2

say A time-out is a guess, and this one was wrong: A is alive. But B and C
say cannot know that, and elect B.
+0s  expect leader B within 10s
+0s  expect agreement within 10s

say A froze as the leader, and knows of nothing since. What if it wakes?
choice two lead for a moment
choice A does not lead

say Press 1 and s to resume A.
slow 4
ask resume A
+0s  expect no leader in A for 1H
+0s  expect agreement within 10s

say The first thing that A did was to look at its clock. Its lease was over, so
say it did not lead for an instant. Then it heard of B, and followed.
answer 2
+0s  expect leader B within 0s

say Short time-outs find the dead sooner, and mistake the living more often.
say Here a wrong guess costs time, never safety.
say Next: how the lease sees to that.

needs ranks: the best name that can lead does
