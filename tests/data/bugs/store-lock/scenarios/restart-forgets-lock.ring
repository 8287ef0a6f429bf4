# A restarted replica comes back without the lock, and grants it again at once.
# Source: Martin Kleppmann, "How to do distributed locking" (read in guevara/read-it-later#9604)
# Fails with single-leader: ringleader run scenarios/restart-forgets-lock.ring -- python3 store_lock.py restart-forgets-lock
# Passes without the last argument.
nodes 3
recover 2s
engine sim
seed 1

0s      expect leader A within 1s
+200ms  cut A C
+1s     kill B
+0s     cut A B
+10ms   revive B
+2s     end
