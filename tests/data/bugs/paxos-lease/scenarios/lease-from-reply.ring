# The master counts its lease from the arrival of a reply, not from its request.
# Source: golemcloud/golem#3834 (in its comments; loosely: a lease on shards)
# Fails with single-leader: ringleader run scenarios/lease-from-reply.ring -- python3 paxos_lease.py lease-from-reply
# Passes without the last argument.
nodes 3
recover 2s
engine sim
seed 1

0s      expect leader C within 2s
# The replies to the master become slow.
+200ms  delay 120ms A > C
+0s     delay 120ms B > C
+300ms  delay 230ms A > C
+0s     delay 230ms B > C
# The grants expire while the last replies still extend the lease.
+400ms  cut C > A
+0s     cut C > B
+1s     heal
+0s     delay 0ms A > C
+0s     delay 0ms B > C
+0s     expect agreement within 2s
