# A slow clock causes a split brain; fencing saves the data
nodes 3
quorum majority
hop 40ms
heartbeat 250ms
lease 2s

say Nodes never compare their clocks. The leader measures its lease with its own
say clock, and each voter measures its vote with its own.
+0s  expect leader A within 10s
+0s  expect agreement within 10s

say Which fault of the leader's clock is dangerous?
choice it is an hour off
choice it runs too fast
choice it runs too slowly

say Make A's clock drift (type :drift A -60% and press Enter). It then loses
say 60 of every 100 ticks, so it runs at 40 % of the right speed.
ask drift A -60%
+0s  expect violation lease-within-votes within 10s
+0s  expect stable for 5H
answer 3

say In real time, A's lease now lasts longer than the votes for A. No node can
say notice that. Only this screen, which sees all nodes, calls it unsafe.
say Isolate A (press 1 and i).
ask isolate A
+0s  expect violation single-leader within 10s
stop-clock

say This is a split brain, in spite of the majority. By their clocks, B and C
say waited long enough. By its own clock, A still leads. A wrong hour would be
say harmless, and a fast clock would only end the lease early.
stop-clock

say Both leaders write to a shared resource, such as a disk. Can the resource
say tell the old leader from the new one?
stop-clock
choice no, it has no better clock
choice yes, by their terms

say Each write carries the term of its leader. The resource has seen term 2, so
say it rejects A's write of term 1. That is called fencing.
slow 2
+0s  expect write refused within 10s
stop-clock
answer 2

say Fencing needs no clock. A safe system uses both leases and fencing.
say Next: Raft, an election that has terms and majorities, but no leases.
stop-clock
