"""Finds the addresses that the test would repair by replacing them.

Replacing an address is a relocation only if the user's nodes can reach each other at it. They
cannot if it is loopback only, or if two nodes announce the same one, unless they share a machine.
"""

import re
from collections.abc import Iterable, Iterator, Sequence
from itertools import combinations

from ringleader.config import ConfigFile, has_host_name
from ringleader.node import IP, NODE

_LOOPBACK = re.compile(
    r"(?<![\w.:])(?:localhost(?:\.localdomain)?|(127(?:\.\d+){3})|::1)(?![\w.-])(?:]?[: ](\d+))?",
    re.IGNORECASE,
)
_PORT = re.compile(r"(?:^|[\s,/=])(?:[\w.*-]*|\[[^][]*]):(\d+)(?![\w:])")
_REMOTE_IP = re.compile(r"(?<![\w.])(?!127\.|0\.)\d+(\.\d+){3}")
# Excludes the addresses for clients, which may all be that of a load balancer.
_ANNOUNCED_NAME = re.compile(
    r"(announce-ip|(connect|node|local)_address|cluster_addr|cluster[._]advertise|report_host"
    r"|conninfo\.host|unicast_src_ip)$"
)

# A node's address settings by name, each with the file that has the effective value.
_Settings = dict[str, tuple[ConfigFile, str]]


def own_host(configured: object) -> str:
    """Returns what this node announces in place of the user's address: a name stays a name."""
    return NODE if has_host_name(configured) else IP


def find_fixed(files: Iterable[ConfigFile]) -> str:
    """Implements System.fixed_addresses() for an adapter whose nodes know each other by name.
    These names would follow a node that the addresses in the user's files cannot."""
    names = (name for file in files for name in file.fixed)
    return next((f"`{name:.50}` has an IP address, not a host name" for name in names), "")


def _is_loopback_only(value: str) -> bool:
    """Ignores ports, and the address for clients that ZooKeeper has after a semicolon."""
    words = re.findall(r"[^\s,]+", value.partition(";")[0])
    hosts = [word for word in words if not word.isdecimal()]
    return bool(hosts) and all(map(_LOOPBACK.search, hosts))


def _loopback_endpoints(value: str) -> set[tuple[str, str]]:
    return {(host or "127.0.0.1", port) for host, port in _LOOPBACK.findall(value)}


def _settings_in(file: ConfigFile) -> _Settings:
    """The place of an include is not known here, so a reachable address wins."""
    settings = {name: (file, value) for name, value in file.addresses.items()}
    for part in (part for parts in file.parts.values() for part in parts):
        for name, item in _settings_in(part).items():
            if name not in settings or _is_loopback_only(settings[name][1]):
                settings[name] = item
    return settings


def _differ_on_one_machine(a: _Settings, b: _Settings) -> bool:
    """Returns true if two nodes differ in a port, or as 127.0.0.1 and 127.0.0.2 do."""

    def ports(name: str, value: str) -> set[str]:
        return {value} if name.lower().endswith("port") else {*_PORT.findall(value)}

    def hosts(_name: str, value: str) -> set[str]:
        return {host for host, _ in _loopback_endpoints(value)}

    pairs = (
        (read(name, a[name][1]), read(name, b[name][1]))
        for name in a.keys() & b
        for read in (ports, hosts)
    )
    return any(first and second and first != second for first, second in pairs)


def _lists_local_peers(settings: _Settings) -> bool:
    """Returns true if a list, or numbered settings, have several nodes on loopback."""
    lists: dict[str, set[tuple[str, str]]] = {}
    for name, (_, value) in settings.items():
        lists.setdefault(name.rstrip("0123456789"), set()).update(_loopback_endpoints(value))
    return any(len({item for item in found if item[1]}) > 1 for found in lists.values())


def find_repaired(
    kinds: Sequence[Sequence[Sequence[ConfigFile]]],
) -> Iterator[tuple[ConfigFile, str]]:
    """Yields the file and name of each setting whose replacement is no relocation. `kinds` has the
    layers of each node, for each kind of file. The adapter must have parsed them."""
    by_kind = [
        [
            {name: item for file in layers for name, item in _settings_in(file).items()}
            for layers in nodes
        ]
        for nodes in kinds
    ]
    pairs = [pair for nodes in by_kind for pair in combinations(nodes, 2)]
    for a, b in pairs:
        for name in filter(_ANNOUNCED_NAME.search, a.keys() & b):
            (file, value), (other, other_value) = a[name], b[name]
            is_same = value == other_value and not re.search(r"^$|[$%{]", value)
            if is_same and file.path != other.path and not _differ_on_one_machine(a, b):
                yield from ((file, name), (other, name))

    nodes = [settings for nodes in by_kind for settings in nodes]
    values = [(file, name, value) for item in nodes for name, (file, value) in item.items()]
    is_one_machine = not any(_REMOTE_IP.search(value) for _, _, value in values) and (
        any(_differ_on_one_machine(a, b) for a, b in pairs) or any(map(_lists_local_peers, nodes))
    )
    if not is_one_machine:
        yield from ((file, name) for file, name, value in values if _is_loopback_only(value))
