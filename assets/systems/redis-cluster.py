#!/usr/bin/env python3
# system: Redis Cluster
# install: sudo apt install redis-server python3
# nodes: 4
# failover: 5s 25s
# voters: B C
# ports: 6379=redis 16379=redis-bus
# variables: REDIS_URL=redis://{host}:6379 REDIS_HOST={host} REDIS_PORT=6379
# variables: REDIS_CLUSTER_NODES={hosts:6379}
"""One shard of a Redis Cluster. The first node is its master, the fourth and later ones replicas.

Only masters vote, so the second and the third node are masters of one unused slot each. They never
lead the shard. They have no replicas, so cluster-require-full-coverage is off. A failover needs
two of the three masters, and the shard's own has failed then: so these two are the voters.

A node counts as the leader if it accepts a write for the shard. CLUSTER NODES is not used, because
it also says "master" of a node that refuses writes.
The client follows MOVED, and after an error asks its own node again.
An OPTION is a setting of redis.conf:

    ringleader -- redis-cluster --cluster-node-timeout 5000 --appendonly yes
"""
import contextlib
import itertools
import os
import re
import socket
import subprocess
import sys
import time
from pathlib import Path

NODE, NODES = os.getenv("NODE"), os.getenv("NODES", "").split()
SLOTS = ("2-16383", "0", "1")  # of the first three nodes
SHORT_SETTINGS = {"cluster-node-timeout": 2000, "min-replicas-max-lag": 2,
                  "repl-diskless-sync-delay": 0}
TIMEOUTS = SHORT_SETTINGS if os.getenv("TIMEOUTS") == "short" else {}
links = {}


class Refused(Exception):
    """Redis has answered with an error."""


def reply(link):
    line = link.readline().decode()
    if not line.endswith("\r\n"):
        raise ConnectionResetError
    kind, text = line[0], line[1:-2]
    if kind == "-":
        raise Refused(text)
    if kind == "*":
        return [reply(link) for _ in range(int(text))]
    if kind == "$":
        text, size = link.read(int(text) + 2), int(text)
        if len(text) < size:
            raise ConnectionResetError
        return text[:size].decode()
    return text


def ask(command, host=NODE):
    link = links.pop(host, None)  # kept only if all goes well
    link = link or socket.create_connection((host, 6379), timeout=1).makefile("rwb")
    link.write(command.encode() + b"\r\n")
    link.flush()
    answer = reply(link)
    links[host] = link
    return answer


def ask_master(command, host):
    """Returns the answer, and who gave it."""
    try:
        return ask(command, host), host
    except Refused as error:
        moved = re.match(r"MOVED \d+ (.+):", str(error))
        if not moved:
            raise
        return ask(command, moved[1]), moved[1]


def options():
    """Understands `--name value`, `name value` and `name=value`."""
    lines = []
    for word in sys.argv[2:]:
        if lines and not word.startswith("--") and (len(lines[-1]) == 1 or word.isdigit()):
            lines[-1].append(word)
        else:
            lines.append(re.split("[ =]", word.lstrip("-"), maxsplit=1))
    return {name: " ".join(values) or '""' for name, *values in lines}


def version():
    print("Redis", re.search(r"v=(\S+)", subprocess.getoutput("redis-server --version"))[1])
    for name, value in TIMEOUTS.items():
        print(f"{name}={value}")


def first_table():
    """The lines of nodes.conf, as `redis-cli --cluster create` would leave them, only sooner."""
    for number, (node, slots) in enumerate(itertools.zip_longest(NODES, SLOTS), 1):
        who = f"{f'{number:02x}' * 20} {socket.gethostbyname(node)}:6379@16379"
        what = (f"master - 0 0 {number} connected {slots}" if slots
                else f"slave {'01' * 20} 0 0 1 connected")
        yield f"{who} {'myself,' * (node == NODE)}{what}\n"
    yield f"vars currentEpoch {len(SLOTS)} lastVoteEpoch 0\n"


def start():
    os.chdir(os.environ["NODE_DIR"])
    if not Path("nodes.conf").exists():
        Path("nodes.conf").write_text("".join(first_table()))
    settings = {"protected-mode": "no", "cluster-enabled": "yes",
                "cluster-require-full-coverage": "no",
                **TIMEOUTS, **options()}
    Path("redis.conf").write_text("".join(f"{name} {value}\n" for name, value in settings.items()))
    os.execvp("redis-server", ["redis-server", "redis.conf"])


def can_fail_over():
    return "cluster_state:ok" in ask("CLUSTER INFO") and "link_status:down" not in ask("INFO")


def role():
    line = re.search(f".* {SLOTS[0]}$", ask("CLUSTER NODES"), re.MULTILINE)
    other = "witness" if NODE in NODES[1:3] else "follower"
    if not line:
        return other
    _, address, flags, _, _, _, epoch, *_ = line[0].split()
    if "myself" not in flags:
        return f"{other} {epoch} {address.partition(':')[0]}"
    try:
        ask("DEL nothing")  # a write that changes nothing
    except Refused:
        return f"refusing {epoch}"
    return f"leader {epoch}"


def state():
    mark = Path(os.environ["SHARED_DIR"], f"begun-{NODE}")  # it outlasts a `wipe`
    ready = mark.exists()  # only the first life waits for the others
    if not ready:
        mark.touch()
    while True:
        try:
            ready = ready or can_fail_over()
            print(role() if ready else "starting")
        except (OSError, Refused):
            print("unknown" if ready else "starting")
        time.sleep(0.2)


def write():
    node = NODE
    for number in sys.stdin:
        try:
            _, node = ask_master(f"SADD writes {int(number)}", node)
            print("yes", node)
        except (OSError, Refused) as error:
            print("unknown" if isinstance(error, OSError) else "no")
            node = NODE


def read():
    with contextlib.suppress(OSError, Refused):
        numbers, _ = ask_master("SMEMBERS writes", NODE)
        sys.stdout.write("".join(f"{number}\n" for number in numbers))
        return
    sys.exit(1)


{"version": version, "start": start, "state": state, "write": write, "read": read}[sys.argv[1]]()
