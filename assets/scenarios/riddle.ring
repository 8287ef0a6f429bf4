# The last riddle: make two nodes lead at once
nodes 5
quorum majority
engine sim
hop 20ms
heartbeat 250ms
lease 2s

0s   drift C -600000

say This ring has terms, a majority and leases, and one flaw: the clock of C
say runs far too slowly. As long as C only follows, nobody notices.
+0s  expect agreement within 10s

say The riddle: make two nodes lead at the same time.
say K kills the leader. 1 to 5 select a node; then k kills it, r revives it and
say i isolates it. p cuts the ring in two, and h heals it.
riddle violation S2

say A hint: a slow clock does harm only in a leader, whose lease then lasts too
say long. Who has to go, so that C has the best name?
riddle violation S2

say Another: when C leads and is cut off, the others must elect a second leader.
say How many votes does that take, and how many nodes are left to give them?
riddle violation S2

say The solution. First C has to lead: press K, wait for B to lead, and press K
say once more.
ask kill A
+0s  expect leader B within 20s
ask kill B
+0s  expect leader C within 20s
+0s  expect violation S5 within 10s

say D and E alone are no majority. Press 1 and r: A returns, and follows C.
ask revive A
+0s  expect agreement within 20s

say Press 3 and i to isolate C, and wait for the others to elect.
ask isolate C
+0s  expect violation S2 within 20s

say Two leaders. C leads by its slow clock, and a majority without it has
say elected another. Terms and majorities did their part, but the lease had to
say trust a clock.
stop-clock

say That was the course. Now build an election yourself: in a browser with the
say editor; in a shell, and for points: ringleader help teaching
