# A puzzle: make two nodes lead at once
nodes 5
quorum majority
engine sim
hop 20ms
heartbeat 250ms
lease 2s

0s   drift C -60%

say This ring has terms, a majority and leases, but also one flaw: the clock of
say C runs far too slowly. As long as C is only a follower, nobody notices.
+0s  expect agreement within 10s

say The puzzle: make two nodes lead at the same time. You may use any fault. (K
say kills the leader and r revives a node. 1 to 5 select a node, which k kills
say and i isolates. p partitions the network, and h heals it.)
riddle violation single-leader

say A hint: a slow clock matters only in a leader, whose lease then lasts too
say long. Which nodes have to fail before C is elected?
riddle violation single-leader

say Another hint: when C leads and is isolated, the others must elect a second
say leader. How many votes does that take, and how many nodes are left to vote?
riddle violation single-leader

say Here is the solution. First C has to lead. Kill the leader (press K), wait
say until B leads, and kill the leader again (press K).
ask kill A
+0s  expect leader B within 20s
ask kill B
+0s  expect leader C within 20s
+0s  expect violation lease-within-votes within 10s

say D and E alone are not a majority. Revive A (press 1 and r), which will then
say follow C.
ask revive A
+0s  expect agreement within 20s

say Isolate C (press 3 and i), and wait for the others to elect a leader.
ask isolate C
+0s  expect violation single-leader within 20s

say Now there are two leaders. C still leads by its slow clock, and a majority
say has elected another node. Terms and majorities worked as they should, but a
say lease is only as reliable as the clock that measures it.
stop-clock

say You have reached the end of the course. Now build an election yourself.
say There is an exercise for that: see `ringleader help exercise`.
