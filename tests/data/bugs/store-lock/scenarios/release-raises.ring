# Releasing a lock that has expired meanwhile raises an error that nobody catches.
# Source: redisson/redisson#2807; redisson/redisson#2665
# Fails with node-protocol: ringleader run scenarios/release-raises.ring -- python3 store_lock.py release-raises
# Passes without the last argument.
nodes 3
recover 2s
engine sim
seed 1

0s      expect agreement within 1s
+200ms  pause leader
+1s     resume all
+0s     expect agreement within 2s
