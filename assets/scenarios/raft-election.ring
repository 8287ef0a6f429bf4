# Raft: random time-outs, a split vote, an old leader that cannot commit
nodes 3
program raft
engine sim
seed 1
hop 10ms

say These nodes run Raft, the election inside many real databases. It has terms
say and majorities as you know them, but no ranks and no leases (so the screen
say has none to judge), and each node talks to every other.
stop-clock

say No name is better than another here. So how is it settled who stands?
stop-clock
choice all stand at once
choice each waits for a random time

say Press Enter, and watch who stands.
stop-clock
wait key
+0s  expect agreement within 10s

say Each node drew a time-out between 150 and 300 ms. The one that ran out first
say stood: it voted for itself, and asked all others. A node has one vote in a
say term, and if it still has it, gives it to the first that asks.
answer 2

say Suppose that all three time-outs end in the same instant. Who wins the term?
choice the one that asks first
choice nobody

say Press Enter: the lesson makes all three stand at once. Watch them ask.
slow 80
stop-clock
wait key
+0s  tell all {"type":"stand"}
+0s  expect role all candidate within 1s
+0s  expect no leader for 3d

say Each has voted for itself, and has no vote left for another: one vote each,
say where two are needed. That is a split vote, and this term gets no leader.
stop-clock
answer 2

say So all wait for a new random time, and try again in the next term, until one
say of them is alone in asking. Chance breaks the tie: that is what the random
say time-outs are for.
+0s  expect agreement within 10s

say Raft has no lease. What does a leader do that is cut off from all others?
choice it stops after a while
choice it goes on calling itself leader

say Press p and then Enter to cut the leader off.
ask partition minority | majority
+0s  expect leader in majority within 10s
+0s  expect agreement in majority within 10s
+0s  expect leader in minority within 0s

say Two say that they lead, in different terms, and yet it is safe. In Raft a
say write counts, or is committed, only once a majority has stored it. The old
say leader reaches only itself: it can commit nothing, and confirm nothing.
answer 2

say Press h to heal the links: the old leader hears the new term, and follows.
ask heal
+0s  expect agreement within 10s

say A lease makes an old leader stop. Raft lets it talk, and asks a majority for
say every write instead; that costs messages, but trusts no clock.
say Next: a riddle, for which you need nearly all of this.
