# An acceptor refuses a proposal below its promise, but then goes on and accepts it.
# Source: ceph/ceph#32981 (loosely: there an old proposal in an election of monitors)
# Fails with single-leader: ringleader run scenarios/refusal-falls-through.ring -- python3 paxos_lease.py refusal-falls-through
# Passes without the last argument.
nodes 3
recover 2s
engine sim
seed 1

# C completes phase 1 with A, but its proposal is held up.
168ms   cut B C
+0s     delay 134ms C > A
# A restart keeps A from campaigning itself.
+0s     kill A
+20ms   revive A
# B wins the lease in a higher ballot, and then the old proposal reaches A.
+0s     expect leader B within 500ms
+1s     heal
+0s     delay 0ms C > A
+0s     expect agreement within 2s
