# The last member makes a new cluster, which a spare joins.
# ringleader run etcd-last-member.ring --max-lost 20 -- etcd C:spare=yes
+0s  kill B
+0s  expect no leader within 20P
+0s  call force-new-cluster A
+0s  expect writes A within 20P
+0s  call join C
+0s  expect writes C within 20P
