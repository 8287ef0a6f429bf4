#!/usr/bin/env python3
import subprocess

from ringleader import action, main
from ringleader.systems.redis import Redis


class MyRedis(Redis):
    title = "My Redis"
    settings = {"min-replicas-to-write": 1}

    @action
    def save(self) -> str:
        """Writes a snapshot."""
        return subprocess.check_output(["redis-cli", "save"], text=True)


main(MyRedis)
