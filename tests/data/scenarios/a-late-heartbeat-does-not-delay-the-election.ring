# The last heartbeat is 5 ms late on one hop, so B's pre-vote reaches C just before C's vote
# expires. B must still win on the ring, without waiting for a second pre-vote.
nodes 5
hop 40ms
heartbeat 600ms
lease 1800ms
pre-vote-interval 1200ms
hop-timeout 100ms
1s delay 5ms B > C
3s kill leader
+0s delay 0ms B > C
+0s expect leader B within 2400ms
