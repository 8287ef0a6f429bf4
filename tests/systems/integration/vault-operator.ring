# Behind HAProxy, two nodes get a third, and in the end one recovers from the loss of the quorum.
# ringleader run vault-operator.ring --set kinds=D=proxy --timeouts short -- vault C:spare=yes snapshot_threshold=10 snapshot_interval=1s trailing_logs=20 server.log_level=debug autopilot.max_trailing_logs=500 listener.max_request_duration=60s
+0s  expect role C spare within 10P
+0s  call join C
+0s  expect role C follower within 10P
+0s  call seal A
+0s  expect role A sealed within 10P
+0s  expect leader in B C within 10P
+0s  expect writes within 10P
+0s  call unseal A
+0s  expect ready within 10P
+0s  call leave C
+0s  expect leader in A B within 10P
+0s  kill B
+0s  expect no leader within 10P
+0s  call recover A
+0s  expect leader A within 10P
+0s  expect writes within 10P
