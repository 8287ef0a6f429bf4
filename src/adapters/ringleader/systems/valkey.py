"""Adapter for Valkey with Sentinel."""

from ringleader import action
from ringleader.systems.redis import Redis


class Valkey(Redis):
    """Valkey is set up, monitored and used like Redis: see `ringleader help redis`."""

    title = "Valkey with Sentinel"
    product = "Valkey"
    install = (
        "micromamba create -y -p ~/.local/share/ringleader/valkey -c conda-forge "
        "valkey-server redis-py"
    )
    program_names = ("valkey-server", "redis-server")
    is_thread_safe = True

    @action
    def coordinated_failover(self) -> str:
        """SENTINEL FAILOVER COORDINATED (Valkey 9), with which the master stops accepting writes
        until its successor has them all."""
        return self.fail_over("COORDINATED")
