# A leads with an active list of only itself, on a clock at half speed, so its 2 s lease lasts 4 s.
# B and C, partitioned from A, rejoin the list one after the other. Together they have a quorum without
# A, so C must wait lease/(1-drift) after B, not just the lease, or single leader is violated.
nodes 3
quorum active
engine sim
drift 500000
lease 2s

0s      drift A -500000
+0s     drift B C 500000
+0s     expect leader A within 10s
+0s     kill B
+5s     kill C
+1s     partition A | B C
+0s     revive B C
+10s    expect leader B within 2s
