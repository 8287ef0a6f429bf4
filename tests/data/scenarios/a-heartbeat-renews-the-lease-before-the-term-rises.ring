# B won term 2 and was isolated before any node learned of it. It returns having voted for itself in
# the term that A leads, so it needs a higher term. The heartbeat that reports this to A must renew
# A's lease first (rule 4). If the term rose first, that heartbeat would be stale, and with the
# shortest lease the revival would depose A.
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
