# After a resignation the periodic renewal goes on, and keeps a lock that nobody uses.
# Source: redisson/redisson#7272; redisson/redisson#1626
# Fails with recovery: ringleader run scenarios/watchdog-outlives-release.ring -- python3 store_lock.py watchdog-outlives-release
# Passes without the last argument.
nodes 3
recover 2s
engine sim
seed 10

0s      expect agreement within 1s
+200ms  resign leader
+3s     end
