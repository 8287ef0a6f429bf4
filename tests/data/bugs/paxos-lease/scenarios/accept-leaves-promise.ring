# An acceptor that accepts a ballot does not raise its promise to that ballot.
# Source: apache/cassandra#1327 (its maintainers say that Cassandra is not affected)
# Fails with single-leader: ringleader run scenarios/accept-leaves-promise.ring -- python3 paxos_lease.py accept-leaves-promise
# Passes without the last argument.
nodes 3
recover 2s
engine sim
seed 1

# C completes phase 1 with B. Its proposal is lost on the way to B, and held up on the way to A.
0s      kill A
168ms   cut C > B
+0s     delay 754ms C > A
180ms   delay 0ms C > A
+0s     loss 100 C > A
+0s     heal C > B
+0s     cut B > C
# B completes phase 1 with C. A returns in time for phase 2, so B wins the lease with A.
717ms   heal B > C
722ms   revive A
727ms   cut B C
+0s     expect leader B within 100ms
# The old proposal reaches A and replaces the grant to B. Then C campaigns again.
900ms   cut B > A
+0s     loss 0 C > A
1500ms  heal
+0s     expect agreement within 2s
