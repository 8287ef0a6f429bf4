"""What several systems have in common, such as the PostgreSQL under Patroni and repmgr."""
