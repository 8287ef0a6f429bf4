# The allowance for clock drift is added to the validity of the lock, not subtracted.
# Source: SPSCommerce/redlock-py#3
# Fails with single-leader: ringleader run scenarios/drift-added.ring -- python3 store_lock.py drift-added
# Passes without the last argument.
nodes 5
recover 2s
engine sim
seed 6

0s      expect agreement within 1s
+250ms  isolate leader
+0s     expect leader in others within 2s
+500ms  end
