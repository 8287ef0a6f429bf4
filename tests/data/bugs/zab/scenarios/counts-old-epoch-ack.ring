# A prospective leader counts an ACKEPOCH that answers an earlier proposal.
# Source: elastic/elasticsearch#61437 (loosely: there work of one term is taken for another's)
# Fails with election-safety: ringleader run scenarios/counts-old-epoch-ack.ring -- python3 zab.py counts-old-epoch-ack
# Passes without the last argument.
nodes 3
recover 2s
engine sim
seed 1

# B's promise of epoch 1 to C is delayed.
0s      cut A B
+0s     cut A C
+0s     expect role B synchronization within 1s
+0s     hold B > C
+0s     cut C > B
# C is elected again, by A, which never gets its proposal of epoch 2.
+400ms  heal A C
+0s     expect role A discovery within 1s
+0s     cut C > A
+60ms   cut A > C
# A restarts, and establishes epoch 2 with B.
+0s     kill A
+0s     heal A B
+0s     revive A
+0s     expect role A follower within 1s
# The old promise arrives, and A restarts and reaches only C.
+0s     heal B > C
+0s     kill A
+0s     cut A B
+0s     heal A C
+0s     revive A
+500ms  heal
+0s     expect agreement within 2s
