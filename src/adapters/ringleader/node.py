"""The current node, as described by ringleader's environment variables.

The verbs `describe`, `version`, `help` and `new` run outside any node, with empty values.
"""

import os
import re
import socket
import sys
from collections.abc import Iterable
from pathlib import Path

from ringleader.errors import Refused, attempt

NODE = os.getenv("NODE", "")  # also the host name
IP = os.getenv("IP", "")  # its address at this start
NUMBER = int(os.getenv("NUMBER", "0"))  # from 1
KIND = os.getenv("KIND", "member")  # or witness, monitor, arbiter or proxy
NODES = os.getenv("NODES", "").split()  # all host names
PEERS = os.getenv("PEERS", "").split()  # all but this one
# The command-line letters of the nodes, followed by the unused letters.
LETTERS = "ABCDEFGHIJ"[min(ord(os.getenv("FIRST_NODE", "A")) - ord("A"), 9) :]
MEMBERS = os.getenv("MEMBERS", "").split() or NODES  # the nodes of the kind `member`

NODE_DIR = Path(os.getenv("NODE_DIR", "/nonexistent"))  # the node's disk; survives `kill`
SHARED_DIR = Path(os.getenv("SHARED_DIR", "/nonexistent"))  # shared by all nodes; survives `wipe`
RUN_DIR = Path("/run")  # cleared when the node goes down

USE_SHORT_TIMEOUTS = os.getenv("TIMEOUTS") == "short"  # --timeouts short
HAS_CLIENTS = os.getenv("HAS_CLIENTS") != "no"  # if not, the database belongs to the user
# The run may use `readdress`. Without --config, configure the nodes as usual for containers.
HAS_MOVABLE_ADDRESSES = os.getenv("MOVABLE_ADDRESSES") == "yes"
IS_SINGLE_NODE = len(NODES) == 1  # only possible as a store
IS_EXTERNAL_CLIENT = NODE == "external"  # this host runs a client, but no server
MEMBERS_LOCAL_FIRST = sorted(MEMBERS, key=lambda member: member != NODE)  # this node first
CLIENT_HOSTS = [NODE] if NODE in MEMBERS else MEMBERS  # the local server, if there is one


class Marker:
    """A boolean shared between processes, stored as the existence of a file."""

    def __init__(self, name: str, directory: Path = SHARED_DIR) -> None:
        self.path = directory / name

    def __bool__(self) -> bool:
        return os.access(self.path, os.F_OK)

    def set(self) -> None:
        """Creates the file."""
        if not self:
            self.path.touch()

    def clear(self) -> None:
        """Removes the file, if it exists."""
        attempt(self.path.unlink)


WAS_READY = Marker(f"ready-{NODE}")  # the node has reported a role, in any incarnation
SPARE = Marker(f"spare-{NODE}")  # the node is outside the cluster and runs no server


def address_of(node: str) -> str:
    """Returns the current address, even while `unresolve` hides the name from the servers."""
    try:
        return socket.gethostbyname(node)
    except socket.gaierror:
        hosts = Path("/etc/hosts").read_text()
        if hidden := re.search(rf"^#([\d.]+) +{re.escape(node)}$", hosts, re.MULTILINE):
            return hidden[1]
        raise


def node_at(host: str) -> str | None:
    """Returns the node that has this name or IP address, or had it before `readdress`. Servers may
    report a name in lower case."""
    if named := [node for node in NODES if node.lower() == host.lower()]:
        return named[0]

    first = _first_generation(host)
    return next((node for node in NODES if _first_generation(address_of(node)) == first), None)


def _first_generation(address: str) -> str:
    return re.sub(r"^10\.77\.\d+\.", "10.77.0.", address)


def log(text: str) -> None:
    """Adds a line to the node's log."""
    attempt(sys.stderr.write, f"{text}\n")


def log_path(name: str) -> str:
    """Returns the file for the log of one more process of this node, or "" if logs are not saved.
    It is saved and searched like the node's own log."""
    directory = os.getenv("RINGLEADER_LOGS")
    return f"{directory}/{NODE}.{name}.log" if directory else ""


def write_lines(path: Path, lines: Iterable[object]) -> None:
    """Replaces a file atomically, so a full disk leaves the old content. The new content survives a
    power loss."""
    staging = path.with_name(f"{path.name}.new")
    with staging.open("w", encoding="utf-8", errors="surrogateescape") as file:
        file.writelines(f"{line}\n" for line in lines)
        file.flush()
        if not path.is_relative_to(RUN_DIR) and not path.exists():  # replacing a file syncs it
            attempt(os.fsync, file.fileno())  # a failing disk is for the server to find
    staging.replace(path)


def fence(action: str, node: str, delay_s: float = 0) -> str:
    """Switches a node's power, and returns the resulting state, "on" or "off". Requires
    `has_fencing`. `action` is "off", "on", "reboot" or "status". The device acts after `delay_s`,
    even if the calling node is down by then."""
    if "FENCE_SOCKET" not in os.environ:
        raise Refused("this system has no fencing")

    with socket.socket(socket.AF_UNIX) as device:
        device.connect("\0" + os.environ["FENCE_SOCKET"])
        device.sendall(f"{action} {node} {round(1000 * delay_s)}\n".encode())
        reply = device.makefile().readline().strip()

    if reply not in ("on", "off"):
        raise Refused(reply)
    return reply
