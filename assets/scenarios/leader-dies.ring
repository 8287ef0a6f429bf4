# The leader is killed, and another takes over and stays the leader
+0s  wait agreement
say The leader is about to be killed. The others will miss its heartbeats.
say Watch how long their votes for it stay valid.
+0s  built-in wait stable for 5H
+0s  kill leader

say A node that has voted for the leader votes for no other until that vote
say expires, because a leader that is only slow might still be working.
+0s  expect no leader within 20P
+0s  expect leader in others within 20P
+0s  expect agreement within 10P

say For a while there was no leader, but there were never two.
say Now the old leader is revived. Will it lead again?
+0s  revive all
+0s  expect agreement within 10P
demands that the old leader does not regain leadership when it returns. With
demands priorities, as in the bully algorithm, that is legitimate.
+0s  expect leader in others for 2P

say No. The alphabet only decides between candidates. It never removes a working
say leader.

requires one-leader no-preemption crash-recovery
