#!/usr/bin/env python3
# system: Redis with Sentinel
# install: sudo apt install redis-server python3
# check-options: yes
# nodes: 3
# minimum-nodes: 2
# failover: 3s 35s
# ports: 6379=redis 26379=redis
# actions: resign promote follow failover sentinel-reset remonitor join leave remove save load watch erase load-on load-off consume-on consume-off starve-on starve-off
# optional-target: failover remonitor consume-on
# required-target: follow remove
# manager: [sentinel]
# server: :6379
# kinds: monitor proxy
# outside-client: yes
# lookup: yes
# store-nodes: 1 3 5
# variables: REDIS_URL=redis://{host}:6379 REDIS_HOST={host} REDIS_PORT=6379 REDIS_ADDR={host}:6379
# cluster-variables: REDIS_SENTINELS={hosts:26379} REDIS_SENTINEL_MASTER=main REDIS_MASTER=main
# tools: command sentinel cli http signal file
# remedy lost-writes: see `min-replicas-to-write`
# remedy lost-on-restart: see `appendonly` and `appendfsync`, and let no master restart without its data
# remedy split-brain: see `min-replicas-to-write`
# remedy downtime: for a quicker failover, see `down-after-milliseconds`
"""Each member runs a Redis and a Sentinel, and a monitor only a Sentinel. The first member begins
as the master.

The client asks the nearest Sentinel for the master, and stays with it until a request fails.
A Redis that exits is started again, as by Debian's unit.
A proxy runs HAProxy, whose tcp-check looks for `role:master`.

Roles:
    leader      accepts a write
    refusing    is a master, but refuses writes
    follower    is a replica; `syncing` while it waits for a copy of the data
    monitor     runs only a Sentinel
    spare       runs nothing until `join`

Options:
    --NAME VALUE          a setting of redis.conf, or one of Sentinel's: quorum, failover-timeout,
                          down-after-milliseconds, parallel-syncs, master-reboot-down-after-period,
                          auth-user, auth-pass, sentinel-user, sentinel-pass, myid, announce-ip,
                          announce-port, resolve-hostnames, announce-hostnames, notification-script
                          and client-reconfig-script
    sentinel.NAME=VALUE   any other line of sentinel.conf, such as requirepass, user, rename-command
    sentinel=no           members run no Sentinel, or with A:sentinel=no only A runs none. Without
                          monitors this is plain replication: only `promote` or `failover` makes a
                          new master, and a client takes the nearest server that says it is one.
    C:upstream=B          C begins as a replica of the replica B, so that no Sentinel knows it
    masters=N             the Sentinels also watch main2 on port 6380, which begins on B, and so on.
                          These have no clients: see `+switch-master main2` and the tool `cli`.
    tls=yes               all connections use TLS, with a certificate that lasts for 30 days
    client-hosts=A        the clients write to this address, and ask no Sentinel
    client=subscribed     the clients also subscribe to +switch-master at each Sentinel, as Jedis
                          does, and leave the old master as soon as that is published
    consumer=COMMAND      what `consume-on` does: subscribe (the default), ssubscribe, blpop or
                          xreadgroup
    config=fresh          both files are written anew whenever the node starts, as in a container,
                          and name the first member as the master
    config=ask            the same, but they name the master of another Sentinel if one answers
    hostnames=yes         all know and announce each other by name, as is usual in Kubernetes
    D:join=manual         D begins as a spare
    load-mb=N             how much `load` writes

    ringleader -- redis --min-replicas-to-write 1 --down-after-milliseconds 5000
    ringleader -- redis --requirepass secret --masterauth secret --auth-pass secret
    ringleader --set kinds=C=monitor,D=monitor,E=monitor -- redis sentinel=no quorum=2

Passwords and ACLs do not lock the clients out. Wrong ones, like wrong IDs or announced addresses,
keep the servers apart. So with such options a scenario begins after 20 s even if they are.

Actions, where T is the target:
    resign              SENTINEL FAILOVER
    failover [T]        the FAILOVER command of Redis itself, of which no Sentinel is told
    promote, follow T   REPLICAOF NO ONE, and REPLICAOF T
    sentinel-reset      SENTINEL RESET on this node
    remonitor [T]       SENTINEL REMOVE on this node, and SENTINEL MONITOR of T, or of this node
    join                starts a spare, with the master that a Sentinel names
    remove T            resets all other Sentinels, so that they forget T, which has to be down
    leave               stops this node's servers and removes it; it is a spare then
    save, load          SAVE on this node; writes other keys to the master
    consume-on [T]      until consume-off, a consumer waits at the master, or always at T

A store of one node is a Redis alone, with its default settings: it saves its data when it is shut
down, and otherwise only now and then.

`watch` logs how this node sees each member, by the flags of this node's Sentinel: o_down, s_down,
disconnected, master or slave, whichever comes first here. One that is not listed is absent. `erase`
deletes the data under the running server. `load-on` repeats `load` until `load-off`.
"""
import os
import sys
import time

