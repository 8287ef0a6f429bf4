# A node logs how it sees the others.
# ringleader run vault-watch.ring --timeouts short -- vault
+0s  call watch leader
+1s  expect log leader "sees C as voter." within 20s
