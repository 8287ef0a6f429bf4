# An acceptor times its grant by the wall clock, so a step forwards ends the grant early.
# Source: Tencent/phxpaxos#173 (loosely: it raises the danger, and reports no incident)
# Fails with single-leader: ringleader run scenarios/grant-by-wall-clock.ring -- python3 paxos_lease.py grant-by-wall-clock
# Passes without the last argument.
nodes 3
recover 2s
engine sim
seed 1

0s      expect leader C within 2s
# A loses the master and campaigns. The lease of C now rests on the grant of B.
+200ms  cut A C
# The clock of B steps just before A asks again.
1s      cut B C
+0s     clock B +2s
+1s     heal
+0s     expect agreement within 2s
