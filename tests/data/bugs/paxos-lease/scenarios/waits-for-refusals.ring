# A proposer keeps its ballot until a majority has refused it, so split replies block it.
# Source: cocagne/multi-paxos-example#4
# Fails with recovery: ringleader run scenarios/waits-for-refusals.ring -- python3 paxos_lease.py waits-for-refusals
# Passes without the last argument.
nodes 3
recover 2s
engine sim
seed 1

# All three nodes begin phase 1 alone. C has the highest ballot.
0s      partition A | B | C
# A and B promise that ballot, and then C dies.
400ms   heal C > A
+0s     heal C > B
+400ms  kill C
+10ms   heal
# Each of the two proposers that are left has its own promise and one refusal.
+0s     expect leader within 3s
