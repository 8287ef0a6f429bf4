"""HAProxy, which runs on the nodes of the kind `proxy`."""

import shutil
from collections.abc import Sequence
from dataclasses import dataclass
from pathlib import Path

from ringleader.errors import UsageError
from ringleader.membership import began_as, begin_as
from ringleader.node import MEMBERS, NODE, OUTSIDE, RUN_DIR, SHORT, write_lines
from ringleader.process import Server


def http_check(path: str) -> list[str]:
    return [f"option httpchk HEAD {path}", "http-check expect status 200"]


@dataclass(frozen=True)
class Proxy:
    """Sends clients to the first member that passes a health check."""

    port: int
    check: Sequence[str] = ()  # lines of haproxy.cfg; without any, connecting is enough
    check_port: int | None = None  # if that is not the port
    mode: str = "tcp"

    def run(self) -> int:
        if not shutil.which("haproxy"):
            raise UsageError("HAProxy is not installed: sudo apt install haproxy")
        begin_as("proxy")

        path = RUN_DIR / "haproxy.cfg"
        check = f"check port {self.check_port or self.port} inter {500 if SHORT else 2000}"
        lines = [
            "global",
            "maxconn 200",
            "nbthread 1",
            "listen members",
            f"bind :{self.port}",
            f"mode {self.mode}",
            "balance first",
            "timeout connect 2s",
            "timeout check 2s",
            "timeout client 30m",
            "timeout server 30m",
            *self.check,
            f"default-server {check} fall 3 rise 2 on-marked-down shutdown-sessions",
            *(f"server {node} {node}:{self.port}" for node in MEMBERS),
        ]
        write_lines(path, lines)
        return Server(["haproxy", "-db", "-f", path], restart="always").run()

    def listens(self) -> bool:
        """It looks for the socket, because a connection would reach a member."""
        return f":{self.port:04X} 00000000:0000 0A" in Path("/proc/net/tcp").read_text()


def proxies() -> list[str]:
    """Returns the proxies through which this client goes. One beside a member uses none."""
    if NODE in MEMBERS:
        return []
    return [node for node in began_as("proxy") if OUTSIDE or node == NODE]
