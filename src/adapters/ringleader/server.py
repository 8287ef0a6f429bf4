"""Supervises a node's server, as a service manager would."""

import math
import os
import re
import signal
import subprocess
import sys
import threading
from collections.abc import Callable, Iterable, Mapping, Sequence
from dataclasses import dataclass, field
from pathlib import Path
from typing import Any

from ringleader.errors import Failed, UsageError, attempt, wait_until
from ringleader.node import NODE_DIR, RUN_DIR, SPARE, WAS_READY, Marker, log, write_lines
from ringleader.process import Command, Process
from ringleader.settings import redact_values

# Whether to restart after an exit status, for each value of systemd's Restart=.
RESTART_RULES: dict[str, Callable[[int], bool]] = {
    "no": lambda status: False,
    "on-abort": lambda status: status > 128,
    "on-failure": lambda status: status != 0,
    "always": lambda status: True,
}

START_REQUESTED = Marker("server-wanted", RUN_DIR)
_EXITED = Marker("server-exited", RUN_DIR)
_REPLACED = Marker("server-replaced", RUN_DIR)
_STOPPED = Marker("server-stopped", RUN_DIR)  # set by ringleader from `stop-server` until `revive`
_PID_FILE = RUN_DIR / "server.pid"
_EXIT_FILE = RUN_DIR / "server.exit"

# Patterns for the log line that explains an exit, most specific first.
_FATAL_PATTERNS = (
    r'(?i:\b(fatal|panic|critical)[]:" ])| C \| |"s":"F"|\[FTL]',
    r'(?i)\berror[]:" ]',
)
_LOG_TAIL_BYTES = 64 * 1024


def _exit_status(process: Process) -> int:
    """Waits for `process`, and returns its status as a shell would report it."""
    status = process.wait()
    return status if status >= 0 else 128 - status


def _log_size() -> int:
    return os.fstat(sys.stderr.fileno()).st_size


def _log_since(offset: int) -> str:
    """Returns the tail of the node's log after `offset`, or "" if the log is not a file."""
    if _log_size() <= offset:
        return ""
    with Path("/proc/self/fd/2").open("rb") as file:
        file.seek(max(offset, _log_size() - _LOG_TAIL_BYTES))
        return file.read().decode(errors="replace")


def fatal_line(text: str) -> str:
    """Returns the line of a log that best explains why its server has exited."""
    lines = [line for line in text.splitlines() if re.match(r"(?!client: )\S+ ", line)][-100:]
    found = (line for mark in _FATAL_PATTERNS for line in lines[::-1] if re.search(mark, line))
    line = re.sub(r"^\d{4}[-/\d]+[ T]+[\d:.,]+Z? +", "", next(found, lines[-1] if lines else ""))

    # Reduce a JSON line to its message.
    return ": ".join(re.findall(r'"(?:msg|error)":"((?:[^"\\]|\\.)*)"', line)) or line


def raise_config_error(pattern: str, text: str, settings: Mapping[str, Any] | None = None) -> None:
    """Raises UsageError if `text` matches `pattern`. See Server.config_error."""
    if match := re.search(pattern, text):
        message = ": ".join(filter(None, match.groups())) or match[0]
        raise UsageError(redact_values(message, settings or {})) from None


def _disk_works() -> bool:
    path = NODE_DIR / ".probe"
    try:
        with path.open("wb", buffering=0) as probe:
            path.unlink()
            probe.write(bytes(4096))
            os.fsync(probe.fileno())
    except OSError:
        return False
    return True


