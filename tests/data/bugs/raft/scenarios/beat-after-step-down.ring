# A deposed leader sends one more heartbeat, with the new term.
# Source: eliben/raft#13
# Fails with known-leader: ringleader run scenarios/beat-after-step-down.ring -- python3 raft.py beat-after-step-down
# Passes without the last argument.
nodes 3
seed 107
hop 5ms
engine sim
ring C B A
recover 2s
182001us hold B A
182001us hold B C
423001us heal B C
500379us heal
1500380us note the property is violated by now
