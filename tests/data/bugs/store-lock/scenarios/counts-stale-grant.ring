# A client counts a grant that answers one of its earlier attempts.
# Source: apache/curator#298 (CURATOR-498)
# Fails with single-leader: ringleader run scenarios/counts-stale-grant.ring -- python3 store_lock.py counts-stale-grant
# Passes without the last argument.
nodes 3
recover 2s
engine sim
seed 2

0s      expect leader A within 1s
+200ms  hold B > C
+0s     kill A
+0s     cut B > A
+2s     cut C > B
+0s     heal B > A
+0s     revive A
+0s     cut A C
+0s     expect leader within 2s
+300ms  heal B > C
+1s     end
