# A restarted node resumes from its currentEpoch, and forgets a later acceptedEpoch.
# Source: vmware/concord-bft#805 (there with views); loosely apache/zookeeper#1145
# Fails with election-safety: ringleader run scenarios/restart-forgets-accepted.ring -- python3 zab.py restart-forgets-accepted
# Passes without the last argument.
nodes 3
recover 2s
engine sim
seed 1

# B promises epoch 1 to C, and restarts before it gets NEWLEADER.
0s      cut A B
+0s     cut A C
+0s     expect role B synchronization within 1s
+0s     cut C > B
+8ms    cut B > C
+0s     kill B
+0s     heal A B
+0s     revive B
+0s     expect role A follower within 1s
# A restarts and reaches only C, which still waits for an acknowledgement of NEWLEADER.
+0s     kill A
+0s     cut A B
+0s     heal A C
+0s     revive A
+500ms  heal
+0s     expect agreement within 2s
