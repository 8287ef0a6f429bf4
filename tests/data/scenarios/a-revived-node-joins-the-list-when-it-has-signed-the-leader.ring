# Two nodes lead in turn, each revived while the other leads. Who comes back has voted for itself
# and signs for nobody else for P. It joins the active list only when it has signed the leader
# since, P+H+R after its revival: were it to join after P, a heartbeat under way would come home
# without the second signature that is needed from then on, and the shortest lease there is does
# not outlast that. The revivals fall into each sixth of the interval of heartbeats.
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
