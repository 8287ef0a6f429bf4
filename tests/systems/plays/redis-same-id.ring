# Sentinels with the same ID take each other for themselves, and never reach a quorum.
# ringleader run redis-same-id.ring --timeouts short -- redis myid=aaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaa
+0s  stop-server A
+0s  expect log B "+sdown master" within 20P
+2s  expect no log "+odown"
+0s  revive A
+0s  expect writes within 20P
