# The quorum is half of the nodes, rounded up, which is no majority of an even number.
# Source: apache/geode#7126 (loosely: a quorum for membership)
# Fails with single-leader: ringleader run scenarios/half-is-a-quorum.ring -- python3 paxos_lease.py half-is-a-quorum
# Passes without the last argument.
nodes 4
recover 2s
engine sim
seed 1

0s      expect agreement within 2s
+200ms  partition A B | C D
+1500ms heal
+0s     expect agreement within 2s
