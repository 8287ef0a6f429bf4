# What a leader is, and what happens when it dies
nodes 3
quorum majority
hop 20ms
hide term, lease, heartbeat, ♥, pre-vote, candidate, pre-candidate, quorum
hide failover, downtime, split brain, partition, isolate
hide safe, seed, sim, threads, ×

say Each box is a node: a computer that learns about the others only through
say messages. These three need one leader to make decisions for all; the others
say are its followers. Watch them vote for one in slow motion (press Enter).
stop-clock
wait key
+0s  expect agreement within 20P

say The node with the star leads. It needed a majority: the votes of more than
say half of the nodes. A node votes for nobody else until its vote expires. The
say bar next to "vote" shows how long that vote is still valid.

say While these votes are valid, A knows that no other node can lead. That time
say is called its lease. To renew it, A regularly sends a message round the ring
say that collects new votes. This message is the heartbeat, shown as ♥.
slow 10

say The clock is stopped. Step forward a few times (press the . key). Each step
say moves the heartbeat ♥ one hop, to the next node, and refills that node's
say bar. The dots ● count the votes that the heartbeat has collected.
stop-clock
wait key .
wait key

say Each leader has a number, called its term. A leads term 1, but is about to
say die. How will B and C find out?
choice A sends a last message
choice a monitor tells them
choice the heartbeats stop

say Kill the leader (press K, with Shift). Watch the bars, and then the ring.
say ◇ B is a pre-vote: B asks if it may be the candidate. ◉ B requests votes.
slow 5
ask kill leader
demands that any majority of the nodes can elect a leader. This fails without a
demands lock server or enough voters; see "Who votes" in `help nodes`.
+0s  expect leader in others within 20P
answer 3

say Nobody told B and C. The heartbeats stopped, and their votes for A expired.
say The first name in the alphabet has priority, so B became the candidate, and
say it got two of three votes.

say That was a failover: a new leader took over. You can experiment at any time,
say and return to the lesson afterwards (press Enter).
say Next: why the term has gone from 1 to 2.
demands that the two nodes that are left agree on a leader.
+0s  expect agreement within 20P

requires one-leader
