"""Adapter for a single Memcached server."""

import os
import re
from collections.abc import Iterable, Mapping, Sequence
from functools import cached_property
from typing import Any

from ringleader import Advice, Client, Library, Refused, Role, System
from ringleader.formats.memcached import MEMCACHED_FILE, as_flag, filter_flags
from ringleader.node import MEMBERS
from ringleader.process import run_program
from ringleader.server import Server

pymemcache = Library("pymemcache", errors=("MemcacheError",))

PORT = 11211
KEY = "ringleader:writes"  # space-separated numbers
# Omits the value of an unknown flag.
CONFIG_ERROR = (
    r"""(unrecognized option|Illegal suboption) ['"]([\w-]+)|memcached: (?!unrecognized).+"""
)

# For each numeric field of `stats settings`: its flag, and the unit conversion factor.
NUMBERS = {
    "maxbytes": ("-m|--memory-limit=", 1024 * 1024),
    "maxconns": ("-c|--conn-limit=", 1),
    "idle_timeout": ("(?:-o|--extended=)(?:.*,)?idle_timeout=", 1),
}


class Memcached(System):
    """One Memcached, as the store of a service. It has no disk, so every restart empties it.

        ringleader --store 'memcached --memory-limit=16' --works 'job done' -- ./service

    The command line takes any flag of memcached. --config takes Debian's memcached.conf, or Red
    Hat's /etc/sysconfig/memcached. The flags of several files are joined in their order.
    `programs` needs only memcached.
    """

    title = "Memcached"
    is_thread_safe = True
    install = "sudo apt install memcached python3-pymemcache"
    libraries = (pymemcache,)
    driver = pymemcache
    program_names = ("memcached",)
    config_kinds = (MEMCACHED_FILE,)
    store_nodes = "1"
    has_short_timeouts = False
    ports = {PORT: "memcached"}
    server_pattern = f"memcached --port={PORT}"
    advice = Advice(lost_on_restart="Memcached stores nothing on disk")

    def __init__(self, words: Sequence[str] = ()) -> None:
        super().__init__(words)
        layers = self.config.parse(MEMCACHED_FILE, lambda file: list(filter_flags(file)))
        self.flags = [flag for flags in layers for flag in flags]
        self.flags += [as_flag(name, value) for name, value in self.overrides.items()]

    def version(self) -> str:
        return f"Memcached {run_program('memcached', '--version').split()[1]}"

    def running_version(self) -> str:
        return f"Memcached {self.server.version().decode().split()[0]}"

    def failover_s(self) -> float:
        return 20

    def fixed_addresses(self) -> str:
        return ""  # it has no peers

    def variables(self) -> Mapping[str, str]:
        return {
            "MEMCACHED_SERVERS": f"{{hosts:{PORT}}}",
            "MEMCACHE_SERVERS": f"{{hosts:{PORT}}}",
            "MEMCACHED_HOST": "{host}",
            "MEMCACHED_PORT": str(PORT),
        }

    def start(self) -> int:
        as_root = ["--user=root"] if os.getuid() == 0 else []  # required to run as root
        managed = [f"--port={PORT}", "--listen=0.0.0.0", "--threads=1", *as_root]
        return Server(["memcached", *managed, *self.flags], config_error=CONFIG_ERROR).run()

    @cached_property
    def server(self) -> Any:
        """Returns the driver's client, which connects lazily and reconnects after a failure."""
        return pymemcache.Client(
            (MEMBERS[0], PORT),
            connect_timeout=self.client_timeout_s,
            timeout=self.client_timeout_s,
            default_noreply=False,
        )

    def role(self) -> Role:
        self.server.version()
        return Role("leader")

    def read_settings(self) -> Mapping[str, object]:
        reported = {
            name.decode(): value.decode() if isinstance(value, bytes) else value
            for name, value in self.server.stats("settings").items()
        }
        return {
            name: reported[name] for name in ("maxbytes", "maxconns", "evictions", "idle_timeout")
        }

    def configured_settings(self) -> Mapping[str, object]:
        numbers = {
            name: int(number[1]) * factor
            for name, (pattern, factor) in NUMBERS.items()
            for flag in self.flags
            if (number := re.match(rf"(?:{pattern})(\d+)", flag))
        }
        return {**numbers, **self.overrides}

    def client(self) -> Client:
        return MemcachedClient(self.server)


class MemcachedClient(Client):
    def __init__(self, server: Any) -> None:
        self._server = server

    def write(self, number: int) -> str:
        if not (self._server.append(KEY, f" {number}") or self._server.add(KEY, str(number))):
            raise Refused("it was not stored")
        return MEMBERS[0]

    def read(self) -> Iterable[int]:
        return map(int, self._server.get(KEY, b"").split())
