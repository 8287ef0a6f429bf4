# With a production file, a switchover goes to the node that it names, and the set keeps its name.
# ringleader run mongodb-config.ring --timeouts short --config tests/data/configs/mongod.conf -- mongodb
+1s  resign leader to C
+0s  expect leader C within 10P
+0s  stop-server B
+0s  expect role B exited within 10P
+0s  revive B
+0s  expect log B "orders-rs" within 10P
+0s  expect ready within 20P
