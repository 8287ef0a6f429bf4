# A late LEADER token of the same term returned after a newer one had renewed the
# lease, and the lease was reported again with the late token's votes. That violated
# lease within votes.
# Shrunk from random faults with --quorum active, seed 1176.
nodes 3
quorum active
engine sim
seed 1176
ring C B A
drift 10000
106331us pause A before-write
143025us kill B
469131us revive B
525735us kill C
538879us kill A
593641us delay 12500us
704246us revive C
1131507us kill B
1158542us revive A
1630189us delay 238500us
2s note the property was violated by now
