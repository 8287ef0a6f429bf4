# A follower acknowledges NEWLEADER at once, and stores currentEpoch only at the first ping.
# Source: apache/zookeeper#1993 (ZOOKEEPER-4646; loosely: there the log is stored late)
# Fails with vote-and-term: ringleader run scenarios/ack-before-store.ring -- python3 zab.py ack-before-store
# Passes without the last argument.
nodes 3
recover 2s
engine sim
seed 1

0s      expect term B >= 1 within 1s
+0s     kill B
+100ms  revive B
+0s     expect agreement within 2s
