# Both addresses of a sync group follow the tracked service, and with nopreempt they stay.
# ringleader run keepalived-config.ring --config tests/data/configs/keepalived.conf -- keepalived
+0s  expect leader A within 20P
+0s  stop-server A
+0s  expect role A fault within 20P
+0s  expect leader B within 20P
+0s  expect log B "(INTERNAL) Entering MASTER" within 20P
+0s  expect writes within 20P
+0s  revive A
+0s  expect role A follower within 20P
+0s  expect leader B for 5s
