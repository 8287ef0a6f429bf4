# Notifications never expire, so a node that has gone is elected again and again.
# Source: elastic/elasticsearch#31801
# Fails with recovery: ringleader run scenarios/votes-for-departed.ring -- python3 zab.py votes-for-departed
# Passes without the last argument.
nodes 3
recover 2s
engine sim
seed 1

# The best candidate dies during the election.
0s      expect role C discovery within 1s
+0s     kill C
+4s     end
