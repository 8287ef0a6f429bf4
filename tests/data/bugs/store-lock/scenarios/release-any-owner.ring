# A replica deletes the lock on any release, without comparing the value.
# Source: redisson/redisson#542
# Fails with single-leader: ringleader run scenarios/release-any-owner.ring -- python3 store_lock.py release-any-owner
# Passes without the last argument.
nodes 3
recover 2s
engine sim
seed 2

0s      expect leader A within 1s
+200ms  cut A C
+0s     hold C > B
+900ms  cut A B
+0s     heal C > B
+2s     end