@dataclass
class Server:
    """A node's server process. `System.start()` ends with `return Server(...).run()`."""

    command: Command | Callable[[], Command]  # a callable is evaluated before each start
    restart: str = "no"  # or on-abort, on-failure or always, as in systemd; delayed by 1 s
    autostart: bool = True  # if false, the node is `exited` until start_server()
    final_statuses: Sequence[int] = ()  # like systemd's RestartPreventExitStatus=
    stop_signal: int | None = None  # the shutdown signal, if not SIGTERM
    # A regular expression for configuration errors that are not the server's last output line. The
    # first match is reported: its groups, or else all of it. Alternatively, a function that gets
    # the output and raises UsageError.
    config_error: str | Callable[[str], None] = ""
    settings: Mapping[str, Any] = field(default_factory=dict)  # values to redact from errors
    on_start: Callable[[Process], object] | None = None  # called after each start
    on_line: Callable[[str], object] | None = None  # called in another thread
    on_exit: Callable[[], object] | None = None  # called after each exit
    popen: dict[str, Any] = field(default_factory=dict)  # keywords of subprocess.Popen()

    def __post_init__(self) -> None:
        self._process: Process | None = None
        self._is_stopping = False
        self._first_lines: list[str] = []

    def run(self) -> int:
        """Runs the server until the node shuts down, and returns its exit status. First syncs the
        node's disk, so that what the adapter has set up survives a power loss.

        Returns early if the server exits before the node was ever ready (a configuration error), or
        with a failed or full disk (the node is then down until `revive`). After any other exit, the
        node has the role `exited` until a restart or start_server()."""
        signal.signal(signal.SIGTERM, self._stop)
        os.sync()
        if not self.autostart:
            write_lines(_EXIT_FILE, ["exited"])
            _EXITED.set()
            self._wait_until(lambda: START_REQUESTED)

        while True:
            self._wait_until(lambda: not SPARE)
            if self._is_stopping:
                wait_until(lambda: not _REPLACED)
                return 0

            log_offset = _log_size()
            status = self._run_once()
            if not self._is_stopping and not WAS_READY:
                self._raise_config_error()
            if self._is_stopping or not WAS_READY:
                return status

            was_requested = status in (0, 128 + signal.SIGKILL, 128 + signal.SIGTERM)
            reason = "" if was_requested else fatal_line(attempt(_log_since, log_offset) or "")
            if not _disk_works():
                log(reason)  # ringleader quotes an exited node's last line
                return status

            write_lines(_EXIT_FILE, [f"exited status={status} {reason}"])
            log(f"The server has exited with {status}.")
            _EXITED.set()
            restarts = RESTART_RULES[self.restart](status) and status not in self.final_statuses
            self._wait_until(lambda: START_REQUESTED, 1 if restarts else math.inf)
            self._wait_until(lambda: START_REQUESTED or not _STOPPED)

    def _wait_until(self, condition: Callable[[], object], timeout_s: float = math.inf) -> None:
        wait_until(lambda: self._is_stopping or condition(), timeout_s)

    def _stop(self, *_: object) -> None:
        """Handles SIGTERM. Without `stop_signal`, the server shares our process group's signal."""
        self._is_stopping = True
        if self.stop_signal and self._process:
            self._process.send_signal(self.stop_signal)

    def _run_once(self) -> int:
        command = self.command() if callable(self.command) else self.command
        if self._is_stopping:
            return 0

        keywords: dict[str, Any] = {"start_new_session": bool(self.stop_signal), **self.popen}
        if self.on_line or self.config_error:
            keywords.update(stdout=subprocess.PIPE, stderr=subprocess.STDOUT)
        self._process = process = subprocess.Popen(command, text=True, errors="replace", **keywords)
        reader = threading.Thread(target=self._read, args=[process.stdout or ()], daemon=True)
        reader.start()

        write_lines(_PID_FILE, [process.pid])
        _EXITED.clear()
        START_REQUESTED.clear()
        if self.on_start:
            self.on_start(process)

        status = _exit_status(process)
        reader.join(timeout=2)  # a child of the server may keep the pipe open
        if self.on_exit:
            self.on_exit()
        return status

    def _read(self, lines: Iterable[str]) -> None:
        for line in lines:
            log(line.rstrip("\n"))
            if len(self._first_lines) < 1000:
                self._first_lines.append(line)
            if self.on_line:
                self.on_line(line)

    def _raise_config_error(self) -> None:
        output = "".join(self._first_lines)
        if callable(self.config_error):
            self.config_error(output)
        elif self.config_error:
            raise_config_error(self.config_error, output, self.settings)


def has_exited() -> bool:
    """Returns true if this node's Server is down and run_manager() has not replaced it."""
    return bool(_EXITED) and not _REPLACED


def exit_report() -> str | None:
    """Returns the `state` line with the exit status and reason, or None unless has_exited()."""
    return _EXIT_FILE.read_text().strip() if has_exited() else None


def server_pid() -> int:
    """Returns the PID of this node's Server or its replacement."""
    return int(_PID_FILE.read_text())


def stop_server(limit_s: float = 90) -> None:
    """Stops this node's Server with SIGTERM, and with SIGKILL after `limit_s`, like systemd."""
    if not has_exited():
        os.kill(server_pid(), signal.SIGTERM)
    if wait_until(has_exited, limit_s):
        return

    log(f"The server has not shut down within {limit_s} s, and is killed.")
    attempt(os.kill, server_pid(), signal.SIGKILL)
    if not wait_until(has_exited, 10):
        raise Failed("the server has not stopped")


def start_server() -> None:
    """Starts this node's Server, immediately or as soon as it has exited."""
    START_REQUESTED.set()
    if not wait_until(lambda: not START_REQUESTED, 30):
        START_REQUESTED.clear()
        raise Failed("the server has not been started again")


def run_manager(
    command: Command,
    on_start: Callable[[Process], object] | None = None,
    replaces_server: bool = False,
) -> int:
    """Runs `command` for System.restart_manager(), and returns its exit status.

    Set `replaces_server` if it is also the Server's command, as with Patroni. has_exited() and
    server_pid() then refer to the new process, and a node shutdown waits for it."""
    signal.signal(signal.SIGTERM, lambda *_: None)  # the child also receives it
    manager = subprocess.Popen(command, text=True)
    if replaces_server:
        write_lines(_PID_FILE, [manager.pid])
        _REPLACED.set()

    try:
        if on_start:
            on_start(manager)
        return _exit_status(manager)
    finally:
        _REPLACED.clear()