import ringleader_system as rl
from ringleader_system import ALONE, MEMBERS, NODE, NODES, PEERS, SHORT

PRODUCT = globals().get("PRODUCT", "Redis")  # the file of Valkey sets it
SERVER = f"{PRODUCT.lower()}-server"
REDIS, SENTINEL = 6379, 26379
SENTINEL_SETTINGS = ("quorum", "down-after-milliseconds", "failover-timeout", "parallel-syncs",
                     "master-reboot-down-after-period", "auth-user", "auth-pass",
                     "notification-script", "client-reconfig-script")  # for one master
SENTINEL_GLOBALS = ("myid", "sentinel-user", "sentinel-pass", "announce-ip", "announce-port",
                    "resolve-hostnames", "announce-hostnames")
SHORT_SETTINGS = {"down-after-milliseconds": 1000, "failover-timeout": 2000,
                  "min-replicas-max-lag": 2, "repl-diskless-sync-delay": 0}
SHORT_TILT_MS = 1000

HAS_SENTINEL = rl.take_option("sentinel", "yes", "no") == "yes" or NODE not in MEMBERS
CONFIG = rl.take_option("config", "keep", "fresh", "ask")
IS_SUBSCRIBED = rl.take_option("client", "asking", "subscribed") == "subscribed"
BY_NAME = rl.take_option("hostnames", "no", "yes") == "yes"
HOST = NODE if BY_NAME else rl.IP
NAME_SETTINGS = {"replica-announce-ip": NODE, "announce-ip": NODE, "resolve-hostnames": "yes",
                 "announce-hostnames": "yes"} if BY_NAME and not ALONE else {}
PART, LOAD_MB = rl.take_join_option(), rl.take_load_option()
SENTINEL_STARTED = rl.Mark("sentinel-started", "/run")
HAS_NO_SENTINELS, HAS_CHAIN = rl.Mark("has-no-sentinels"), rl.Mark("has-chain")
UPSTREAM = rl.take_option("upstream", "")
FURTHER_PORTS = {f"main{i + 1}": REDIS + i for i in range(1, rl.take_option("masters", 1))}
TLS, FEED = rl.RedisTls(REDIS, SENTINEL, *FURTHER_PORTS.values()), rl.RedisFeed()
PROXY = rl.Proxy(REDIS, [
    "option tcp-check", rf'tcp-check send "AUTH {rl.REDIS_USER} -\r\nINFO replication\r\n"',
    "tcp-check expect string role:master"])

# A node sets this mark if the name of one of its options contains one of these words.
MAY_STAY_APART = rl.Mark("may-stay-apart")
SEPARATING_WORDS = "pass", "auth", "user", "myid", "announce", "rename", "bind", "protected", "tls-"
APART_LIMIT_S = 20


def host_of(node):
    return node if BY_NAME else rl.address_of(node)


def ask(command, host=NODE, port=REDIS):
    return rl.ask_redis(host, port, command)


def order(command, host=NODE, port=REDIS):
    """An operator waits longer than a client."""
    return rl.ask_redis(host, port, command, timeout_s=10)


def sentinel_mark(node):
    return rl.Mark(f"has-sentinel-{node}")


def sentinel_nodes():
    return [node for node in NODES if sentinel_mark(node)]


def named_master(node):
    """Asks the node's Sentinel. If there are none at all, a master names itself."""
    if HAS_NO_SENTINELS:
        return host_of(node) if node in MEMBERS and ask("ROLE", node)[0] == "master" else None
    return ask("SENTINEL GET-MASTER-ADDR-BY-NAME main", node, SENTINEL)[0]


