# A restarted acceptor makes promises at once, though its last grant may still run.
# Source: incubaid/arakoon#483, incubaid/arakoon#445
# Fails with single-leader: ringleader run scenarios/restart-forgets-grant.ring -- python3 paxos_lease.py restart-forgets-grant
# Passes without the last argument.
nodes 3
recover 2s
engine sim
seed 1

0s      expect leader C within 2s
# A loses the master and campaigns. The lease of C now rests on the grant of B.
+200ms  cut A C
# B restarts just before A asks again.
1s      cut B C
+0s     kill B
+5ms    revive B
+1s     heal
+0s     expect agreement within 2s
