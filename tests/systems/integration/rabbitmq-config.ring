# A user's file, and maintenance behind a proxy.
# ringleader run rabbitmq-config.ring --set kinds=D=proxy --config tests/data/configs/rabbitmq.conf -- rabbitmq metadata=mnesia
+0s  call drain A
+0s  expect leader in B C within 20P
+0s  expect writes D within 20P
+0s  call undrain A
+0s  expect role A follower within 20P
