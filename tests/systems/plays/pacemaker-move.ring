# A move leaves its constraint, until that is cleared.
# ringleader run pacemaker-move.ring -n 2 --max-lost 1000 --timeouts short -- pacemaker resource=postgres 'action.bans=crm_resource --resource=database-clone --constraints'
+1s  call move A to B
+0s  expect leader B within 10P
+0s  expect log B "address has started" within 10P
+0s  expect ready within 10P
+0s  call bans A
+0s  expect log A "cli-prefer-database-clone" within 1P
+0s  call clear B
+0s  call bans B
+0s  expect no new log B "cli-prefer-database-clone"
+0s  expect writes within 10P
