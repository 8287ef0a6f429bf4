# The majority is counted among the replicas that the client has reached since its start.
# Source: SPSCommerce/redlock-py#6
# Fails with election-safety: ringleader run scenarios/quorum-of-connected.ring -- python3 store_lock.py quorum-of-connected
# Passes without the last argument.
nodes 3
recover 2s
engine sim
seed 1

0s      expect agreement within 1s
+200ms  isolate follower
+0s     kill all
+100ms  revive all
+2s     end
