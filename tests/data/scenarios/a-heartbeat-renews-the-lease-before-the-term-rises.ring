# B was elected in term 2 and cut off before anybody heard: it comes back bound to itself in the
# very term in which A leads, and needs a higher one to sign. The heartbeat that tells A so renews
# its lease first (rule 4). Were the term raised before, that heartbeat would be one of an older
# term, and with the shortest lease there is A would lead no more: deposed by a revival.
nodes 3
quorum majority
engine sim
lease 156ms

0s      expect leader A within 10s
+0s     kill A
+0s     expect role B candidate within 10s
+0s     isolate B
+0s     kill B
+0s     heal
+0s     revive A
+0s     expect leader A within 10s
+0s     expect agreement within 10s
+0s     revive B
+0s     expect stable for 2s
+0s     expect term A >= 3 within 0s
+0s     expect agreement within 0s
