"""Coordination between nodes: at startup, when spares join or leave, and in health checks."""

import os
from collections.abc import Callable, Iterable, Mapping, Sequence

from ringleader.assignment import Assignment, FileKind
from ringleader.config import ConfigFile, Reason
from ringleader.errors import Failed, Refused, UsageError, attempt, wait_until
from ringleader.node import NODE, NODES, SHARED_DIR, SPARE, WAS_READY, Marker, write_lines
from ringleader.options import Option
from ringleader.peers import relocate
from ringleader.server import START_REQUESTED, stop_server


def spare_option() -> Option[bool]:
    """Returns the `spare` option, for a system with a `join` action."""
    return Option(False, "as in D:spare=yes: this node runs no server until `join`")


def register_as(role: str) -> None:
    """Publishes this node's initial role: its kind, "spare", or a custom word. A spare blocks until
    activate_spare(), and then starts like a member with an empty disk. If any node calls
    registered_as() or is a proxy, start() must call this on every node."""
    path = SHARED_DIR / f"part-{NODE}"
    if not path.exists():
        if role == "spare":
            SPARE.set()
            WAS_READY.set()
        write_lines(path, [role])

    if not registered_as("member"):
        raise UsageError("no member is left to start the cluster: give the option to one node only")
    wait_until(lambda: not SPARE)


def registered_as(*roles: str) -> list[str]:
    """Waits until all nodes have registered, and returns those with one of `roles`."""

    def role_of(node: str) -> str:
        return (wait_until((SHARED_DIR / f"part-{node}").read_text, every_s=0.01) or "").strip()

    return [node for node in NODES if role_of(node) in roles]


def is_spare(node: str) -> bool:
    return bool(Marker(f"spare-{node}"))


def require_spare() -> None:
    if not SPARE:
        raise Refused(f"{NODE} is not a spare: that needs the option {NODE}:spare=yes, or `leave`")


def activate_spare() -> None:
    """Lets a spare's server start. Call it at the start of a `join` action."""
    require_spare()
    START_REQUESTED.set()
    SPARE.clear()


def become_spare() -> None:
    """Stops the server until activate_spare(). Call it at the end of a `leave` action."""
    if SPARE:
        raise Refused(f"{NODE} is a spare already")
    stop_server()
    SPARE.set()


def require_same_settings(settings: Mapping[str, object]) -> None:
    """Raises UsageError unless all nodes first start with the same `settings`."""
    if WAS_READY:
        return

    local, first = SHARED_DIR / f"common-{NODE}", SHARED_DIR / "common"
    write_lines(local, (f"{name}={value}" for name, value in settings.items()))
    attempt(os.link, local, first)
    if mismatched := set(local.read_text().splitlines()) ^ set(first.read_text().splitlines()):
        raise UsageError(f"{min(mismatched).partition('=')[0]} must be the same on all nodes")


def relocate_seeds(
    config: Assignment,
    kind: FileKind,
    setting: str,
    read: Callable[[Sequence[ConfigFile]], Sequence[str] | None],
) -> list[str]:
    """Returns the nodes that stand for this node's seeds. `read` returns the addresses in a node's
    files, or None for all nodes. A list that cannot be mapped is marked, and becomes all nodes."""
    seeds = {}
    for files in config.layers(kind):
        if (addresses := read(files)) is not None:
            hosts = [address.rpartition("@")[2] for address in addresses]
            seeds[files] = relocate(hosts, config.described_names(kind))
            if seeds[files] is None:
                files[-1].mark_replaced(setting, Reason.BEHAVIOUR)

    own = seeds.get(tuple(config.files(kind)))
    return list(NODES) if own is None else own


def choose_successor(eligible: Iterable[str], target: str | None) -> str:
    """Returns `target`, or else the first eligible node. Raises Refused if there is no match."""
    eligible = list(eligible)
    if target and target not in eligible:
        raise Refused(f"{target} is not able to take over")
    if not eligible:
        raise Refused("no other node is able to take over")
    return target or eligible[0]


def await_position(position: Callable[[], int], required: int, unit: str) -> None:
    """Gives a replica a moment to reach the leader's position, and raises Failed if it does not."""
    if not wait_until(lambda: position() >= required, timeout_s=2, every_s=0.02):
        raise Failed(f"it has applied {unit} {position()} of {required}")
