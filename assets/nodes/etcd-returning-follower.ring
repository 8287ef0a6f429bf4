# An etcd follower is isolated and returns. Does a healthy leader have to step down?
#     ringleader run etcd-returning-follower.ring -- etcd --pre-vote=false
# It does. With --pre-vote=true it does not. (The default is false up to etcd 3.4, then true.)
nodes 3

+0s  expect leader within 10s
+1s  note a follower is isolated, and starts one election after another
+0s  isolate next
+4s  heal
+0s  expect stable for 3s
+0s  expect agreement within 10s
