# Clients that follow +switch-master lose few writes in a switchover, where the others lose hundreds.
# ringleader run redis-subscribed.ring --max-lost 100 --timeouts short -- redis client=subscribed
+2s  resign leader
+0s  expect leader in others within 10P
+0s  expect agreement within 10P
