"""What the nodes know of each other's options, and nodes that join or leave later."""

import os
from collections.abc import Iterable, Mapping

from ringleader.errors import Refused, UsageError, attempt, wait_until
from ringleader.node import NODE, NODES, SHARED_DIR, SPARE, WAS_READY, Mark, write_lines
from ringleader.options import Option
from ringleader.server import WANTED, stop_server


def spare_option() -> Option[bool]:
    """Returns the option `spare`, for a system that has the action `join`."""
    return Option(False, "as in D:spare=yes: this node runs no server until `join`")


def begin_as(part: str) -> None:
    """Tells the others what this node is when the cluster is made: its kind, "spare", or a word of
    the system's own. A spare waits here until end_spare(), and is then like a member that has lost
    its disk. If any node uses began_as() or is a proxy, `start` has to call this on all."""
    path = SHARED_DIR / f"part-{NODE}"
    if not path.exists():
        if part == "spare":
            SPARE.set()
            WAS_READY.set()
        write_lines(path, [part])

    if not began_as("member"):
        raise UsageError("no member is left to begin the cluster: give the option to one node only")
    wait_until(lambda: not SPARE)


def began_as(*parts: str) -> list[str]:
    """Returns the nodes that have given one of these words to begin_as(). It waits for all."""
    said = {node: wait_until((SHARED_DIR / f"part-{node}").read_text) or "" for node in NODES}
    return [node for node in NODES if said[node].strip() in parts]


def is_spare(node: str) -> bool:
    return bool(Mark(f"spare-{node}"))


def require_spare() -> None:
    if not SPARE:
        raise Refused(f"{NODE} is no spare: that needs the option {NODE}:spare=yes, or `leave`")


def end_spare() -> None:
    """The beginning of the action `join`: lets the server of a spare start."""
    require_spare()
    WANTED.set()
    SPARE.clear()


def become_spare() -> None:
    """The end of the action `leave`: stops the server until end_spare()."""
    if SPARE:
        raise Refused(f"{NODE} is a spare already")
    stop_server()
    SPARE.set()


def require_same(settings: Mapping[str, object]) -> None:
    """For `start`: raises UsageError unless all nodes begin with these settings."""
    if WAS_READY:
        return

    own, first = SHARED_DIR / f"common-{NODE}", SHARED_DIR / "common"
    write_lines(own, (f"{name}={value}" for name, value in settings.items()))
    attempt(os.link, own, first)
    if odd := set(own.read_text().splitlines()) ^ set(first.read_text().splitlines()):
        raise UsageError(f"{min(odd).partition('=')[0]} must be the same on all nodes")


def successor(able: Iterable[str], target: str | None) -> str:
    """For `resign`: returns the target, or else the first of the nodes that can take over."""
    able = list(able)
    if target and target not in able:
        raise Refused(f"{target} is not able to take over")
    if not able:
        raise Refused("no other node is able to take over")
    return target or able[0]
