# A failed check moves both addresses of a sync group.
# ringleader run keepalived-group.ring -n 3 --timeouts short -- keepalived track=service second=synced C:join=manual version=2 advert_int=1 authentication.auth_type=PASS authentication.auth_pass=secret
+0s  expect leader in A within 20P
+0s  call fail-check A
+0s  expect log B "(second) Entering MASTER" within 20P
+0s  call join C
+0s  call leave B
+0s  expect leader in C within 20P
+0s  call pass-check A
+0s  expect leader in A within 20P
