# How many votes a leader needs, and why
nodes 4
quorum majority
hop 40ms

say The number of votes that a leader needs is called the quorum. Here it is a
say majority of all nodes, including those that are down: three of four.
+0s  expect agreement within 10s

say Kill D (press 4 and k). The heartbeat gets no answer from D, and skips it.
ask kill D
+0s  expect stable for 2s

say A still leads, because three votes are just enough. What if C dies, too?
choice A goes on with the votes of A and B
choice A stops, and nobody leads

say Kill C (press 3 and k), and watch A's lease.
slow 2
ask kill C
+0s  expect no leader within 10s
answer 2

say Two votes are too few, so the lease expired. Why not count only the live
say nodes? Because A and B cannot know which nodes are alive. They only know
say that C and D do not answer.
+0s  expect no leader within 0s

say Revive C (press 3 and r), and then D (press 4 and r).
ask revive C D
+0s  expect agreement within 20s

say All four nodes are running. Next, the network will fail between A and B on
say one side, and C and D on the other. Who will lead then?
choice A, with its half
choice one in each half
choice nobody

say Partition the network (press p and then Enter). A partition divides the
say nodes into groups that cannot reach each other.
ask partition A B | C D
+0s  expect no leader within 10s
+0s  expect no leader for 1s
answer 3

say To A and B this looks the same as before: C and D do not answer. But C and D
say are alive, and miss A and B. If half were enough, both sides would elect a
say leader. At most one side can have a majority, and here neither has one.

say Heal the network (press h).
ask heal
+0s  expect agreement within 20s

say Outside the lessons, ringleader does count only the live nodes by default.
say That assumes that all nodes learn of each death at once, even across a
say partition. No real network offers that; --quorum majority does not need it.

say Any two majorities share a node, and that node votes for only one leader.
say The price is that there is sometimes no leader at all.
say Next: what happens to a cluster that does not require a majority.

needs leases, so that a leader without a majority stops by itself
