"""Code shared by several adapters, such as PostgreSQL support for Patroni and repmgr."""
