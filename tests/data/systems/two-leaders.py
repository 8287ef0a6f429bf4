#!/usr/bin/env python3
# system: Two competitors
# nodes: 2
# failover: 1s 75s
"""A leads until it is restarted.  The option selects what happens then:

twins      A and B both lead for ever, and each keeps the numbers of its own client
headless   nobody leads any more
flapping   no restart is needed: the lead changes hands every 0.6 s from the beginning
slow       the same, but only four times
leaderless nobody leads from the beginning

A read uses the last leader that replies, like a client that looks for the newest primary.
"""
import os
import socket
import sys
import time
from pathlib import Path

verb, option = sys.argv[1], "".join(sys.argv[2:])
if verb == "version":
    sys.exit(print("Rivals 1.0"))
node, shared = os.environ["NODE"], Path(os.environ["SHARED_DIR"])


def leaders():
    if option == "leaderless":
        return ""
    if option in ("flapping", "slow"):
        if not (shared / "A").exists():
            return ""  # turns are timed from A's `start`, which may run after its `state`
        turn = int((time.time() - (shared / "A").stat().st_mtime) / 0.6)
        return "AB"[(turn if option == "flapping" else min(turn, 4)) % 2]
    if not (shared / "restarted").exists():
        return "A"
    return {"twins": "AB", "headless": ""}.get(option, "A")


def start():
    (shared / node).touch()
    with socket.create_server(("", 7000)) as server:
        while True:
            with server.accept()[0] as link:
                link.sendall((shared / f"{node}.numbers").read_bytes())


def state():
    # Record the restart here, because on a busy machine `start` may run after the first reply.
    watched = shared / f"{node}.watched"
    (shared / "restarted" if watched.exists() else watched).touch()
    while True:
        print("leader" if node in leaders() else "follower", flush=True)
        time.sleep(0.1)


def write():
    for number in sys.stdin:
        now = leaders()
        leader = node if node in now else now[-1:]
        for keeper in leader if len(now) == 2 else "AB" * len(now):
            with open(shared / f"{keeper}.numbers", "a") as numbers:
                numbers.write(number)
        print(f"yes {leader}" if leader else "no", flush=True)


def read():
    for leader in reversed(leaders()):
        try:
            with socket.create_connection((leader, 7000), timeout=2) as link:
                return print(link.makefile().read())
        except OSError:
            pass
    sys.exit("no leader answers")


{"start": start, "state": state, "write": write, "read": read}[verb]()
