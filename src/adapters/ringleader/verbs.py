"""Speaks to ringleader for a System: each verb's lines on stdin and stdout, and its exit status."""

from __future__ import annotations

import io
import os
import re
import subprocess
import sys
import time
from collections.abc import Callable, Iterable, Sequence
from typing import TYPE_CHECKING, NoReturn

from ringleader import description
from ringleader.client import Client
from ringleader.errors import Failed, Refused, UsageError, attempt, failures, reason_of
from ringleader.node import KIND, NODE, SPARE, WAS_READY, Mark, log
from ringleader.process import exit_report

if TYPE_CHECKING:
    from ringleader.system import System

EXIT_FAILURE = 1
EXIT_USAGE = 2


def report_roles(role: Callable[[], object], can_fail_over: Callable[[], bool]) -> NoReturn:
    """In each of its lives, the node is `starting` until role() first answers."""
    has_lived = Mark(f"has-lived-{NODE}")
    is_complete = bool(has_lived or WAS_READY)
    has_lived.set()
    has_answered = False

    while True:
        is_complete = is_complete or bool(SPARE or attempt(can_fail_over))
        line = "spare" if SPARE else attempt(role) if is_complete else None
        if line and not has_answered:
            has_answered = True
            WAS_READY.set()

        print(line or exit_report() or ("unknown" if has_answered else "starting"))
        time.sleep(0.2)


def answer_writes(client: Client) -> None:
    """The log gets each kind of failure once, until a write succeeds again."""
    has_begun = bool(WAS_READY)  # while the cluster starts, failures are no news
    told: set[str] = set()

    for line in sys.stdin:
        try:
            node = client.write(int(line))
        except failures() as error:
            print("no" if isinstance(error, Refused) else "unknown")
            kind = "".join(filter(str.isalpha, reason_of(error)))
            if has_begun and kind not in told:
                told.add(kind)
                log(f"client: a write fails: {reason_of(error)}")
        else:
            print(f"yes {node}" if node else "yes")
            if told:
                log("client: writes succeed again")
            has_begun, told = True, set()


def answer_lookups(client: Client) -> None:
    for line in sys.stdin:
        try:
            is_there, node = client.lookup(int(line))
        except failures():
            print("unknown")
        else:
            print(("found" if is_there else "missing") + (f" {node}" if node else ""))


def print_numbers(numbers: Iterable[int]) -> None:
    print("".join(f"{number}\n" for number in numbers), end="")


def print_replica(system: System) -> None:
    if not system.holds_data():
        print("no-data")
    elif system.defines("read_local"):
        print_numbers(system.read_local())
    else:
        system.check_replication()
        print("in-sync")


def print_settings(system: System) -> None:
    try:
        read = system.read_settings()
    except failures() as error:
        log(f"The server does not tell its settings: {reason_of(error)}")
        read = {}

    for name, value in {**system.given_settings(), **read}.items():
        text = str(value).lower() if isinstance(value, bool) else " ".join(str(value).split())
        print(f"{'read' if name in read else 'given'} {name}={text}")


def print_version(system: System) -> None:
    for library in system.libraries:
        if not library.is_installed():
            raise Failed(f"{library.title} is missing")
    print(system.version())


def start(system: System) -> int:
    system.check_options()
    return system.start()


def choose_interpreter(kind: type[System]) -> None:
    """If this Python lacks a library, hands over to one that has them all: that of the folder in
    the system's `install`, or the one for which the distribution installs its packages."""
    if all(library.is_installed() for library in kind.libraries):
        return

    packages = [library.package for library in kind.libraries]
    probe = f"from importlib.util import find_spec; exit(not all(map(find_spec, {packages})))"
    for folder in *re.findall(r" -p (\S+)", kind.install), "/usr":
        python = os.path.expanduser(f"{folder}/bin/python3")
        if python == sys.executable or not os.path.exists(python):
            continue
        if subprocess.run([python, "-c", probe], capture_output=True, cwd="/").returncode == 0:
            os.execv(python, [python, *sys.orig_argv[1:]])


def verbs_of(system: System) -> dict[str, Callable[[], int | None]]:
    """Returns the verbs that ringleader itself calls. Each returns an exit status, or None."""
    verbs: dict[str, Callable[[], int | None]] = {
        "describe": lambda: print(description.head(system)),
        "help": lambda: print(description.help_text(system)),
        "new": lambda: print(description.subclass(system), end=""),
        "version": lambda: print_version(system),
        "check-options": system.check_options,
        "before-start": system.before_start,
        "start": lambda: start(system),
        "after-start": system.after_start,
        "state": lambda: report_roles(system.role, system.can_fail_over),
        "settings": lambda: print_settings(system),
        "write": lambda: answer_writes(system.client()),
        "lookup": lambda: answer_lookups(system.client()),
        "read": lambda: print_numbers(system.client().read()),
        "replica": lambda: print_replica(system),
        "server": system.restart_server,
        "manager": system.restart_manager,
    }
    if KIND == "proxy" and (proxy := system.proxy):
        verbs["start"] = proxy.run
        verbs["state"] = lambda: report_roles(lambda: proxy.listens() and "proxy", proxy.listens)
        del verbs["server"], verbs["manager"]
    return verbs


def call(system: System, verb: str) -> int:
    if function := verbs_of(system).get(verb):
        return function() or 0
    if KIND == "proxy":
        raise Refused(f"{NODE} is a proxy, and has no action {verb}")
    if not (action := system.actions().get(verb)):
        raise UsageError(f"{system.title} has no verb {verb}")

    print(action(system, *os.getenv("TARGET", "").split()))
    return 0


def run(kind: type[System], verb: str, words: Sequence[str]) -> int:
    """Returns the exit status. If the verb fails, the last line on stderr says why."""
    # The verbs of a node share its log. Unbuffered, a line would go there in several pieces.
    for stream in sys.stdout, sys.stderr:
        if isinstance(stream, io.TextIOWrapper):
            stream.reconfigure(write_through=False, line_buffering=True, errors="surrogateescape")

    if verb == "describe":
        choose_interpreter(kind)

    try:
        return call(kind(words), verb)
    except ModuleNotFoundError as error:
        log(f"the Python module {error.name} is not installed: {kind.install}")
        return EXIT_USAGE
    except UsageError as error:
        log(reason_of(error))
        return EXIT_USAGE
    except failures() as error:
        log(reason_of(error))
        return EXIT_FAILURE
