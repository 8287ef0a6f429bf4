# The command is told before the leader's step: what is expected next must wait for that step, or
# the old leader, which still seemed to lead, is the one that all agree on.
nodes 3
engine sim

0s      expect leader A within 1s
+0s     resign A
+0s     expect agreement within 1s
+0s     expect leader B within 0s
