#!/usr/bin/python3
# system: ZooKeeper
# install: sudo apt install zookeeper python3-kazoo
# check-options: yes
# nodes: 3
# minimum-nodes: 2
# failover: 4s 12s
# ports: 3888=zookeeper-vote 2888=zookeeper-quorum 2181=client
# actions: join leave remove load watch erase consume-on consume-off lease-on lease-off starve-on starve-off
# optional-target: consume-on lease-on
# required-target: remove
# server: QuorumPeerMain
# outside-client: yes
# lookup: yes
# store-nodes: 1 3 5
# variables: ZOOKEEPER_HOSTS={hosts:2181} ZOOKEEPER_CONNECT={hosts:2181} ZK_HOSTS={hosts:2181}
# tools: four-letter zkcli http signal file
# remedy downtime: for a quicker failover, see `tickTime` and `syncLimit`
"""A ZooKeeper ensemble.

A node counts as the leader if `srvr` says so. A partitioned leader says so for another syncLimit
ticks, but acknowledges no write. The term is read from the file currentEpoch, because a follower's
Zxid can hold an old one.

The client is kazoo, and creates one znode for each write. It asks only its own node, because kazoo
would wait a whole session timeout for a node that does not answer. The one outside knows all nodes.
A lookup is a plain read, which any node answers from its own copy. ZooKeeper has no switchover.
The log tells of the writer's session: `client: the session is SUSPENDED`, LOST or CONNECTED.

Roles: leader, follower, candidate (it serves nobody), observer, exited, and spare.

Options:
    NAME=VALUE              a line of zoo.cfg. A name that ZooKeeper does not know is no error:
                            it becomes the system property zookeeper.NAME.
    D:peerType=observer     D is an observer, also in the files of the others
    session-timeout-ms=N    what the clients ask for: by default 10000, with short timeouts 3000
    D:join=manual           D begins as a spare, which runs no server and is in nobody's file
    load-mb=N               how much `load` writes
    client-hosts=A,B        the only servers to which the clients write

    ringleader -- zookeeper tickTime=1000 syncLimit=2

Actions, where T is the target:
    join              adds this spare, and starts it
    remove T, leave   removes T, or this node, which is a spare then
    load              creates other znodes
    consume-on [T]    until consume-off, a client watches the children of /writes. It knows all
                      servers, and begins with this one or with T.
    lease-on [T]      until lease-off, such a client holds the ephemeral znode /leases/NODE. It logs
                      `lease is held`, `lease is lost`, or `lease is taken` by an earlier session.
    watch             logs how this server's configuration lists each member: as participant or
                      observer, or as the leader that it follows. One that is not listed is absent.
    erase             deletes the snapshots and logs under the running server

With reconfigEnabled=true, members are added and removed by `reconfig`. Otherwise only the list in
zoo.cfg changes, which each server reads when it is next started.

A store of one node is a standalone server, with the default timeouts. It needs no kazoo.
"""
import os
import socket
import struct
import sys
import time

import ringleader_system as rl
from ringleader_system import ALONE, NODE_DIR, NODES

SHORT = rl.SHORT and not ALONE
TIMEOUTS = {"tickTime": 2000, "initLimit": 10, "syncLimit": 5}
if SHORT:
    TIMEOUTS.update({"tickTime": 400, "cnxTimeout": 1000,
                     "fastleader.maxNotificationInterval": 1000})
SESSION_TIMEOUT_MS = rl.take_option("session-timeout-ms", 3000 if SHORT else 10000)
PART, LOAD_MB = rl.take_join_option(), rl.take_load_option()
OBSERVES, IS_DYNAMIC = "peerType=observer" in rl.OPTIONS, "reconfigEnabled=true" in rl.OPTIONS
HAS_CHANGED = rl.Mark("members-have-changed")
JARS = "/usr/share/java"


def version():
    import glob
    jars = glob.glob(f"{JARS}/zookeeper-[0-9]*.jar") or sys.exit("ZooKeeper is missing")
    rl.require("java")
    if not ALONE:
        new_client()
    rl.print_version(f"ZooKeeper {jars[0].removesuffix('.jar').split('-')[1]}", TIMEOUTS)


def entry_path(node):
    """The list of servers is kept as a shared file for each line."""
    return f"{rl.SHARED_DIR}/server-{node}"


def own_entry():
    return f"server.{rl.NUMBER}={rl.NODE}:2888:3888" + ":observer" * OBSERVES + ";2181" * IS_DYNAMIC


