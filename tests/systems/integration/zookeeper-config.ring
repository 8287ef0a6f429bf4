# A user's file.
# ringleader run zookeeper-config.ring --config tests/data/configs/zoo.cfg -- zookeeper
+0s  kill leader
+0s  expect leader in others within 20P
+0s  expect writes within 20P
