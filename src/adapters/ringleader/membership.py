"""What the nodes know of each other's options, and nodes that join or leave later."""

import os
from collections.abc import Iterable, Mapping

from ringleader.errors import Refused, UsageError, attempt, wait_until
from ringleader.node import NODE, NODES, SHARED_DIR, SPARE, WAS_READY, Marker, write_lines
from ringleader.options import Option
from ringleader.server import START_REQUESTED, stop_server


def spare_option() -> Option[bool]:
    """Returns the option `spare`, for a system that has the action `join`."""
    return Option(False, "as in D:spare=yes: this node runs no server until `join`")


def register_as(role: str) -> None:
    """Tells the others what this node is when the cluster is made: its kind, "spare", or a word of
    the system's own. A spare waits here until activate_spare(), and is then like a member that has lost
    its disk. If any node uses registered_as() or is a proxy, `start` has to call this on all."""
    path = SHARED_DIR / f"part-{NODE}"
    if not path.exists():
        if role == "spare":
            SPARE.set()
            WAS_READY.set()
        write_lines(path, [role])

    if not registered_as("member"):
        raise UsageError("no member is left to begin the cluster: give the option to one node only")
    wait_until(lambda: not SPARE)


def registered_as(*roles: str) -> list[str]:
    """Returns the nodes that have given one of these words to register_as(). It waits for all."""
    registered = {node: wait_until((SHARED_DIR / f"part-{node}").read_text) or "" for node in NODES}
    return [node for node in NODES if registered[node].strip() in roles]


def is_spare(node: str) -> bool:
    return bool(Marker(f"spare-{node}"))


def require_spare() -> None:
    if not SPARE:
        raise Refused(f"{NODE} is no spare: that needs the option {NODE}:spare=yes, or `leave`")


def activate_spare() -> None:
    """The beginning of the action `join`: lets the server of a spare start."""
    require_spare()
    START_REQUESTED.set()
    SPARE.clear()


def become_spare() -> None:
    """The end of the action `leave`: stops the server until activate_spare()."""
    if SPARE:
        raise Refused(f"{NODE} is a spare already")
    stop_server()
    SPARE.set()


def require_same_settings(settings: Mapping[str, object]) -> None:
    """For `start`: raises UsageError unless all nodes begin with these settings."""
    if WAS_READY:
        return

    local, first = SHARED_DIR / f"common-{NODE}", SHARED_DIR / "common"
    write_lines(local, (f"{name}={value}" for name, value in settings.items()))
    attempt(os.link, local, first)
    if mismatched := set(local.read_text().splitlines()) ^ set(first.read_text().splitlines()):
        raise UsageError(f"{min(mismatched).partition('=')[0]} must be the same on all nodes")


def choose_successor(eligible: Iterable[str], target: str | None) -> str:
    """For `resign`: returns the target, or else the first of the nodes that can take over."""
    eligible = list(eligible)
    if target and target not in eligible:
        raise Refused(f"{target} is not able to take over")
    if not eligible:
        raise Refused("no other node is able to take over")
    return target or eligible[0]