def server_lines():
    """With dynamic reconfiguration, ZooKeeper moves them to a file of its own."""
    old_lines = (rl.attempt(rl.read_text, "zoo.cfg") or "").splitlines()
    entries = (own_entry() if node == rl.NODE else rl.attempt(rl.read_text, entry_path(node))
               for node in NODES)
    return ([line for line in old_lines if IS_DYNAMIC and line.startswith("dynamicConfigFile=")]
            or [entry.strip() for entry in entries if entry])


def write_files():
    lines = [f"dataDir={NODE_DIR}", "clientPort=2181", "admin.enableServer=false",
             "4lw.commands.whitelist=*"]
    if not ALONE:
        lines += [*server_lines(), "standaloneEnabled=false"]
    if IS_DYNAMIC:  # or only a superuser may reconfigure
        lines.append("skipACL=yes")
    if SHORT:  # it is 20 ticks, and short ones must not shorten the session that a client asks for
        lines.append("maxSessionTimeout=40000")
    lines += [f"{name}={value}" for name, value in TIMEOUTS.items()]
    rl.write_lines("zoo.cfg", lines + rl.OPTIONS)  # the last line counts
    rl.write_lines("myid", [rl.NUMBER])


def check_options():
    for option in rl.OPTIONS:
        key, _, value = option.partition("=")
        if not value or key.startswith("-"):
            sys.exit(f"invalid option {option}: write NAME=VALUE, as in zoo.cfg")
        if key in ("tickTime", "initLimit", "syncLimit") and not value.isdigit():
            sys.exit(f"invalid option {option}: the value must be a whole number")


def start():
    os.chdir(NODE_DIR)
    if PART != "spare" and not rl.WAS_READY:
        rl.write_lines(entry_path(rl.NODE), [own_entry()])
    rl.begin_as(PART)
    write_files()
    sys.exit(rl.run_server([
        "java", "-Xms32m", "-XX:-UsePerfData", "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1",
        "-Djava.net.preferIPv4Stack=true",
        "-Dorg.slf4j.simpleLogger.showShortLogName=true",
        "-Dorg.slf4j.simpleLogger.showDateTime=true",
        "-Dorg.slf4j.simpleLogger.dateTimeFormat=yyyy-MM-dd HH:mm:ss,SSS",
        "-cp", f"{JARS}/zookeeper.jar:{JARS}/slf4j-simple.jar",
        "org.apache.zookeeper.server.quorum.QuorumPeerMain", "./zoo.cfg"]))


def followed():
    """No status names the leader, but a follower has an established connection to its port 2888."""
    for line in rl.read_text("/proc/net/tcp").splitlines():
        remote, tcp_state = line.split()[2:4]
        if remote.endswith(f":{2888:04X}") and tcp_state == "01":
            return socket.inet_ntoa(struct.pack("I", int(remote[:8], 16)))
    return "-"


def send_word(word):
    with socket.create_connection(("127.0.0.1", 2181), timeout=2) as server:
        server.sendall(word.encode())
        return server.makefile().read()


def ask(word, separator):
    return dict(line.strip().partition(separator)[::2] for line in send_word(word).splitlines())


def voters():
    settings = ask("conf", "=") if HAS_CHANGED else {}
    names = [node for i, node in enumerate(NODES, 1)
             if ":participant" in settings.get(f"server.{i}", "")]
    return f" voters={','.join(names)}" if names else ""


def role():
    status = ask("srvr", ": ")
    if ALONE:
        return "leader" if "Mode" in status else None
    if status.get("Mode") == "leader":
        return f"leader {int(status['Zxid'], 16) >> 32}{voters()}"
    epoch = rl.read_text(f"{NODE_DIR}/version-2/currentEpoch")
    if status.get("Mode") in ("follower", "observer"):
        return f"{status['Mode']} {epoch} {followed()}{voters()}"
    return None if OBSERVES else f"candidate {epoch}"


def view():
    settings, words = ask("conf", "="), {}
    if "serverId" not in settings:
        raise rl.Failed("it serves no requests")
    leader = rl.IP if ask("srvr", ": ").get("Mode") == "leader" else followed()
    for i, node in enumerate(NODES, 1):
        if entry := settings.get(f"server.{i}"):
            listed = "observer" if ":observer" in entry else "participant"
            words[node] = "leader" if rl.address_of(node) == leader else listed
    return words


def state():
    if ALONE:  # it waits for no other node, so it is `starting` in each life
        rl.report_roles(role)
    rl.report_roles(role, can_fail_over=lambda: "Mode" in ask("srvr", ": "))


