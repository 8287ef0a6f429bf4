#!/usr/bin/env python3
# system: Redis with Sentinel
# install: sudo apt install redis-server python3
# nodes: 3
# failover: 3s 35s
# ports: 6379=redis 26379=redis
# store-nodes: 1 3 5
# variables: REDIS_URL=redis://{host}:6379 REDIS_HOST={host} REDIS_PORT=6379 REDIS_ADDR={host}:6379
# cluster-variables: REDIS_SENTINELS={hosts:26379} REDIS_SENTINEL_MASTER=main REDIS_MASTER=main
"""Each node runs a Redis and a Sentinel. The first node begins as the master.

A node counts as the leader if it accepts a write. ROLE alone is not enough, because it also says
"master" of a node that refuses writes. Such a node is shown as `refusing`.
The client asks the nearest Sentinel for the master, and stays with it until a write fails.
An OPTION is a setting of redis.conf, or one of SENTINEL_SETTINGS below:

    ringleader -- redis --min-replicas-to-write 1 --down-after-milliseconds 5000

A store of one node is a Redis alone, with its default settings: it saves its data when it is shut
down, and otherwise only now and then.
"""
import contextlib
import os
import re
import socket
import subprocess
import sys
import time
from pathlib import Path

NODE, NODES = os.getenv("NODE"), os.getenv("NODES", "").split()
PEERS = os.getenv("PEERS", "").split()
ALONE = len(NODES) == 1
MAJORITY = len(NODES) // 2 + 1
SHORT = os.getenv("TIMEOUTS") == "short"
REDIS, SENTINEL = 6379, 26379
SENTINEL_SETTINGS = ("quorum", "down-after-milliseconds", "failover-timeout", "parallel-syncs",
                     "master-reboot-down-after-period")
SHORT_SETTINGS = {"down-after-milliseconds": 1000, "failover-timeout": 2000,
                  "min-replicas-max-lag": 2, "repl-diskless-sync-delay": 0}
SHORT_TILT_MS = 1000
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


def ask(command, host=NODE, port=REDIS):
    link = links.pop((host, port), None)  # kept only if all goes well
    link = link or socket.create_connection((host, port), timeout=1).makefile("rwb")
    link.write(command.encode() + b"\r\n")
    link.flush()
    answer = reply(link)
    links[host, port] = link
    return answer


def wait_for(host, port, give_up):
    while not give_up():
        with contextlib.suppress(OSError):
            return socket.create_connection((host, port), timeout=1).close()
        time.sleep(0.03)


def options():
    """Understands `--name value`, `name value` and `name=value`."""
    lines = []
    for word in sys.argv[2:]:
        if lines and not word.startswith("--") and (len(lines[-1]) == 1 or word.isdigit()):
            lines[-1].append(word)
        else:
            lines.append(re.split("[ =]", word.lstrip("-"), maxsplit=1))
    return {name: " ".join(values) or '""' for name, *values in lines}


def own_settings():
    if ALONE:
        return {}
    # 0 is the default of Redis. It is stated because it decides whether writes are lost.
    return {"quorum": MAJORITY, "min-replicas-to-write": 0, **(SHORT_SETTINGS if SHORT else {})}


def configure():
    first, *others = addresses = [socket.gethostbyname(node) for node in NODES]
    settings = {**own_settings(), **options()}
    redis = ["protected-mode no"] + [f"replicaof {first} {REDIS}"] * (NODE != NODES[0])
    sentinel = [f"monitor main {first} {REDIS} {settings.pop('quorum')}"]
    # Sentinel would find the others by itself, but that takes up to ten seconds.
    sentinel += [f"known-replica main {address} {REDIS}" for address in others]
    for number, address in enumerate(addresses, 1):
        who = "myid" if address == os.environ["IP"] else f"known-sentinel main {address} {SENTINEL}"
        sentinel.append(f"{who} {f'{number:02x}' * 20}")
    for name, value in settings.items():
        if name in SENTINEL_SETTINGS:
            sentinel.append(f"{name} main {value}")
        else:
            redis.append(f"{name} {value}")
    Path("redis.conf").write_text("".join(f"{line}\n" for line in redis))
    Path("sentinel.conf").write_text("".join(f"sentinel {line}\n" for line in sentinel))


