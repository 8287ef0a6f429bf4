"""What the systems share that move an IP address between their nodes."""

import socket
import subprocess
import sys
from collections.abc import Mapping
from pathlib import Path

from ringleader import Client, System, UsageError
from ringleader.errors import wait_until
from ringleader.network import listens
from ringleader.shared import address_service
from ringleader.shared.address_service import ADDRESS, PORT

INTERFACE = "eth0"
PREFIX_BITS = 24
MOST_ADDRESSES = 100

SERVICE = [sys.executable, "-I", address_service.__file__]
_SOCKET = f":{PORT:04X}"
SERVICE_CHECK = f"/bin/grep -q {_SOCKET} /proc/net/udp"  # service_runs() as a command

APP_BLOCKED = (
    "A connection does not move with the address. Set timeouts for connecting and for each "
    "answer, and connect again after each failure."
)
APP_OLD_PRIMARY = "Connect to the address in VIP, not to a node."


def virtual_address(index: int) -> str:
    """Returns the address that replaces one of the user's. That of index 0 is ADDRESS."""
    if index >= MOST_ADDRESSES:
        raise UsageError(f"there is room for only {MOST_ADDRESSES} virtual addresses")
    network, _, host = ADDRESS.rpartition(".")
    return f"{network}.{int(host) - index}"


def has_address() -> bool:
    return f" {ADDRESS}\n" in Path("/proc/net/fib_trie").read_text()


def service_runs() -> bool:
    return _SOCKET in Path("/proc/net/udp").read_text()


def start_service() -> None:
    service = subprocess.Popen(SERVICE)
    wait_until(lambda: service.poll() is not None or listens("127.0.0.1", PORT), every_s=0.03)


class AddressClient(Client):
    def __init__(self, timeout_s: float) -> None:
        self._timeout_s = timeout_s

    def write(self, number: int) -> str:
        with socket.socket(type=socket.SOCK_DGRAM) as link:  # a new port: late answers miss it
            link.settimeout(self._timeout_s)
            link.sendto(b"%d" % number, (ADDRESS, PORT))
            return link.recv(64).decode()


class MovingAddress(System):
    """The node that holds ADDRESS leads. start() has to call start_service()."""

    ports: Mapping[int, str] = {PORT: "service"}
    server_pattern = "address_service.py"
    overlap_s = 2
    driver = "UDP requests"
    stores_data = False

    def variables(self) -> Mapping[str, str]:
        return {"VIP": ADDRESS, "VIP_URL": f"http://{ADDRESS}:{PORT}/"}

    def restart_server(self) -> None:
        if not service_runs():
            start_service()

    def client(self) -> Client:
        return AddressClient(self.client_timeout_s)
