# Raft: random timeouts, a split vote, an old leader
nodes 3
program raft
engine sim
seed 1
hop 10ms

say These nodes run Raft, the election that many real databases use. It has
say terms and majorities, but no leases, and no name has priority. Each node
say sends its messages directly to all others.
stop-clock

say If no name has priority, how do the nodes decide who becomes a candidate?
stop-clock
choice all do so at once
choice each waits for a random time

say Watch which node becomes a candidate.
+0s  expect agreement within 10s
answer 2

say Each node chose a random timeout of 150 to 300 ms. The node whose timeout
say expired first voted for itself and requested votes from all others. A node
say has one vote in each term, and gives it to the first candidate that asks.

say Suppose that all three timeouts expire at the same instant. Who wins the
say term?
choice the one that asks first
choice nobody

say Continue, and the lesson makes all three nodes candidates at once. Watch
say them request votes.
slow 80
stop-clock
wait key
+0s  tell all {"type":"stand"}
demands that a node becomes a candidate at once when it reads `stand`, as the
demands example raft does, so that all vote for themselves and none wins.
+0s  expect role all candidate within 1s
+0s  expect no leader for 3d

say Each node has voted for itself, and has no vote left for another. So each
say has one vote, but needs two. That is a split vote: this term has no leader.
stop-clock
answer 2

say Each node now waits for a new random time, and tries again in the next term.
say Sooner or later one of them asks before the others do, and wins. That is why
say the timeouts are random.
+0s  expect agreement within 10s

say Raft has no lease. What does a leader do when it is isolated?
choice it stops after a while
choice it keeps calling itself leader

say Partition the leader from the others (press p and then Enter).
ask partition minority | majority
demands that any majority of the nodes can agree on a leader. This fails without
demands a lock server or enough voters; see "Who votes" in `help nodes`.
+0s  expect leader in majority within 10s
+0s  expect agreement in majority within 10s
demands that an isolated leader keeps its role, as it does without a lease.
+0s  expect leader in minority within 0s
answer 2

say Two nodes claim to lead, in different terms, and yet this is safe. In Raft a
say write is committed, and acknowledged, only when a majority has stored it.
say The old leader reaches no other node, so it cannot commit anything.

say Heal the network (press h). The old leader then sees the new term, and
say becomes a follower.
ask heal
+0s  expect agreement within 10s

say A lease makes an old leader stop. Raft instead asks a majority for every
say write, which costs more messages, but does not depend on any clock.
say Next: a puzzle, for which you need most of what you have learned.
