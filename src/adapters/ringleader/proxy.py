"""Runs HAProxy on `proxy` nodes, with a generated or user-supplied configuration."""

import csv
import re
import shutil
import socket
import subprocess
from collections.abc import Callable, Collection, Sequence
from dataclasses import dataclass
from functools import cache
from pathlib import Path

from ringleader import dns, haproxy
from ringleader.config import ConfigFile
from ringleader.errors import UsageError, attempt, wait_until
from ringleader.haproxy import HaproxyConfig, Line
from ringleader.membership import register_as, registered_as
from ringleader.node import (
    HAS_MOVABLE_ADDRESSES,
    IS_EXTERNAL_CLIENT,
    LETTERS,
    MEMBERS,
    NODE,
    NODES,
    RUN_DIR,
    SHARED_DIR,
    USE_SHORT_TIMEOUTS,
    WAS_READY,
    Marker,
    address_of,
    log,
    node_at,
    write_lines,
)
from ringleader.process import Process, run_program
from ringleader.server import Server

_FILE = RUN_DIR / haproxy.NAME
_SOCKET = RUN_DIR / "haproxy.sock"
# The user's `maxconn` may exceed our limit on open files.
_GLOBAL = ("global", "no strict-limits", "nbthread 1", f"stats socket {_SOCKET}")
_CHECK_MARGIN_S = 15

_log_once = cache(log)


def http_check(path: str) -> list[str]:
    return [f"option httpchk HEAD {path}", "http-check expect status 200"]


def _require_haproxy() -> None:
    if not shutil.which("haproxy"):
        raise UsageError("HAProxy is not installed: sudo apt install haproxy")


def _server(*options: str, on_start: Callable[[Process], object] | None = None) -> Server:
    dns.serve_in_background(haproxy.NAMESERVER)
    command = ["haproxy", "-db", "-f", str(_FILE), *options]
    return Server(
        command, restart="always", config_error=r"\[ALERT\][^:]*: (.+)", on_start=on_start
    )


def _is_listening(port: int) -> bool:
    """Checks for a listening socket without connecting, which would reach a member."""
    return f":{port:04X} 00000000:0000 0A" in Path("/proc/net/tcp").read_text()


def _role(port: int) -> str | None:
    """Returns `stale` while HAProxy looks for a node at an address that the node has left."""
    if not _is_listening(port):
        return None

    servers = attempt(_statistics) if HAS_MOVABLE_ADDRESSES else None
    addresses = {item["addr"].rpartition(":")[0] for item in servers or ()}
    left = {
        node: item for item in addresses if (node := node_at(item)) and address_of(node) != item
    }
    for node, address in left.items():
        _log_once(f"HAProxy still has {address} for {node}. Only `resolvers` can update it.")
    return "stale" if left else "proxy"


@dataclass(frozen=True)
class Proxy:
    """Sends clients to the first member that passes a health check."""

    port: int
    check: Sequence[str] = ()  # haproxy.cfg lines; the default is a TCP connect check
    check_port: int | None = None  # defaults to `port`
    mode: str = "tcp"
    # A regular expression that identifies this system's backends in a user's file by their health
    # check, regardless of port.
    check_pattern: str = ""
    sentinel_port: int | None = None

    def run(self) -> int:
        _require_haproxy()
        register_as("proxy")

        check = (
            f"check port {self.check_port or self.port} inter {500 if USE_SHORT_TIMEOUTS else 2000}"
        )
        lines = [
            *_GLOBAL,
            "maxconn 200",
            "resolvers nodes",
            haproxy.NAMESERVER_LINE,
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
            *map(self._server_line, MEMBERS),
        ]
        write_lines(_FILE, lines)
        return _server().run()

    def _server_line(self, node: str) -> str:
        if HAS_MOVABLE_ADDRESSES:
            return f"server {node} {node}:{self.port} resolvers nodes init-addr libc,none"
        return f"server {node} {address_of(node)}:{self.port}"

    def role(self) -> str | None:
        return _role(self.port)

    def is_ready(self) -> bool:
        return _is_listening(self.port)


