"""Base class and client for systems that move a virtual IP address between nodes."""

import socket
from collections.abc import Mapping

from ringleader import Client, System
from ringleader.virtual_ip import service_runs, start_service
from ringleader.virtual_ip_service import ADDRESS, PORT

APP_BLOCKED = (
    "A connection does not move with the address. Set timeouts for connecting and for each "
    "response, and connect again after each failure."
)
APP_OLD_PRIMARY = "Connect to the address in VIP, not to a node."


class VirtualIpClient(Client):
    def __init__(self, timeout_s: float) -> None:
        self._timeout_s = timeout_s

    def write(self, number: int) -> str:
        with socket.socket(type=socket.SOCK_DGRAM) as link:  # a new port discards late replies
            link.settimeout(self._timeout_s)
            link.sendto(b"%d" % number, (ADDRESS, PORT))
            return link.recv(64).decode()


class VirtualIpSystem(System):
    """A system whose leader is the node with ADDRESS. start() must call start_service()."""

    ports: Mapping[int, str] = {PORT: "service"}
    server_pattern = "virtual_ip_service.py"
    overlap_s = 2
    driver = "UDP requests"
    stores_data = False

    def variables(self) -> Mapping[str, str]:
        return {"VIP": ADDRESS, "VIP_URL": f"http://{ADDRESS}:{PORT}/"}

    def restart_server(self) -> None:
        if not service_runs():
            start_service()

    def client(self) -> Client:
        return VirtualIpClient(self.client_timeout_s)
