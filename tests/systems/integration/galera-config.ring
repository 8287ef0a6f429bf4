# With a production file, two members and an arbiter copy by mariabackup, and outlast a member.
# ringleader run galera-config.ring --set kinds=C=arbiter --config tests/data/configs/galera.cnf -- galera
+1s  kill A
+0s  expect writes B within 10P
+0s  revive A
+0s  expect log A "connecting to group 'shop'" within 10P
+0s  expect ready within 10P
