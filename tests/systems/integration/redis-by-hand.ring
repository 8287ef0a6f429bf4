# Without its Sentinels, an operator fails over by hand.
# ringleader run redis-by-hand.ring -n 2 --max-lost 1000 --overlap 60s --timeouts short -- redis files=fresh
+0s  stop-manager A B
+0s  call promote B
+0s  call follow A to B
+0s  expect role B leader within 20P
+0s  expect role A follower within 20P
+0s  kill A B
+0s  revive all
+0s  expect role A leader within 20P
+0s  expect writes within 20P