def masters():
    """The master according to each Sentinel that answers."""
    return filter(None, (rl.attempt(named_master, node) for node in (NODE, *PEERS)))


def nobody_answers():
    return rl.Refused(f"no {'master' if HAS_NO_SENTINELS else 'Sentinel'} answers")


def default_quorum():
    proxies = rl.began_as("proxy") if NODE else []
    return (len(NODES) - len(proxies)) // 2 + 1


def own_settings():
    if ALONE:
        return {}
    # 0 is the default of Redis. It is stated because it decides whether writes are lost.
    return {"quorum": default_quorum(), "min-replicas-to-write": 0,
            **(SHORT_SETTINGS if SHORT else {})}


def version():
    tilt = {"tilt-period": SHORT_TILT_MS} if SHORT and not ALONE else {}
    number = rl.output(SERVER, "--version").partition("v=")[2].split()[0]
    rl.print_version(f"{PRODUCT} {number}", {**own_settings(), **tilt})


def all_settings():
    return {**own_settings(), **NAME_SETTINGS, **rl.redis_options()}


def split_settings(settings):
    """Returns the settings of Redis, those of Sentinel for the master, and its other lines."""
    redis, watch, sentinel = {}, {}, {}
    for option, value in settings.items():
        name = option.removeprefix("sentinel.")
        if ALONE:
            redis[option] = value
        elif name in SENTINEL_SETTINGS or option.startswith("sentinel.rename-command "):
            watch[name] = value
        elif name in SENTINEL_GLOBALS:
            sentinel[f"sentinel {name}"] = value
        else:
            (redis if name == option else sentinel)[name] = value
    return redis, watch, sentinel


def acquaintances():
    """Sentinel would find the others by itself, but that takes up to ten seconds."""
    for node in rl.began_as("member")[1:]:
        yield f"known-replica main {host_of(node)} {REDIS}"
    for node in sentinel_nodes():
        who = "myid" if node == NODE else f"known-sentinel main {host_of(node)} {SENTINEL}"
        yield f"{who} {f'{NODES.index(node) + 1:02x}' * 20}"


def write_server_file(path, source, port, settings):
    follows = {} if source == HOST else {"replicaof": f"{source} {port}"}
    rl.write_lines(path, rl.redis_lines({"protected-mode": "no", **TLS.settings(port), **follows,
                                         **settings}))


def write_files(master, knows_others=False):
    redis, watch, others = split_settings(all_settings())
    write_server_file("redis.conf", host_of(UPSTREAM) if UPSTREAM else master, REDIS, redis)
    if ALONE:
        return

    quorum, members = watch.pop("quorum"), rl.began_as("member")
    lines = [f"monitor main {master} {REDIS} {quorum}"]
    lines += acquaintances() if knows_others else []
    for name, port in FURTHER_PORTS.items():
        first = host_of(members[(port - REDIS) % len(members)])
        os.makedirs(name, exist_ok=True)
        write_server_file(f"{name}/redis.conf", first, port, redis)
        lines.append(f"monitor {name} {first} {port} {quorum}")

    settings = {**TLS.settings(SENTINEL), **for_masters(watch), **others}
    rl.write_lines("sentinel.conf", [*(f"sentinel {line}" for line in lines),
                                     *rl.redis_lines(settings)])


def for_masters(watch):
    """Gives these settings the names that they have in sentinel.conf."""
    return {"sentinel {1} {0}{2}{3}".format(master, *name.partition(" ")): value
            for name, value in watch.items() for master in ("main", *FURTHER_PORTS)}


def introduce():
    """Tells the other nodes what they cannot see in their own options, and waits for theirs."""
    if HAS_SENTINEL and not (rl.SPARE if rl.WAS_READY else PART == "spare"):
        sentinel_mark(NODE).set()
    if any(word in name for name in rl.redis_options() for word in SEPARATING_WORDS):
        MAY_STAY_APART.set()
    if UPSTREAM:
        if UPSTREAM == NODE or UPSTREAM not in MEMBERS:
            sys.exit(f"invalid option upstream={UPSTREAM}: name another member, as in C:upstream=B")
        HAS_CHAIN.set()
    rl.require_same({"tls": bool(TLS), "masters": len(FURTHER_PORTS)})
    rl.begin_as("chained" if UPSTREAM and PART == "member" else PART)
    if rl.WAS_READY:
        return

    count = len(sentinel_nodes())
    has_quorum = {"quorum", "sentinel.quorum"} & set(rl.redis_options())
    if not count:
        HAS_NO_SENTINELS.set()
    elif count // 2 + 1 != default_quorum() and not has_quorum:
        sys.exit(f"not all nodes run a Sentinel, so give the quorum, as in quorum={count // 2 + 1}")


