# A lease makes a leader stop before another can begin
nodes 3
quorum majority
hop 50ms
hop-timeout 600ms   # a link may become slow, and still nobody is skipped
heartbeat 750ms
lease 3s
vote-timeout 3500ms

say A leader that is cut off cannot be told to stop: no message reaches it. So
say it must stop by itself. That is what the lease is for: a leader may lead
say only until it ends, unless a majority renews it.
+0s  expect leader A within 10s
+0s  expect agreement within 10s

say A will be cut off from both others. Which ends first?
choice the lease of A
choice the promises of B and C

say Press 1 and i to isolate A, and watch the three bars run out.
slow 2
stop-clock
ask isolate A
+0s  expect no leader within 10s

say The clock is stopped. A has just ceased to lead, and nobody told it to. B
say and C still have some of their promise left, so no other can lead yet.
say This short gap is what keeps two from leading at once.
stop-clock
answer 1

say Now the promises end. B and C wait for A in vain, skip it, and elect B.
+0s  expect leader B within 10s

say Press h to heal the links.
ask heal
+0s  expect agreement within 20s

say A heartbeat takes time to go round. From which moment does the lease count?
choice from when the heartbeat was sent
choice from when it is back with the votes

say Make the trip long: type :delay 150ms and press Enter. Each of the three
say hops then takes 0.2 s. A lease is 3 s here; watch how much of that B has
say each time a heartbeat is back.
slow 3
ask delay 150ms
+0s  expect stable for 3H

say No more than 2.4 s: the 0.6 s of the trip are gone already. A voter's
say promise began somewhere on the way, and the lease must not outlast it. So a
say slow heartbeat makes a lease short, but never wrong.
slow 3
answer 1

say A lease ends before the promises on which it rests, though every node counts
say on a clock of its own.
say Next: what if one of these clocks is wrong?

needs leases: a leader that reaches too few must stop by itself
