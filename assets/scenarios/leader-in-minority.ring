# The leader is partitioned from the majority, which elects another

say The network is about to be partitioned, with the leader on the smaller side.
say Watch its lease: its heartbeats will no longer collect enough votes.
+0s  partition minority | majority

say No message tells the leader about the partition. It may keep leading until
say its lease expires, because the votes for it stay valid at least that long.
+0s  built-in expect no leader in minority within 20P
demands that any majority of the nodes can elect a leader. This fails without a
demands lock server or enough voters; see "Who votes" in `help nodes`.
+0s  expect leader in majority within 20P

+1P  say The old leader stopped when its lease expired. Only after that could the
say majority elect another.
say Each panel shows what its node believes.
wait key

say The two sides may believe different things until they can talk again.
say Heal the network (press h).
ask heal
+0s  expect agreement within 20P

say The new leader's next heartbeat had a higher term, so all nodes follow it.
say For a while there was no leader, but there were never two.
demands that a leader whom all nodes follow stays, even if another has priority.
+0s  expect stable for 1P

suits elections that are meant to have no split brain in a partition
requires one-leader quorum no-preemption partition-recovery