def prepare_files():
    """Once they exist, the two files remember who the master is."""
    first = host_of(rl.began_as("member")[0])
    if rl.WAS_READY and CONFIG != "keep":
        write_files(next(masters(), first) if CONFIG == "ask" else first)
    elif not os.path.exists("sentinel.conf"):
        write_files(first, knows_others=not MAY_STAY_APART)
        if first != HOST:  # a replica that comes too early loses a second
            rl.wait_until(lambda: rl.listens(first, REDIS), timeout_s=3, every_s=0.03)


def await_port(process, port, beside=None):
    """False if the process exits instead. In a node's first life that is due to the options, and the
    process beside it is then ended, so that the reason is the last line of the log."""
    rl.wait_until(lambda: process.poll() is not None or rl.listens(NODE, port), every_s=0.03)
    if process.returncode and not rl.WAS_READY:
        if beside:
            beside.kill()
            beside.wait()
        sys.exit(f"{PRODUCT} does not start with these options: {' '.join(rl.OPTIONS)}")
    return process.returncode is None


def sentinel_command():
    command = [SERVER, "sentinel.conf", "--sentinel"]
    if "RINGLEADER_LOGS" in os.environ:  # a silent Redis beside a Sentinel that talks is a sign
        command += ["--logfile", f"{os.environ['RINGLEADER_LOGS']}/{NODE}.sentinel.log"]
    return command


def tune_sentinel(sentinel, redis=None):
    """A Sentinel that was paused does nothing for 30 s. Redis 6 cannot change that."""
    if await_port(sentinel, SENTINEL, beside=redis) and SHORT:
        rl.attempt(ask, f"SENTINEL DEBUG tilt-period {SHORT_TILT_MS}", port=SENTINEL)


def manager():
    if not HAS_SENTINEL:
        sys.exit(f"{NODE} has no Sentinel")
    os.chdir(rl.NODE_DIR)
    sys.exit(rl.run_manager(sentinel_command(), on_start=tune_sentinel,
                            replaces_server=NODE not in MEMBERS))


def server():
    """start() brings Redis back within a second, unless it has become Redis itself."""
    if ALONE:
        os.chdir(rl.NODE_DIR)
        os.execvp(SERVER, [SERVER, "redis.conf"])


def start():
    import subprocess
    os.chdir(rl.NODE_DIR)
    if ALONE:
        write_files(HOST)
        os.execvp(SERVER, [SERVER, "redis.conf"])
    introduce()
    prepare_files()
    if NODE not in MEMBERS:
        sys.exit(rl.run_server(sentinel_command(), on_start=tune_sentinel))

    def add_others(redis):
        await_port(redis, REDIS)
        for name, port in FURTHER_PORTS.items():
            if not rl.listens(NODE, port):
                subprocess.Popen([SERVER, "redis.conf"], cwd=name)
        if HAS_SENTINEL and not SENTINEL_STARTED:
            SENTINEL_STARTED.set()
            tune_sentinel(subprocess.Popen(sentinel_command()), redis)

    sys.exit(rl.run_server([SERVER, "redis.conf"], restart=True, on_start=add_others))


def can_fail_over():
    replicas, sentinels = len(rl.began_as("member")) - 1, sentinel_nodes()
    if (UPSTREAM or not sentinels) and "link_status:down" in ask("INFO replication"):
        return False
    if NODE not in sentinels:
        return rl.listens(NODE, REDIS)
    for name in FURTHER_PORTS:
        if (len(ask(f"SENTINEL REPLICAS {name}", port=SENTINEL)) < replicas
                or len(ask(f"SENTINEL SENTINELS {name}", port=SENTINEL)) < len(sentinels) - 1):
            return False

    known = ask("SENTINEL REPLICAS main", port=SENTINEL)
    known += ask("SENTINEL SENTINELS main", port=SENTINEL)
    return (len(known) >= replicas + len(sentinels) - 1
            and all(one[one.index("flags") + 1] in ("slave", "sentinel") for one in known)
            and ask("INFO replication", named_master(NODE)).count("=online") == replicas)


