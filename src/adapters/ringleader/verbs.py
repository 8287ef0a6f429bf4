"""Implements the verb protocol between ringleader and a System: stdin, stdout and exit status."""

import io
import os
import re
import subprocess
import sys
import time
from collections.abc import Callable, Iterable, Sequence
from typing import NoReturn

from ringleader import description, usage
from ringleader.agent import Agent
from ringleader.client import Client
from ringleader.errors import Failed, Refused, UsageError, attempt, error_message, failures
from ringleader.node import (
    HAS_CLIENTS,
    KIND,
    NODE,
    RUN_DIR,
    SPARE,
    WAS_READY,
    Marker,
    log,
    write_lines,
)
from ringleader.options import parse_words
from ringleader.process import WRAPPER_DIR
from ringleader.server import exit_report
from ringleader.settings import seconds
from ringleader.system import System

EXIT_FAILURE = 1
EXIT_USAGE = 2

_BOOLEANS = {"yes": "1", "on": "1", "true": "1", "no": "0", "off": "0", "false": "0"}
STARTUP_FAILURES = 20  # a client's first writes may fail while the cluster starts
_REASON_LENGTH = 400  # ringleader discards a long line


def report_roles(role: Callable[[], object], can_fail_over: Callable[[], bool]) -> NoReturn:
    """Prints the role forever. Each incarnation is `starting` until role() first succeeds, and says
    why."""
    has_started = Marker(f"has-lived-{NODE}")
    is_complete = bool(has_started or WAS_READY)
    has_started.set()
    has_responded = False
    began_s = time.monotonic()

    while True:
        line, starting = None, "starting"
        try:
            is_complete = is_complete or bool(SPARE or can_fail_over())
            line = "spare" if SPARE else role() if is_complete else None
        except failures() as error:
            method = "role" if is_complete else "can_fail_over"
            starting += f": {method}() fails: {error_message(error)[:_REASON_LENGTH]}"
        if line and not has_responded:
            has_responded = True
            WAS_READY.set()

        print(line or exit_report() or ("unknown" if has_responded else starting))
        # A system that starts quickly should not wait for us.
        is_early = not has_responded and time.monotonic() < began_s + 2
        time.sleep(0.04 if is_early else 0.2)


def serve_writes(client: Client) -> None:
    """Writes each number from stdin. Logs each kind of failure once, until a write succeeds."""
    quiet_writes = 0 if WAS_READY else STARTUP_FAILURES
    logged: set[str] = set()

    for line in sys.stdin:
        try:
            node = client.write(int(line))
        except failures() as error:
            result = "no" if isinstance(error, Refused) else "unknown"
            print(f"{result} {error_message(error)[:_REASON_LENGTH]}")
            kind = "".join(filter(str.isalpha, error_message(error)))
            quiet_writes -= 1
            if quiet_writes < 0 and kind not in logged:
                logged.add(kind)
                log(f"client: a write fails: {error_message(error)}")
        else:
            print(f"yes {node}" if node else "yes")
            if logged:
                log("client: writes succeed again")
            quiet_writes, logged = 0, set()


def serve_lookups(client: Client) -> None:
    for line in sys.stdin:
        try:
            is_found, node = client.lookup(int(line))
        except failures():
            print("unknown")
        else:
            print(("found" if is_found else "missing") + (f" {node}" if node else ""))


def print_numbers(numbers: Iterable[int]) -> None:
    print("".join(f"{number}\n" for number in numbers), end="")


def print_replica(system: System) -> None:
    if not system.holds_data():
        print("no-data")
    elif HAS_CLIENTS and system.defines("read_local"):
        print_numbers(system.read_local())
    else:
        system.check_replication()
        print("in-sync")


def _setting_text(value: object) -> str:
    return str(value).lower() if isinstance(value, bool) else " ".join(str(value).split())


def is_overridden(configured: str, effective: str) -> bool:
    """Returns true if two values certainly differ, beyond their notation."""
    values = [_BOOLEANS.get(text.lower(), text.lower()) for text in (configured, effective)]
    if all(re.fullmatch(r"-?\d+(\.\d+)?", value) for value in values):
        return float(values[0]) != float(values[1])
    if all(re.fullmatch(r"(\d+(\.\d+)?(ms|s|m|h))+", value) for value in values):
        return round(seconds(values[0]) - seconds(values[1]), 6) != 0
    return all(re.fullmatch(r"[a-z_-]+", value) for value in values) and values[0] != values[1]


def print_settings(system: System) -> None:
    """Prints the node's version, its settings, and the failover time that follows from them."""
    if SPARE:
        return

    print(f"version {attempt(system.running_version) or system.version()}")
    try:
        system.effective_settings = system.read_settings()
    except failures() as error:
        log(f"The server does not report its settings: {error_message(error)}")

    configured = {
        name: _setting_text(value) for name, value in system.configured_settings().items()
    }
    effective = {name: _setting_text(value) for name, value in system.effective_settings.items()}
    for name, text in effective.items():
        print(f"read {name}={text}")
    for name, text in configured.items():
        if name not in effective or is_overridden(text, effective[name]):
            print(f"{'overridden' if name in effective else 'configured'} {name}={text}")

    if system.defines("failover_s"):
        print(f"derived failover={description.whole_seconds(system.failover_s())}")