def new_client(hosts=NODES if rl.OUTSIDE else ("127.0.0.1",), **keywords):
    import logging

    from kazoo.client import KazooClient
    from kazoo.exceptions import KazooException
    from kazoo.handlers.threading import KazooTimeoutError
    rl.add_failures(KazooException, KazooTimeoutError)
    logging.disable()
    return KazooClient(",".join(hosts), timeout=SESSION_TIMEOUT_MS / 1000,
                       connection_retry={"max_tries": -1, "max_delay": 0.5}, **keywords)


def connected(client):
    if not client.connected:
        raise rl.Refused("the client has no connection")
    return client


def write():
    rl.note_writable(rl.HOME[0])  # any server takes writes
    client = new_client(rl.FIXED_HOSTS) if rl.FIXED_HOSTS else new_client()
    client.add_listener(lambda change: rl.log_client(f"the session is {change}"))
    client.start_async()

    def put(number):
        """The node forwards it, and does not say to which leader."""
        connected(client).create_async(f"/writes/{number}", makepath=True).get(timeout=2)

    rl.answer_writes(put)


def lookup():
    client = new_client()
    client.start_async()

    def find(number):
        status = connected(client).exists_async(f"/writes/{number}").get(timeout=1)
        return status is not None, None if rl.OUTSIDE else rl.NODE

    rl.answer_lookups(find)


def read():
    """After a write of its own, a session sees all earlier ones. `sync` asks no majority."""
    client = new_client()
    client.start(timeout=5)
    client.set_async("/writes", b"").get(timeout=5)
    rl.print_numbers(client.get_children_async("/writes").get(timeout=10))


def lasting_client(label):
    """kazoo itself moves on to another server, and replaces a session that has expired."""
    def log_failure(change):
        if change != "CONNECTED":
            rl.log_line(f"{label} fails: the session is {change}")

    client = new_client(rl.target_first(), randomize_hosts=False)
    client.add_listener(log_failure)
    client.start_async().wait()
    return client


def receive(_):
    import queue
    listings = queue.SimpleQueue()
    lasting_client("consumer").ChildrenWatch("/writes", listings.put)
    known = set(listings.get())
    while True:
        before, known = known, set(listings.get())
        yield from known - before


def hold_lease():
    client, path, was_held = lasting_client("lease"), f"/leases/{rl.NODE}", False

    def check():
        nonlocal was_held
        status = connected(client).exists(path)
        if not (session := client.client_id):
            return
        is_held = status and status.ephemeralOwner == session[0]
        if was_held and not is_held:
            rl.log_line("lease is lost")
        was_held = is_held

        if status:
            rl.log_line("lease is held" if is_held else "lease is taken")
        else:
            client.create(path, ephemeral=True, makepath=True)
            was_held = True

    while True:
        rl.attempt(check)
        time.sleep(1)


def reconfigure(hosts, joining=None, leaving=None):
    HAS_CHANGED.set()
    if IS_DYNAMIC:
        client = new_client(hosts)
        client.start(timeout=20)
        client.reconfig(joining, leaving, new_members=None)


def join():
    rl.require_spare()
    os.chdir(NODE_DIR)
    rl.write_lines(entry_path(rl.NODE), [own_entry()])
    rl.attempt(os.unlink, "zoo.cfg")
    write_files()
    rl.end_spare()
    if IS_DYNAMIC:
        rl.wait_until(lambda: "Mode" in ask("srvr", ": "), timeout_s=30)
    reconfigure(rl.PEERS, joining=own_entry())
    return f"{rl.NODE} is in the list of servers"


def remove(node=rl.TARGET):
    reconfigure([other for other in NODES if other != node], leaving=str(NODES.index(node) + 1))
    rl.attempt(os.unlink, entry_path(node))
    return f"{node} is no longer in the list of servers"


def leave():
    said = remove(rl.NODE)
    rl.become_spare()
    return said


def load():
    client = new_client()
    client.start(timeout=20)
    return rl.load(LOAD_MB, lambda key, text: client.create(f"/load/{key}", text.encode(),
                                                            makepath=True))


ZKCLI = ["java", "-XX:-UsePerfData", "-cp", f"{JARS}/zookeeper.jar:{JARS}/commons-cli.jar",
         "org.apache.zookeeper.ZooKeeperMain", "-server", "127.0.0.1:2181"]

rl.main(version, check_options, start, state, write, lookup, read, join, leave, remove, load,
        rl.watch_action(view), rl.erase_action("version-2/log.*", "version-2/snapshot.*"),
        *rl.consumer_actions(receive), *rl.background_actions("lease", hold_lease),
        rl.server_verb(),
        tools={"four-letter": send_word, "zkcli": rl.program_tool(*ZKCLI)})
