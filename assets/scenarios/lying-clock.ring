# A clock runs far too slowly: two leaders, and what saves the data
nodes 3
quorum majority
hop 40ms
heartbeat 250ms
lease 2s

say Nodes never compare clocks. But a lease runs on the clock of the leader, and
say the promises to it run on the clocks of the others.
+0s  expect leader A within 10s
+0s  expect agreement within 10s

say Which fault of the leader's clock is dangerous?
choice it is an hour off
choice it runs too fast
choice it runs too slowly

say Type :drift A -600000 and press Enter. Of every million ticks, A's clock
say then misses 600000: it runs at 40 % of its speed.
ask drift A -600000
+0s  expect violation S5 within 10s
+0s  expect stable for 5H

say By true time, A's lease now lasts longer than the promises to it. No node
say notices; only this screen, which sees them all, calls it unsafe.
say Press 1 and i to isolate A.
ask isolate A
+0s  expect violation S2 within 10s
stop-clock

say A split brain, in spite of the majority. B and C waited long enough by their
say clocks, and A still leads by its own. A wrong hour does no harm, for only
say lengths of time count; and a fast clock only ends a lease early.
stop-clock
answer 3

say Both write to a shared resource, say a disk. Can it tell old from new?
stop-clock
choice no, it has no better clock
choice yes, by their terms

say Each write carries its leader's term. The resource has seen term 2, so it
say refuses term 1: see the line below. That is called fencing, and needs no
say clock. So use both: leases, and terms on every write.
slow 2
+0s  expect write refused within 10s
stop-clock
answer 2

say Next: Raft, an election that has terms and majorities, but no leases at all.
stop-clock