def print_version(system: System) -> None:
    """Prints the version, and on a second line that of the `upgrade-to` programs, if any."""
    for library in system.libraries:
        if not library.is_installed():
            raise Failed(f"{library.title} is missing")

    versions = [system.version()]
    if system.user_proxy:
        system.user_proxy.validate()
    if system.upgrade_to:
        system.use_programs(upgraded=True)
        try:
            versions.append(system.version())
        except failures() as error:
            raise UsageError(
                f"the programs of upgrade-to do not run: {error_message(error)}"
            ) from None
        system.check_upgrade(*versions)
    print("\n".join(versions))


def write_exec_variables(system: System) -> None:
    """Writes the file that `ringleader exec` reads. Its PATH has the node's `programs`."""
    variables = {"PATH": f"{WRAPPER_DIR}:{os.environ['PATH']}", **system.exec_variables()}
    lines = (name if value is None else f"{name}={value}" for name, value in variables.items())
    write_lines(RUN_DIR / "client.env", lines)


def start(system: System) -> int:
    system.check_options()
    write_exec_variables(system)
    return system.start()


def choose_interpreter(system_class: type[System], words: Sequence[str]) -> None:
    """Re-executes with another Python if this one is missing a library. Tries the `install` prefix,
    the `programs` directories, and the distribution's Python."""
    if all(library.is_installed() for library in system_class.libraries):
        return

    packages = [library.package for library in system_class.libraries]
    probe = f"from importlib.util import find_spec; exit(not all(map(find_spec, {packages})))"
    directories = filter(None, parse_words(words).get("programs", "").split(":"))
    roots = (directory.rstrip("/").removesuffix("/bin") for directory in directories)
    for directory in *re.findall(r" -p (\S+)", system_class.install), *roots, "/usr":
        python = os.path.abspath(os.path.expanduser(f"{directory}/bin/python3"))
        if python == sys.executable or not os.path.exists(python):
            continue
        if subprocess.run([python, "-c", probe], capture_output=True, cwd="/").returncode == 0:
            os.execv(python, [python, *sys.orig_argv[1:]])


def verb_handlers(system: System) -> dict[str, Callable[[], int | None]]:
    """Returns the handlers of the built-in verbs. Each returns an exit status or None."""
    verbs: dict[str, Callable[[], int | None]] = {
        "describe": lambda: print(description.header(system)),
        "help": lambda: print(usage.help_text(system)),
        "new": lambda: print(usage.subclass(system), end=""),
        "version": lambda: print_version(system),
        "check-options": system.check_options,
        "before-start": system.before_start,
        "start": lambda: start(system),
        "after-start": system.after_start,
        "state": lambda: report_roles(system.role, system.can_fail_over),
        "settings": lambda: print_settings(system),
        "write": lambda: serve_writes(system.client()),
        "lookup": lambda: serve_lookups(system.client()),
        "read": lambda: print_numbers(system.client().read()),
        "replica": lambda: print_replica(system),
        "server": system.restart_server,
        "manager": system.restart_manager,
    }
    if KIND == "proxy" and (proxy := system.user_proxy or system.proxy):
        verbs["start"] = proxy.run
        verbs["state"] = lambda: report_roles(proxy.role, proxy.is_ready)
        verbs["settings"] = lambda: None
        del verbs["server"], verbs["manager"]
    return verbs


def call(system: System, verb: str) -> int:
    if function := verb_handlers(system).get(verb):
        return function() or 0
    if KIND == "proxy":
        raise Refused(f"{NODE} is a proxy, and has no action {verb}")
    if not (action := system.actions().get(verb)):
        raise UsageError(f"{system.title} has no verb {verb}")

    print(action(system, *os.getenv("TARGET", "").split()))
    return 0


def run(system_class: type[System], verb: str, words: Sequence[str]) -> int:
    """Runs a verb, and returns its exit status. On an error, the last stderr line is the reason."""
    # A node's verbs share one log, so each line must be written in one piece.
    for stream in sys.stdout, sys.stderr:
        if isinstance(stream, io.TextIOWrapper):
            stream.reconfigure(write_through=False, line_buffering=True, errors="surrogateescape")

    if verb == "describe":
        choose_interpreter(system_class, words)

    try:
        if verb == "describe":
            description.check_spelling(system_class)
        system = system_class(words)
        if verb == "agent":
            Agent(system, lambda requested: run(system_class, requested, words)).serve()
            return 0
        return call(system, verb)
    except ModuleNotFoundError as error:
        log(f"the Python module {error.name} is not installed: {system_class.install}")
        return EXIT_USAGE
    except UsageError as error:
        log(error_message(error))
        return EXIT_USAGE
    except failures() as error:
        log(error_message(error))
        return EXIT_FAILURE


def main(system_class: type[System], arguments: Sequence[str] | None = None) -> NoReturn:
    """Runs the verb on the command line for a System subclass, and exits."""
    verb, *words = arguments or sys.argv[1:] or ["help"]
    sys.exit(run(system_class, verb, words))