def version():
    print("Redis", re.search(r"v=(\S+)", subprocess.getoutput("redis-server --version"))[1])
    for name, value in own_settings().items():
        print(f"{name}={value}")
    if SHORT and not ALONE:
        print(f"tilt-period={SHORT_TILT_MS}")


def run_alone():
    settings = {"protected-mode": "no", **options()}
    Path("redis.conf").write_text("".join(f"{name} {value}\n" for name, value in settings.items()))
    os.execvp("redis-server", ["redis-server", "redis.conf"])


def start():
    os.chdir(os.environ["NODE_DIR"])
    if ALONE:
        run_alone()
    if not Path("sentinel.conf").exists():  # later the two files remember who the master is
        configure()
        if NODE != NODES[0]:
            limit_s = time.monotonic() + 3  # a replica that comes too early loses a second
            wait_for(NODES[0], REDIS, lambda: time.monotonic() > limit_s)
    sentinel = ["sentinel.conf", "--sentinel"]
    if "RINGLEADER_LOGS" in os.environ:  # a silent Redis beside a Sentinel that talks is a sign
        sentinel += ["--logfile", f"{os.environ['RINGLEADER_LOGS']}/{NODE}.sentinel.log"]
    for port, *arguments in (REDIS, "redis.conf"), (SENTINEL, *sentinel):
        server = subprocess.Popen(["redis-server", *arguments])
        wait_for(NODE, port, server.poll)
        if server.poll():
            sys.exit(f"Redis does not start with these options: {' '.join(sys.argv[2:])}")
    if SHORT:  # a Sentinel that was paused does nothing for 30 s; Redis 6 cannot change that
        with contextlib.suppress(OSError, Refused):
            ask(f"SENTINEL DEBUG tilt-period {SHORT_TILT_MS}", port=SENTINEL)
    os.wait()
    sys.exit(1)


def can_fail_over():
    known = ask("SENTINEL REPLICAS main", port=SENTINEL)
    known += ask("SENTINEL SENTINELS main", port=SENTINEL)
    return (all(one[one.index("flags") + 1] in ("slave", "sentinel") for one in known)
            and ask("INFO replication", next(masters(), NODE)).count("=online") == len(NODES) - 1)


def role():
    kind, master, *_ = ask("ROLE")
    if kind != "master":
        return f"follower - {master}"
    try:
        ask("DEL nothing")  # a write that changes nothing
    except Refused:
        return "refusing"
    return "leader"


def watch_alone():
    silent = "starting"
    while True:
        try:
            ask("PING")
            serves = True
        except (OSError, Refused) as error:
            serves = str(error).startswith("NOAUTH")  # with --requirepass
        print("leader" if serves else silent)
        silent = "unknown" if serves else silent
        time.sleep(0.2)


def state():
    if ALONE:
        watch_alone()
    mark = Path(os.environ["SHARED_DIR"], f"begun-{NODE}")  # it outlasts a `wipe`
    ready = mark.exists()  # only the first life waits for the others
    if not ready:
        mark.touch()
    while True:
        try:
            ready = ready or can_fail_over()
            print(role() if ready else "starting")
        except (ConnectionResetError, BrokenPipeError):
            continue  # Sentinel drops all clients when it changes a role
        except (OSError, Refused):
            print("unknown" if ready else "starting")
        time.sleep(0.2)


def masters(nodes=(NODE, *PEERS)):
    """The master according to each Sentinel that answers."""
    for node in nodes:
        with contextlib.suppress(OSError, Refused):
            yield ask("SENTINEL GET-MASTER-ADDR-BY-NAME main", node, SENTINEL)[0]


def write():
    master = next(masters(PEERS), None)  # after a restart the Sentinel here names the old master
    for number in sys.stdin:
        try:
            master = master or next(masters())
            ask(f"SADD writes {int(number)}", master)
            print("yes", master)
        except (StopIteration, OSError, Refused) as error:
            print("unknown" if isinstance(error, OSError) else "no")
            master = None


def read():
    named = []
    with contextlib.suppress(OSError, Refused):
        for master in masters():
            named.append(master)
            if named.count(master) == MAJORITY and ask("ROLE", master)[0] == "master":
                sys.stdout.write("".join(f"{one}\n" for one in ask("SMEMBERS writes", master)))
                return
    sys.exit(1)


{"version": version, "start": start, "state": state, "write": write, "read": read}[sys.argv[1]]()
