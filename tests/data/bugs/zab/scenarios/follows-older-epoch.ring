# A follower does not refuse a leader whose epoch is below its own acceptedEpoch.
# Source: ZOOKEEPER-582 (the check that it asks for); elastic/elasticsearch#9632
# Fails with vote-and-term: ringleader run scenarios/follows-older-epoch.ring -- python3 zab.py follows-older-epoch
# Passes without the last argument.
nodes 3
recover 2s
engine sim
seed 1

0s      expect agreement within 1s
+0s     expect leader C within 1s
# A and B restart and establish epoch 2, before C misses them.
+100ms  cut A C
+0s     cut B C
+0s     kill A B
+0s     revive A B
+0s     expect role A follower within 1s
# A restarts again, and reaches only the leader of epoch 1.
+0s     kill A
+0s     cut A B
+0s     heal A C
+0s     revive A
+500ms  heal
+0s     expect agreement within 2s
