#!/usr/bin/env python3
# system: workers that hold a lock in Redis
# nodes: 4
# failover: 4s 4s
# overlap: 1s
# ports: 6379=redis
# Source:  triggerdotdev/trigger.dev#3428: workers that hold a lock keep no data, so this file has
#          no `write` and no `read`.
"""The last node is a Redis.  On the others a worker leads while it holds a key there.
OPTION: a bug: never-recovers, releases-early, or none;
then the seconds for which a worker finishes its work after SIGTERM (3)."""
import os
import signal
import socket
import sys
import time
from pathlib import Path

NODE, STORE = os.getenv("NODE"), os.getenv("NODES", "").rpartition(" ")[2]
MISTAKE, ROLE = sys.argv[2:3], Path("/run/role")
TTL, DRAIN = 2, float((sys.argv[3:] or [3])[0])
MINE = "if redis.call('get','lock')==ARGV[1] then return redis.call(%s) end return 0"


def ask(*words):
    try:
        with socket.create_connection((STORE, 6379), timeout=0.4) as link:
            link.sendall(b"*%d\r\n" % len(words) + b"".join(
                b"$%d\r\n%s\r\n" % (len(word), word.encode()) for word in words))
            return link.recv(99)[:2] in (b"+O", b":1")
    except OSError:
        return None


def report(role):
    Path("/run/new").write_text(role)
    os.rename("/run/new", ROLE)


def start():
    if NODE == STORE:
        report("store")
        os.execvp("redis-server", ["redis-server", "--protected-mode", "no", "--save", ""])
    stop, until = [], 0
    signal.signal(signal.SIGTERM, lambda *_: stop.append(time.monotonic()))
    release = lambda: ask("EVAL", MINE % "'del','lock'", "0", NODE)
    while not stop or until and time.monotonic() < stop[0] + DRAIN:
        began = time.monotonic()
        if stop and MISTAKE == ["releases-early"]:  # but it finishes its current work
            release()
            until = began + 1
        elif ask("EVAL", MINE % f"'expire','lock',{TTL}", "0", NODE) if until else \
                ask("SET", "lock", NODE, "NX", "EX", str(TTL)):
            until = began + TTL - 0.7
        elif time.monotonic() > until and MISTAKE != ["never-recovers"]:
            until = 0
        report(f"leader {until}" if until and MISTAKE != ["never-recovers"] else
            "leader inf" if until else "follower")
        time.sleep(0.1)
    report("follower")
    release()


def state():
    while True:
        role, *until = ROLE.read_text().split() if ROLE.exists() else ["starting"]
        print("follower" if until and float(until[0]) < time.monotonic() else role, flush=True)
        time.sleep(0.2)


{"version": lambda: print("1"), "start": start, "state": state}[sys.argv[1]]()