class UserProxy:
    """Runs the user's haproxy.cfg files instead of the system's Proxy.

    `names_of` returns a node's names and hosts in the user's other files. The constructor raises
    UsageError."""

    def __init__(
        self,
        files: Sequence[ConfigFile],
        proxy: Proxy,
        ports: Collection[int],
        names_of: Callable[[str], Collection[str]],
    ) -> None:
        others = [*ports, proxy.check_port or 0]
        target = haproxy.Target(
            proxy.port, proxy.check_port, proxy.check_pattern, proxy.sentinel_port, others
        )
        self.configs = [HaproxyConfig(file, target) for file in files]
        self.port = self.configs[0].port
        self._names_of = names_of

        scopes = [node for file in files for node in file.nodes or [-1]]
        if len(scopes) > len(set(scopes)):
            raise UsageError(
                f"a proxy runs one {haproxy.NAME}. Join the parts of one with cat, or give each "
                "proxy its own, as in --config D:FILE --config E:FILE"
            )
        for config in self.configs:
            if config.port != self.port:
                problem = f"it takes writes on port {config.port}, and another on {self.port}"
                raise config.file.error(problem)

    @property
    def _config(self) -> HaproxyConfig:
        """Returns this node's configuration."""
        local = (item for item in self.configs if NODES.index(NODE) in item.file.nodes)
        return next(local, None) or next(item for item in self.configs if not item.file.nodes)

    def preview(self) -> list[list[Line]]:
        """Renders each file for a placeholder cluster, and records the changes."""
        members = {f"127.0.1.{number}": () for number in range(len(LETTERS))}
        return [config.render(members, (), {}) for config in self.configs]

    def fixed_addresses(self) -> str:
        """See System.fixed_addresses()."""
        return next(filter(None, (item.fixed_addresses() for item in self.configs)), "")

    def validate(self) -> None:
        """Raises UsageError if HAProxy rejects a file. Works outside a node."""
        _require_haproxy()
        for config, lines in zip(self.configs, self.preview(), strict=True):
            done = subprocess.run(
                ["haproxy", "-c", "-f", "/dev/stdin"],
                input="".join(f"{line}\n" for line in _render_text(lines)),
                capture_output=True,
                text=True,
                errors="surrogateescape",
            )
            if done.returncode != 0:
                raise _validation_error(config.file, lines, done.stderr)

    def run(self) -> int:
        write_lines(_port_file(NODE), [self.port])
        register_as("proxy")
        members = {address_of(node): {node, *self._names_of(node)} for node in MEMBERS}
        monitors = [address_of(node) for node in registered_as("monitor")]
        host_names = {address_of(node): node for node in NODES}
        write_lines(_FILE, _render_text(self._config.render(members, monitors, host_names)))
        # Without a limit, HAProxy reserves memory for as many files as the machine allows.
        limit = [] if self._config.has_global("maxconn") else ["-n", "2000"]
        return _server(*limit, on_start=self._require_passing_check).run()

    def role(self) -> str | None:
        return _role(self.port)

    def is_ready(self) -> bool:
        """Returns true after the first health checks. Until then HAProxy considers all servers
        healthy, and a client could get stuck on a replica."""
        is_checked = not any(item["check_status"].endswith("INI") for item in _statistics())
        return is_checked and any(item["status"] in ("UP", "no check") for item in self._servers())

    def _servers(self) -> list[dict[str, str]]:
        """Returns the statistics of the servers in the write backends."""
        return [item for item in _statistics() if item["# pxname"] in self._config.entry_backends]

    def _require_passing_check(self, process: Process) -> None:
        """Raises UsageError if the checks fail on all servers of a cluster that has formed."""

        def passes() -> bool:
            return any(re.search(r"OK|^$", item["check_status"]) for item in self._servers())

        def is_over() -> bool:
            return process.poll() is not None or bool(WAS_READY)

        wait_until(lambda: is_over() or all(Marker(f"ready-{node}") for node in MEMBERS))
        timeout_s = 2 * self._config.longest_interval_s() + _CHECK_MARGIN_S
        if wait_until(lambda: is_over() or passes(), timeout_s):
            return

        # `last_chk` is empty while a check is in progress.
        server = max(attempt(self._servers) or [{}], key=lambda item: item.get("last_chk", ""))
        result = filter(None, map(server.get, ("svname", "check_status", "last_chk")))
        problem = f"the cluster is up, but no server passes its check: {' '.join(result)}"
        process.kill()
        process.wait()
        raise self._config.file.error(problem)


def _statistics() -> list[dict[str, str]]:
    """Returns HAProxy's statistics for each enabled server."""
    with socket.socket(socket.AF_UNIX) as control:
        control.settimeout(5)
        control.connect(str(_SOCKET))
        control.sendall(b"show stat -1 4 -1\n")
        rows = csv.DictReader(control.makefile(errors="replace"), restval="")
        return [row for row in rows if not row["status"].startswith("MAINT")]


def _render_text(lines: Sequence[Line]) -> list[str]:
    return [*_GLOBAL, *(" ".join(line.words) for line in lines)]


def _validation_error(file: ConfigFile, lines: Sequence[Line], errors: str) -> UsageError:
    """Returns HAProxy's first error, with the line numbers of the user's file."""
    numbers = dict(enumerate((line.number for line in lines), len(_GLOBAL) + 1))
    alert = re.search(r"\[ALERT\].*? : (?:config : )?(?:parsing )?(.+)", errors)
    message = re.sub(
        r"/dev/stdin(?::(\d+))?",
        lambda place: f"line {numbers.get(int(place[1]), 1)}" if place[1] else file.name,
        alert[1] if alert else "it gives no reason",
    )
    version = re.search(r"version ([\d.]+)", run_program("haproxy", "-v"))
    message = re.sub(r"^\[(line \d+)\] ?:", r"\1:", message)
    return file.error(f"HAProxy {version[1] if version else ''} rejects it: {message}")


def _port_file(node: str) -> Path:
    return SHARED_DIR / f"proxy-port-{node}"


def port_of(host: str, default: int) -> int:
    """Returns the client port of `host`: `default`, unless the host runs a user's proxy."""
    is_proxy = host in NODES and host not in MEMBERS
    return int(attempt(_port_file(host).read_text) or default) if is_proxy else default


def proxies() -> list[str]:
    """Returns the proxies that this client uses. A client on a member uses none."""
    if NODE in MEMBERS:
        return []
    return [node for node in registered_as("proxy") if IS_EXTERNAL_CLIENT or node == NODE]
