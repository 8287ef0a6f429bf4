# A lease makes a leader stop before another can begin
nodes 3
quorum majority
hop 50ms
hop-timeout 600ms   # long enough that a slow link does not make the ring skip a node
heartbeat 750ms
lease 3s
vote-timeout 3500ms

say Nobody can tell an isolated leader to stop, because no message reaches it.
say It must stop by itself, and that is what the lease is for: a leader may lead
say only until its lease expires, unless a majority renews it.
+0s  expect leader A within 10s
+0s  expect agreement within 10s

say A is about to be isolated from both other nodes. Which expires first?
choice the lease of A
choice the votes of B and C

say Isolate A (press 1 and i), and watch the three bars run out.
slow 2
stop-clock
ask isolate A
+0s  expect no leader within 10s
answer 1

say The clock is stopped. A's lease has just expired, so A has stopped leading.
say The votes of B and C are still valid for a moment, so no other node can lead
say yet. This short gap prevents two leaders at the same time.
stop-clock

say Now the votes expire. B and C get no answer from A, skip it, and elect B.
+0s  expect leader B within 10s

say Heal the network (press h).
ask heal
+0s  expect agreement within 20s

say A heartbeat takes time to go round the ring. When does the lease begin?
choice when the heartbeat is sent
choice when it returns with the votes

say Delay all messages (type :delay 150ms and press Enter). A round then takes
say 0.6 s. Watch how much of its 3 s lease B has left when a heartbeat returns.
slow 3
ask delay 150ms
+0s  expect stable for 3H
answer 1

say B never has more than 2.4 s, because the trip has used up 0.6 s. The votes
say were given during the trip, and the lease must not outlast them. So a slow
say heartbeat makes the lease shorter, but never unsafe.
slow 3

say A lease expires before the votes that it is based on, although every node
say measures time with its own clock.
say Next: what happens if one of these clocks is wrong.

needs leases, so that a leader without a majority stops by itself
