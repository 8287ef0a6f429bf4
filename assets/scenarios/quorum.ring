# How many votes a leader needs, and why an even split elects nobody
nodes 4
quorum majority
hop 40ms

say The number of votes that a leader needs is called the quorum. Here it is a
say majority of all nodes, dead or alive: three of four.
+0s  expect agreement within 10s

say Press 4 and k to kill D. The heartbeat gets no answer there, and skips it.
ask kill D
+0s  expect stable for 2s

say A still leads: three votes are just enough. And if C dies, too?
choice A goes on: all who live vote for it
choice A stops, and nobody leads

say Press 3 and k to kill C, and watch A's lease.
slow 2
ask kill C
+0s  expect no leader within 10s

say Two votes are too few, so the lease ran out. Why not count only the living?
say Because A and B cannot know who lives. All they know is that C and D are
say silent.
answer 2
+0s  expect no leader within 0s

say Press 3 and r, then 4 and r, to bring both back.
ask revive C D
+0s  expect agreement within 20s

say All four run. Now the links between A B and C D will be cut. Who leads then?
choice A, with its half
choice one in each half
choice nobody

say Press p and then Enter. That cuts the ring into two parts that cannot reach
say each other: a partition.
ask partition A B | C D
+0s  expect no leader within 10s
+0s  expect no leader for 1s

say To A and B this looks just as before: C and D are silent. But C and D are
say alive, and think the same of A and B. If half were enough, both would elect.
say More than half can be on one side at most, and in an even split on neither.
answer 3

say Press h to heal the links.
ask heal
+0s  expect agreement within 20s

say Any two majorities share a node, and that node votes for only one of them.
say The price is a time without a leader.
say Next: is that worth it? You will see a ring that does not pay it.

needs leases: a leader that reaches too few must stop by itself
