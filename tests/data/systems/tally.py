#!/usr/bin/python3
"""A fake system as a Python class, for tests of the agent. Its variables and files are:

$THREADS       if set, the class is thread-safe
$ON_IMPORT     Python code that runs when this file is loaded on a node
fault-B-write  Python code that B runs, once, in its next write; likewise for `role` and `read`
leader         the name of the leader, if it is not A
loads, calls   get a line for each import on a node, and for each call
"""

import os
import time
from contextlib import suppress
from pathlib import Path

from ringleader import Client, Role, System, main
from ringleader.node import NODE, SHARED_DIR

NUMBERS = SHARED_DIR / "numbers"


def append(path, line):
    with open(path, "a") as file:
        file.write(f"{line}\n")


def record_call(method):
    append("calls", f"{NODE} {method} {os.getpid()} {time.monotonic()}")
    fault = Path(f"fault-{NODE}-{method}")
    if fault.exists():
        code = fault.read_text()
        fault.unlink()
        exec(code)


class TallyClient(Client):
    def write(self, number):
        record_call("write")
        append(NUMBERS, number)

    def read(self):
        record_call("read")
        return map(int, NUMBERS.read_text().split())


class Tally(System):
    """Stores the numbers in one shared file."""

    title = "Tally"
    nodes = 2
    is_thread_safe = bool(os.getenv("THREADS"))

    def version(self):
        return "Tally 1.0"

    def start(self):
        os.execvp("sleep", ["sleep", "7000"])

    def role(self):
        record_call("role")
        leader = "A"
        with suppress(FileNotFoundError):
            leader = Path("leader").read_text() or leader
        return Role("leader" if leader == NODE else "follower")

    def client(self):
        return TallyClient()


if NODE:
    append("loads", NODE)
    exec(os.getenv("ON_IMPORT", ""))
main(Tally)
