# A new epoch is derived from the quorum's currentEpoch, not from its acceptedEpoch.
# Source: ZOOKEEPER-3608 (loosely: there the missing distinction makes a node loop)
# Fails with election-safety: ringleader run scenarios/epoch-from-current.ring -- python3 zab.py epoch-from-current
# Passes without the last argument.
nodes 3
recover 2s
engine sim
seed 1

# B promises epoch 1 to C, but never gets NEWLEADER.
0s      cut A B
+0s     cut A C
+0s     expect role B synchronization within 1s
+0s     hold B > C
+0s     cut C > B
+0s     heal A B
+270ms  heal B > C
+10ms   cut B > C
# B gives up on C, and establishes an epoch with A.
+0s     expect role A follower within 1s
# A restarts and reaches only C, which still waits for an acknowledgement of NEWLEADER.
+0s     kill A
+0s     cut A B
+0s     heal A C
+0s     revive A
+500ms  heal
+0s     expect agreement within 2s
