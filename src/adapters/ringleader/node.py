"""The node on which this process runs, as ringleader describes it in the environment.

The verbs `describe`, `version`, `help` and `new` run on no node, and find these values empty.
"""

import os
import socket
import sys
from collections.abc import Iterable
from pathlib import Path

from ringleader.errors import Refused, attempt

NODE = os.getenv("NODE", "")  # its name, which is also its host name
IP = os.getenv("IP", "")
NUMBER = int(os.getenv("NUMBER", "0"))  # from 1
KIND = os.getenv("KIND", "member")
NODES = os.getenv("NODES", "").split()
PEERS = os.getenv("PEERS", "").split()
# The letters by which the command line names these nodes, and any that could follow them.
LETTERS = "ABCDEFGHIJ"[min(ord(os.getenv("FIRST_NODE", "A")) - ord("A"), 9) :]
MEMBERS = os.getenv("MEMBERS", "").split() or NODES  # the nodes of the kind `member`

NODE_DIR = Path(os.getenv("NODE_DIR", "/nonexistent"))  # its disk, which outlasts a `kill`
SHARED_DIR = Path(os.getenv("SHARED_DIR", "/nonexistent"))  # all see it; it outlasts a `wipe`
RUN_DIR = Path("/run")  # lasts only while the node is up

USE_SHORT_TIMEOUTS = os.getenv("TIMEOUTS") == "short"
IS_SINGLE_NODE = len(NODES) == 1  # a store of one node
IS_EXTERNAL_CLIENT = NODE == "outside"  # the client on a machine that is no node
MEMBERS_LOCAL_FIRST = sorted(
    MEMBERS, key=lambda member: member != NODE
)  # the members, this one first
CLIENT_HOSTS = [NODE] if NODE in MEMBERS else MEMBERS  # for a client that uses the server beside it


class Marker:
    """A fact that one verb leaves for others, as a file. It is true once it has been set."""

    def __init__(self, name: str, folder: Path = SHARED_DIR) -> None:
        self.path = folder / name

    def __bool__(self) -> bool:
        return os.access(self.path, os.F_OK)

    def set(self) -> None:
        if not self:
            self.path.touch()

    def clear(self) -> None:
        attempt(self.path.unlink)


WAS_READY = Marker(f"ready-{NODE}")  # this node has reported a role, in this life or an earlier one
SPARE = Marker(f"spare-{NODE}")  # this node is not part of the cluster now, and runs no server


def address_of(node: str) -> str:
    return socket.gethostbyname(node)


def node_at(address: str) -> str | None:
    """Returns the node that has this IP address."""
    return next((node for node in NODES if address_of(node) == address), None)


def log(text: str) -> None:
    """Adds a line to the node's log."""
    attempt(sys.stderr.write, f"{text}\n")


def write_lines(path: Path, lines: Iterable[object]) -> None:
    """Replaces a file as a whole, so that a full disk or a power loss leaves the old one."""
    staging = path.with_name(f"{path.name}.new")
    staging.write_text("".join(f"{line}\n" for line in lines), "utf-8", "surrogateescape")
    staging.replace(path)


def fence(action: str, node: str, delay_s: float = 0) -> str:
    """Switches a node's power, if the system has `has_fencing`. The action is "off", "on", "reboot"
    or "status". Returns "on" or "off" once that is done. With `delay_s` the device takes so long to
    act, and does so even if this node has gone down meanwhile."""
    if "FENCE_SOCKET" not in os.environ:
        raise Refused("this system has no fencing")

    with socket.socket(socket.AF_UNIX) as device:
        device.connect("\0" + os.environ["FENCE_SOCKET"])
        device.sendall(f"{action} {node} {round(1000 * delay_s)}\n".encode())
        reply = device.makefile().readline().strip()

    if reply not in ("on", "off"):
        raise Refused(reply)
    return reply
