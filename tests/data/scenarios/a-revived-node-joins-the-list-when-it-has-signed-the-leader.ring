# Two nodes alternate as leader, each revived while the other leads. A revived node has voted for
# itself, and votes for no other for the vote timeout. It must join the active list only after a further
# heartbeat interval and ring time, once it has voted for the leader. Otherwise a heartbeat in flight
# would return without the second vote that it now needs, and the shortest lease would expire.
# The revivals cover each sixth of the heartbeat interval.
nodes 2
quorum active
engine sim
hop 20ms
heartbeat 90ms
lease 181ms

0s      expect leader within 10s
+0s     kill leader
+0s     expect leader within 10s
+600ms  revive all
+0s     expect stable for 1s
+0s     kill leader
+0s     expect leader within 10s
+615ms  revive all
+0s     expect stable for 1s
+0s     kill leader
+0s     expect leader within 10s
+630ms  revive all
+0s     expect stable for 1s
+0s     kill leader
+0s     expect leader within 10s
+645ms  revive all
+0s     expect stable for 1s
+0s     kill leader
+0s     expect leader within 10s
+660ms  revive all
+0s     expect stable for 1s
+0s     kill leader
+0s     expect leader within 10s
+675ms  revive all
+0s     expect stable for 1s
+0s     expect agreement within 0s
