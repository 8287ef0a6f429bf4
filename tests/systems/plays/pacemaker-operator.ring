# The address goes where scores, bans and failures let it.
# ringleader run pacemaker-operator.ring --timeouts short -- pacemaker location.B=100 location.C=50
+0s  expect leader B within 10P
+0s  call fail-start C
+0s  call ban B
+0s  expect leader A within 10P
+0s  call repair-resource C
+0s  call cleanup C
+0s  expect leader C within 10P
+0s  call clear B
+0s  expect leader B within 10P
+0s  call stop-pacemaker B
+0s  expect leader C within 10P
+0s  call start-pacemaker B
+0s  expect leader B within 10P
+0s  call fail-stop B
+0s  call ban B
+0s  expect leader B for 5s
