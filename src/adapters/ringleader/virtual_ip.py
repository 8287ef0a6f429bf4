"""The virtual IP address that keepalived and Pacemaker move, and the service behind it."""

import subprocess
import sys
from pathlib import Path

from ringleader import virtual_ip_service
from ringleader.errors import UsageError, wait_until
from ringleader.network import is_listening
from ringleader.virtual_ip_service import ADDRESS, PORT

INTERFACE = "eth0"
PREFIX_BITS = 24
MAX_ADDRESSES = 100

SERVICE = [sys.executable, "-I", virtual_ip_service.__file__]
_SOCKET = f":{PORT:04X}"
SERVICE_CHECK = f"/bin/grep -q {_SOCKET} /proc/net/udp"  # service_runs() as a command


def virtual_address(index: int) -> str:
    """Returns the replacement for the user's virtual address at `index`. Index 0 is ADDRESS."""
    if index >= MAX_ADDRESSES:
        raise UsageError(f"there is room for only {MAX_ADDRESSES} virtual addresses")
    network, _, host = ADDRESS.rpartition(".")
    return f"{network}.{int(host) - index}"


def has_address() -> bool:
    return f" {ADDRESS}\n" in Path("/proc/net/fib_trie").read_text()


def service_runs() -> bool:
    return _SOCKET in Path("/proc/net/udp").read_text()


def start_service() -> None:
    service = subprocess.Popen(SERVICE)
    wait_until(lambda: service.poll() is not None or is_listening("127.0.0.1", PORT), every_s=0.03)
