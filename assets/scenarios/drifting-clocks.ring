# Clocks drift by 1 %, and the election stays safe

say The leader's clock is about to run 1 % slow, and the other clocks 1 % fast.
say So its lease lasts longer than it should, and their votes expire sooner.
+0s  expect agreement within 20P
+0s  drift leader -1%
+0s  drift others 1%
demands that a leader whom all nodes follow stays, even if another has priority.
+0s  expect stable for 2P

say Now the leader is partitioned from the majority, and the drift matters. But
say a vote is valid a little longer than a lease, and that margin covers it.
+0s  partition minority | majority
demands that any majority of the nodes can elect a leader. This fails without a
demands lock server or enough voters; see "Who votes" in `help nodes`.
+0s  expect leader in majority within 20P
+1P  heal
+0s  drift all 0
+0s  expect agreement within 20P
demands that a leader whom all nodes follow stays, even if another has priority.
+0s  expect stable for 1P

suits elections that are meant to have no split brain in a partition
