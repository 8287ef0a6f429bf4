# A node logs how it sees the others, and a deleted leader key is taken again.
# ringleader run patroni-watch.ring --timeouts short -- patroni
+0s  call watch A
+1s  expect log A "as leader." within 20s
+0s  call expire-lock A
+3s  expect log A "as leader." within 30s
