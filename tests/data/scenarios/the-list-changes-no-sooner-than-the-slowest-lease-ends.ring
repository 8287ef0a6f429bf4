# A leads by a list of itself alone, on a clock at half the speed: its lease of 2 s lasts 4 s.
# B and C, cut off from it, come back to the list one after the other. With C the two have a
# quorum without A, so C has to wait until A's lease is over: L/(1-rho), not L after B (S2).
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
