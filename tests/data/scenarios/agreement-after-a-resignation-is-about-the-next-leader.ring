# The command is logged before the leader handles it. The next expectation must wait for that step,
# or it would be satisfied by agreement on the old leader.
nodes 3
engine sim

0s      expect leader A within 1s
+0s     resign A
+0s     expect agreement within 1s
+0s     expect leader B within 0s
