# What a leader is, and what happens when it dies
nodes 3
quorum majority
hop 20ms

say Each box is a node: a computer that knows only what messages tell it. The
say three want one of them to lead and decide for all: one, and never two.
say They have just started. Press Enter, and watch them elect.
stop-clock
wait key
+0s  expect agreement within 10s

say The node with the star leads. For that it needs a majority: the votes of
say more than half of the nodes. Each voter has promised to vote for nobody
say else for a while. The bar next to "vote: A" shows for how long.

say So for a while A can be sure that nobody else leads. That time is called
say its lease. To renew it, A sends a message round the ring again and again,
say and collects new promises with it. That is the heartbeat: ♥.
slow 10

say The clock is stopped. Press the full stop a few times: each time the
say heartbeat ♥ goes one hop, to the next node. Its dots ● count the votes
say that it has collected, and it fills the bar of each node that it reaches.
stop-clock
wait key .
wait key

say A is about to die. How will B and C learn of it?
choice A says goodbye
choice a watcher tells them
choice the heartbeats stop

say Press K (Shift and k) to kill the leader. Watch the bars of B and C, and
say then the ring: ◇ B means that B stands for election, ◉ B that it asks
say for votes.
slow 5
ask kill leader
+0s  expect leader in others within 10s

say Nobody was told. The heartbeats stopped, and the promises to A ran out.
say Names rank by the alphabet, so B stood first, and it got two of three votes.
answer 3

say That is an election. Try any key at any time: the comma, say, steps back in
say time. Esc closes what a key has opened; Enter brings back the lesson's ring.
say Next: the number behind "term", which has gone from 1 to 2.
+0s  expect agreement within 10s
