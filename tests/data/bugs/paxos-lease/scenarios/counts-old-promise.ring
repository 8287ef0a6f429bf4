# A promise for an earlier ballot is counted towards the quorum of the present one.
# Source: luohaha/MyPaxos#18
# Fails with single-leader: ringleader run scenarios/counts-old-promise.ring -- python3 paxos_lease.py counts-old-promise
# Passes without the last argument.
nodes 3
recover 2s
engine sim
seed 1

# C campaigns first, and the promise of A is held up.
0s      delay 1400ms A > C
+0s     cut B > C
168ms   delay 0ms A > C
+0s     cut C > A
+0s     cut C > B
# A restart keeps A from campaigning itself.
+0s     kill A
+20ms   revive A
+0s     expect leader B within 1s
# The old promise reaches C in a later ballot, while A has granted the lease to B.
1560ms  heal C > A
+1s     heal
+0s     expect agreement within 2s
