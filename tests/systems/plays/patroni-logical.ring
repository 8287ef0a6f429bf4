# PostgreSQL's own clients stand for a workload, a backup and a consumer of logical replication.
# ringleader run patroni-logical.ring --timeouts short -- patroni postgresql.parameters.wal_level=logical 'loop.cdc=pg_recvlogical --host={target} --slot=s --create-slot --if-not-exists --start --file=/dev/null' 'action.slots=sql select slot_name, slot_type, active from pg_replication_slots' 'action.bench=pgbench --initialize --quiet' 'action.backup=pg_basebackup --pgdata=copy --checkpoint=fast --no-sync' slots.s.type=logical slots.s.database=postgres slots.s.plugin=test_decoding
+0s  call bench leader
+0s  call backup leader
+0s  call cdc-on follower to leader
+5s  call slots leader
+0s  expect log leader "s | logical | True" within 1P
