scope: orders
namespace: /databases/
name: db1

log:
  level: WARNING
  dir: /var/log/patroni

restapi:
  listen: 192.0.2.11:8008
  connect_address: db1.example.com:8008
  certfile: /etc/patroni/tls/db1.crt
  keyfile: /etc/patroni/tls/db1.key
  authentication:
    username: operator
    password: api-example-1

consul:
  url: https://consul.example.com:8501
  token: consul-example-2

bootstrap:
  dcs:
    ttl: 20
    loop_wait: 3
    retry_timeout: 7
    synchronous_mode: true
    postgresql:
      use_pg_rewind: true
      parameters:
        max_connections: 300
        shared_buffers: 64GB
        huge_pages: on
        shared_preload_libraries: pg_stat_statements, orders_audit
        archive_mode: on
        archive_command: pgbackrest --stanza=orders archive-push %p
      recovery_conf:
        restore_command: pgbackrest --stanza=orders archive-get %f %p
  initdb:
    - encoding: UTF8
    - locale: de_DE.UTF-8
    - data-checksums
  post_init: /opt/orders/make-roles

postgresql:
  listen: 192.0.2.11:5433
  connect_address: db1.example.com:5433
  data_dir: /srv/postgres/orders
  bin_dir: /usr/pgsql-15/bin
  authentication:
    superuser:
      username: dba
      password: "dba example/3"
    replication:
      username: standby
      password: 40404040
      sslmode: verify-full
  parameters:
    ssl: on
    ssl_cert_file: /etc/patroni/tls/db1.crt
  pg_hba:
    - hostssl replication standby 192.0.2.0/24 scram-sha-256
    - hostssl all all 192.0.2.0/24 scram-sha-256
  create_replica_methods: [pgbackrest, basebackup]
  pgbackrest:
    command: pgbackrest --stanza=orders --delta restore
    keep_data: true
  basebackup:
    max-rate: 100M
  callbacks:
    on_role_change: /opt/orders/move-address

watchdog:
  mode: required
  device: /dev/watchdog-example
  safety_margin: 5

tags:
  nofailover: false