def role():
    if NODE not in MEMBERS:
        return f"monitor - {named_master(NODE)}"
    try:
        kind, master, *details = ask("ROLE")
        if kind != "master":
            has_data = "connected" in details or not rl.redis_lacks_data(NODE, REDIS)
            return f"{'follower' if has_data else 'syncing'} - {master}"
        try:
            ask("DEL nothing")  # a write that changes nothing
        except rl.Refused:
            return "refusing"
    except (ConnectionResetError, BrokenPipeError):
        return role()  # Sentinel drops all clients when it changes a role
    return "leader"


def role_alone():
    try:
        ask("PING")
    except rl.Refused as error:
        if not str(error).startswith("NOAUTH"):  # with --requirepass
            raise
    return "leader"


def view():
    servers = [*ask("SENTINEL REPLICAS main", port=SENTINEL),
               ask("SENTINEL MASTER main", port=SENTINEL)]
    names, words = {rl.address_of(node): node for node in MEMBERS}, {}
    for server in servers:
        host, flags = (server[server.index(field) + 1] for field in ("ip", "flags"))
        words[names.get(host, host)] = next(
            flag for flag in ("o_down", "s_down", "disconnected", "master", "slave")
            if flag in flags.split(","))
    return words


def state():
    if ALONE:
        rl.report_roles(role_alone)
    limit_s, tells_voters = time.monotonic() + APART_LIMIT_S, MEMBERS != NODES

    def has_started():
        return (MAY_STAY_APART and time.monotonic() > limit_s) or can_fail_over()

    def role_and_voters():
        """Each Sentinel votes, also that of a monitor."""
        nonlocal tells_voters
        voters = sentinel_nodes()
        tells_voters = tells_voters or voters != NODES
        line = rl.follow_cascade(role()) if HAS_CHAIN or HAS_NO_SENTINELS else role()
        return line + f" voters={','.join(voters)}" * (tells_voters and bool(voters))

    rl.report_roles(role_and_voters, has_started, first_life_only=True)


class Client:
    """Stays with one master until a request fails, and then asks the Sentinels again."""

    def __init__(self):
        self.sentinels = PEERS if rl.OUTSIDE else [NODE, *PEERS]
        # After a restart the Sentinel here names the old master.
        self.master = rl.attempt(self.find_master, PEERS)
        self.addresses = rl.ClientLink(lambda host: host, rl.proxies())
        self.announced = []  # masters that a Sentinel has published since the last request
        for sentinel in NODES if IS_SUBSCRIBED else ():
            import threading
            threading.Thread(target=self.listen, args=[sentinel], daemon=True).start()

    def listen(self, sentinel):
        while True:
            try:
                for text in rl.redis_messages(sentinel, SENTINEL, "subscribe +switch-master"):
                    name, _, _, master, _ = text.split()
                    if name == "main":
                        self.announced.append(master)
            except rl.failures():
                pass
            time.sleep(1)

    def find_master(self, sentinels):
        for sentinel in sentinels:
            if master := rl.attempt(named_master, sentinel):
                if rl.OUTSIDE:  # it has none of its own, and prefers the last that has answered
                    self.sentinels = sorted(sentinels, key=lambda node: node != sentinel)
                return master
        raise nobody_answers()

    def ask(self, command):
        if rl.FIXED_HOSTS or self.addresses.hosts:
            with self.addresses as host:
                # Behind a proxy, only the server knows who it is.
                self.master = ask("CLIENT INFO", host).partition(" laddr=")[2].partition(":")[0]
                return ask(command, host)

        while self.announced:
            self.master = self.announced.pop(0)
        master, self.master = self.master or self.find_master(self.sentinels), None
        answer = ask(command, master)
        self.master = master
        return answer


def write():
    client = Client()

    def put(number):
        FEED.put(client.ask, number)
        rl.note_writable(client.master)
        return client.master

    rl.answer_writes(put)


