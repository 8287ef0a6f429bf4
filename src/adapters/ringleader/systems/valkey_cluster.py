"""Adapter for Valkey Cluster."""

from ringleader.systems.redis_cluster import RedisCluster
from ringleader.systems.valkey import Valkey


class ValkeyCluster(RedisCluster):
    """Valkey Cluster is used like Redis Cluster: see `ringleader help redis-cluster`."""

    title = "Valkey Cluster"
    product = Valkey.product
    install = Valkey.install
    program_names = Valkey.program_names
    is_thread_safe = True
