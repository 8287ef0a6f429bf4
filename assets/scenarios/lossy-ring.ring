# One message in ten is lost, and the election stays safe

say From now on, one message in ten is lost, one is duplicated, and one is
say overtaken by later ones. Watch what happens to the leader.
+0s  loss 10
+0s  duplicate 10
+0s  reorder 10
+5P  expect leader within 20P

say A lost message is sent again, and a duplicated vote counts only once. At
say worst there is no leader for a while. Now the links work properly again.
+0s  loss 0
+0s  duplicate 0
+0s  reorder 0
+0s  expect agreement within 20P
demands that a leader whom all nodes follow stays, even if another has priority.
+0s  expect stable for 1P

suits elections that are meant to have no split brain when messages are lost
requires quorum no-preemption partition-recovery