def lookup():
    client = Client()

    def find(number):
        if NODE in MEMBERS and (rl.attempt(ask, "ROLE") or [""])[0] == "master":
            client.master = NODE
        if client.ask("ROLE")[0] != "master":
            client.master = None
            raise rl.Refused("it is a replica")
        return client.ask(f"SISMEMBER writes {number}") == "1", client.master

    rl.answer_lookups(find)


def read():
    """Of two Sentinels one is enough, or nothing could be read after a failover by hand."""
    if HAS_NO_SENTINELS and len(list(masters())) > 1:
        sys.exit("several masters answer")

    named, count = [], len(sentinel_nodes())
    majority = count // 2 + 1 if count > 2 else 1
    for master in masters():
        named.append(master)
        if named.count(master) == majority and ask("ROLE", master)[0] == "master":
            return rl.print_numbers(ask("SMEMBERS writes", master))
    sys.exit(1)


def resign(manner=""):
    if HAS_NO_SENTINELS:
        sys.exit("no node runs a Sentinel: call failover or promote instead")
    for sentinel in NODE, *PEERS:
        if rl.attempt(named_master, sentinel) == HOST:
            ask(f"SENTINEL FAILOVER main {manner}", sentinel, SENTINEL)
            return f"the Sentinel on {sentinel} has begun a failover"
    sys.exit(f"no Sentinel names {NODE} as the master")


def coordinated_failover():
    """Only Valkey has this."""
    return resign("COORDINATED")


def failover():
    order(f"FAILOVER TO {host_of(rl.TARGET)} {REDIS}" if rl.TARGET else "FAILOVER")
    return f"{NODE} has begun to hand over"


def promote():
    order("REPLICAOF NO ONE")
    return f"{NODE} is a master"


def follow():
    order(f"REPLICAOF {host_of(rl.TARGET)} {REDIS}")
    return f"{NODE} is a replica of {rl.TARGET}"


def sentinel_reset(node=NODE):
    ask("SENTINEL RESET main", node, SENTINEL)
    return f"the Sentinel on {node} has forgotten all replicas and Sentinels"


def remonitor():
    master = host_of(rl.TARGET or NODE)
    watch = split_settings(all_settings())[1]
    commands = ["REMOVE main", f"MONITOR main {master} {REDIS} {watch.pop('quorum')}",
                *(f"SET main {name} {value}" for name, value in watch.items())]
    for command in commands:
        order(f"SENTINEL {command}", port=SENTINEL)
    return f"the Sentinel on {NODE} monitors {rl.TARGET or NODE}"


def present_master():
    for master in masters():
        return master
    raise nobody_answers()


def join():
    rl.require_spare()
    os.chdir(rl.NODE_DIR)
    write_files(present_master())
    if HAS_SENTINEL:
        sentinel_mark(NODE).set()
    rl.end_spare()
    return f"{NODE} starts"


def remove(node=rl.TARGET):
    if rl.listens(node, REDIS) or rl.listens(node, SENTINEL):
        sys.exit(f"{node} still runs, and would be found again")
    sentinel_mark(node).clear()
    done = [other for other in sentinel_nodes() if rl.attempt(sentinel_reset, other)]
    return f"these Sentinels were reset: {', '.join(done) or 'none'}"


def leave():
    rl.become_spare()
    for port in SENTINEL, *FURTHER_PORTS.values():
        rl.attempt(order, "SHUTDOWN", port=port)  # it does not answer
    SENTINEL_STARTED.clear()
    return remove(NODE)


def save():
    order("SAVE")
    return f"{NODE} has saved its data"


def load():
    master = NODE if ALONE else present_master()
    return rl.load(LOAD_MB, lambda key, text: order(f"SET {key} {text}", master))


rl.main(version, start, state, write, lookup, read, resign, coordinated_failover, manager,
        server, failover, promote, follow, sentinel_reset, remonitor, join, remove, leave, save,
        load, *FEED.actions(lambda: NODE if rl.KIND == "proxy" else present_master()),
        rl.watch_action(view), rl.erase_action("*.rdb", "appendonly*"),
        *rl.steady_load_actions(load), proxy=PROXY,
        tools={"command": rl.redis_tool(REDIS), "sentinel": rl.redis_tool(SENTINEL),
               "cli": rl.program_tool(f"{PRODUCT.lower()}-cli", *TLS.cli_flags)})
