# The schedulers compete for the Lease that their files name.
# ringleader run kubernetes-config.ring --config tests/data/configs/kube-scheduler.yaml --config tests/data/configs/scheduler-config.yaml -- kubernetes
+1s  kill leader
+0s  expect log others "acquired lease batch/batch-scheduler" within 10P
+0s  expect leader in others within 10P
+0s  expect writes within 10P
