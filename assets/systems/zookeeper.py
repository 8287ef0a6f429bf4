#!/usr/bin/python3
# system: ZooKeeper
# install: sudo apt install zookeeper python3-kazoo
# nodes: 3
# failover: 4s 12s
# ports: 3888=zookeeper-vote 2888=zookeeper-quorum 2181=client
# store-nodes: 1 3 5
# variables: ZOOKEEPER_HOSTS={hosts:2181} ZOOKEEPER_CONNECT={hosts:2181} ZK_HOSTS={hosts:2181}
"""A ZooKeeper ensemble.

A node counts as the leader if `srvr` says so. A partitioned leader says so for another syncLimit
ticks, but acknowledges no write. The term is read from the file currentEpoch, because a follower's
Zxid can hold an old one.

The client is kazoo, and creates one znode for each write. It asks only its own node, because kazoo
would wait a whole session timeout for a node that does not answer.
An OPTION is a line of zoo.cfg. ZooKeeper ignores names that it does not know.

    ringleader -- zookeeper tickTime=1000 syncLimit=2

A store of one node is a standalone server, with the default timeouts. It needs no kazoo.
"""
import logging
import os
import shutil
import socket
import struct
import sys
import time
from pathlib import Path

ENV = os.environ
ALONE = len(ENV.get("NODES", "").split()) == 1
if not ALONE:
    from kazoo.client import KazooClient
    from kazoo.exceptions import KazooException
    from kazoo.handlers.threading import KazooTimeoutError

SHORT = ENV.get("TIMEOUTS") == "short" and not ALONE
TIMEOUTS = {"tickTime": 2000, "initLimit": 10, "syncLimit": 5}
if SHORT:
    TIMEOUTS.update({"tickTime": 400, "cnxTimeout": 1000,
                     "fastleader.maxNotificationInterval": 1000})
JARS = Path("/usr/share/java")


def version():
    jar = next(JARS.glob("zookeeper-[0-9]*.jar"), None)
    if not jar or not shutil.which("java"):
        sys.exit("ZooKeeper or Java is missing")
    print("ZooKeeper", jar.stem.split("-")[1])
    for name, value in TIMEOUTS.items():
        print(f"{name}={value}")


def start():
    os.chdir(ENV["NODE_DIR"])
    lines = [f"dataDir={ENV['NODE_DIR']}", "clientPort=2181", "admin.enableServer=false",
             "4lw.commands.whitelist=*"]
    if not ALONE:
        lines += [f"server.{i}={name}:2888:3888" for i, name in enumerate(ENV["NODES"].split(), 1)]
    if SHORT:  # it is 20 ticks, and short ones must not shorten the session that a client asks for
        lines.append("maxSessionTimeout=40000")
    lines += [f"{name}={value}" for name, value in TIMEOUTS.items()]
    for option in sys.argv[2:]:
        key, _, value = option.partition("=")
        if not value or key.startswith("-"):
            sys.exit(f"invalid option {option}: write NAME=VALUE, as in zoo.cfg")
        if key in ("tickTime", "initLimit", "syncLimit") and not value.isdigit():
            sys.exit(f"invalid option {option}: the value must be a whole number")
    Path("zoo.cfg").write_text("\n".join(lines + sys.argv[2:]) + "\n")  # the last line counts
    Path("myid").write_text(ENV["NUMBER"])
    os.execvp("java", [
        "java", "-Xms32m", "-XX:-UsePerfData", "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1",
        "-Djava.net.preferIPv4Stack=true",
        "-Dorg.slf4j.simpleLogger.showShortLogName=true",
        "-Dorg.slf4j.simpleLogger.showDateTime=true",
        "-Dorg.slf4j.simpleLogger.dateTimeFormat=yyyy-MM-dd HH:mm:ss,SSS",
        "-cp", f"{JARS}/zookeeper.jar:{JARS}/slf4j-simple.jar",
        "org.apache.zookeeper.server.quorum.QuorumPeerMain", "./zoo.cfg"])


def followed():
    """No status names the leader, but a follower has an established connection to its port 2888."""
    for line in Path("/proc/net/tcp").read_text().splitlines():
        remote, tcp_state = line.split()[2:4]
        if remote.endswith(f":{2888:04X}") and tcp_state == "01":
            return socket.inet_ntoa(struct.pack("I", int(remote[:8], 16)))
    return "-"


def ask():
    with socket.create_connection(("127.0.0.1", 2181), timeout=2) as server:
        server.sendall(b"srvr")
        status = dict(line.strip().partition(": ")[::2] for line in server.makefile())
    if ALONE:
        return "leader" if "Mode" in status else "unknown"
    if status.get("Mode") == "leader":
        return f"leader {int(status['Zxid'], 16) >> 32}"
    epoch = Path(ENV["NODE_DIR"], "version-2/currentEpoch").read_text()
    return f"follower {epoch} {followed()}" if "Mode" in status else f"candidate {epoch}"


def state():
    ready = Path(ENV["NODE_DIR"], "ready")
    if ALONE:  # it waits for no other node, so it is `starting` in each life
        ready.unlink(missing_ok=True)
    while True:
        try:
            line = ask()
        except OSError:
            line = "unknown"
        if line.startswith(("leader", "follower")):
            ready.touch()
        print(line if ready.exists() else "starting")
        time.sleep(0.2)


def new_client():
    logging.disable()
    return KazooClient("127.0.0.1", timeout=3 if SHORT else 10,
                       connection_retry={"max_tries": -1, "max_delay": 0.5})


def write():
    client = new_client()
    client.start_async()
    for number in sys.stdin:
        if not client.connected:
            print("no")
            continue
        try:
            client.create_async(f"/writes/{int(number)}", makepath=True).get(timeout=2)
            print("yes")  # the node forwards it, and does not say to which leader
        except (KazooException, KazooTimeoutError):
            print("unknown")


def read():
    """After a write of its own, a session sees all earlier ones. `sync` asks no majority."""
    client = new_client()
    try:
        client.start(timeout=5)
        client.set_async("/writes", b"").get(timeout=5)
        print("\n".join(client.get_children_async("/writes").get(timeout=10)))
    except (KazooException, KazooTimeoutError):
        sys.exit(1)


{"version": version, "start": start, "state": state, "write": write, "read": read}[sys.argv[1]]()
