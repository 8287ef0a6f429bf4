#!/usr/bin/python3
# system: PostgreSQL with Patroni
# install: sudo apt install patroni postgresql etcd-server python3-etcd
# check-options: yes
# nodes: 3
# minimum-nodes: 2
# failover: 10s 40s
# ports: 5432=postgres 2380=etcd 2379=http 8008=http 2181=zookeeper 2888=zookeeper-quorum 3888=zookeeper-vote 8300=consul 8301=gossip 2222=raft
# kinds: witness proxy
# actions: resign promote pg-promote restart reinit maintenance-on maintenance-off join leave follow stop-etcd start-etcd clear-dcs pause-replication resume-replication load alter-table begin lock commit watch erase expire-lock stop-dcs start-dcs start-services promote-cluster demote-cluster starve-on starve-off
# optional-target: resign follow
# manager: patroni.yml
# server: data --config-file
# stop-server: SIGINT
# outside-client: yes
# lookup: yes
# fencing: yes
# variables: DATABASE_URL=postgresql://postgres@{hosts:5432}/postgres?target_session_attrs=read-write
# tools: sql patronictl pg_ctl pg_recvlogical pg_receivewal pg_basebackup pgbench etcdctl consul pgbouncer http signal file
# remedy lost-writes: see `synchronous_mode`
# remedy lost-on-restart: see `synchronous_commit` and `fsync`
# remedy split-brain: see `synchronous_mode` and `watchdog`
# remedy downtime: for a quicker failover, see `ttl` and `loop_wait`
"""Each member runs PostgreSQL, Patroni and the store (DCS), by default etcd. A witness runs only
the store.

A node counts as the leader if its database is not in recovery. `patronictl list` is not used,
because it shows one leader even while two databases accept writes. The term is the timeline ID.
The client inserts one row for each write. It stays with the first writable database that it finds.
On a node that has lost its disk, the member of etcd is replaced before Patroni starts.
A proxy runs HAProxy, which checks /primary of Patroni's REST API.
Its options are proxy-inter-ms, proxy-fall, proxy-rise, proxy-sessions and proxy-balance.
The roles are leader, follower, exited, spare, witness, store, store-leader and proxy.

Actions:
    resign               patronictl switchover
    promote              patronictl failover, with this node as the candidate
    pg-promote           pg_promote(), of which Patroni is not told
    restart, reinit      patronictl restart, and reinit --force
    maintenance-on       patronictl pause
    maintenance-off      patronictl resume
    join, leave          starts Patroni on a spare; stops it, and the node is a spare
    follow               sets the tag replicatefrom to the target, or without one removes it
    stop-dcs, start-dcs  shuts down only the store or Consul agent of this node, and starts it;
                         stop-etcd and start-etcd are the same
    start-services       starts Patroni after a boot with autostart=no
    promote-cluster      removes standby_cluster from the settings of this node's cluster
    demote-cluster       makes this node's cluster a standby of the other
    clear-dcs            deletes all of the cluster's keys, as patronictl remove does
    expire-lock          deletes only the leader key
    pause-replication    pg_wal_replay_pause()
    resume-replication   pg_wal_replay_resume()
    load                 writes `load-mb=32` megabytes into another table
    alter-table          rewrites that table
    begin, lock, commit  a long transaction, one that locks the clients' table, and their end

Options:
    D:join=manual        D is a spare until `join`, and has no etcd of its own
    C:upstream=B         C is a cascading standby of B
    C:tags.NAME=VALUE    a tag, such as nofailover, nosync or clonefrom
    local.PATH=YAML      a setting of patroni.yml, such as C:local.name=B or
                         C:local.postgresql.parameters.work_mem=1MB
    C,D:cluster=standby  these form a standby cluster, with a store of its own unless that is apart.
                         Its leader has the role follower.
    dcs=zookeeper        needs the packages zookeeper and python3-kazoo
    dcs=consul           needs python3-consul, and consul on the PATH, as from conda-forge.
                         Patroni uses the agent beside it, which is a server or a client.
    dcs=raft             Patroni's own, which needs python3-pysyncobj. It has neither clear-dcs nor
                         expire-lock, and a witness runs patroni_raft_controller.
    dcs.NAME=VALUE       a flag of etcd, a line of zoo.cfg, or a setting of the Consul agent
    etcd=apart           only witnesses run etcd, and have the roles `store` and `store-leader`;
                         likewise zookeeper=apart and consul=apart
    etcd-hosts=all       Patroni is given all of etcd's nodes, even if it has one beside it;
                         likewise zookeeper-hosts=all
    etcd-api=v2          Patroni uses etcd's old API, which etcd 3.6 no longer has
    watchdog=required    or automatic: a watchdog reboots the node, which meets `expect fenced`.
                         Its timeout is half the ttl, unless you set local.watchdog.safety_margin.
    watchdog-device=no   Patroni cannot open that watchdog
    autostart=no         a node that boots again is `exited`, and runs only its store
    archive=on           or always: a shared WAL archive, with archive_command and restore_command
    hook.NAME=5s,fail    a script that is ok, fails, hangs or takes so long: write ok, fail, hang or
                         5s. NAME is pre_promote, on_start, on_stop, on_restart, on_reload,
                         on_role_change, archive_command or restore_command.
    password=TEXT        standbys connect as `replicator`, with the password that their node has
    hba=LINE;LINE        the first lines of pg_hba.conf
    pgbouncer.NAME=VALUE PgBouncer runs on each member, behind the proxy: try pool_mode=transaction
    log-level=debug      for Patroni, whose log then has tracebacks, and `info` for etcd
    init=FILE            SQL that psql runs once on the first primary

Any other OPTION is one of Patroni's dynamic SETTINGS, as for `patronictl edit-config --set`:

    ringleader -- patroni synchronous_mode=true ttl=20 postgresql.use_pg_rewind=false
    ringleader --set kinds=C=witness,D=witness,E=witness -- patroni etcd=apart failsafe_mode=true

`watch` logs how this node sees each member, by this Patroni's /cluster: leader for the holder of
the lock, or else a state such as streaming, running, starting or stopped. One that is not listed is
absent. `erase` deletes the data under the running server.
"""
import os
import sys

import ringleader_system as rl
from ringleader_system import IP, NODE, NODE_DIR, SHORT

PART, INIT = rl.take_join_option(), rl.take_init_option()
UPSTREAM = rl.take_option("upstream", "")
DCS = rl.take_option("dcs", "etcd", "zookeeper", "consul", "raft")
DCS_SETTINGS = rl.take_prefixed("dcs.")
DCS_APART = rl.take_option(DCS, "beside", "apart") == "apart"
ALL_DCS_HOSTS = rl.take_option(f"{DCS}-hosts", "local", "all") == "all"
IS_STANDBY = rl.take_option("cluster", "main", "standby") == "standby"
SCOPE = "standby" if IS_STANDBY else "ring"
WATCHDOG = rl.take_option("watchdog", "off", "automatic", "required")
HAS_WATCHDOG_DEVICE = rl.take_option("watchdog-device", "yes", "no") == "yes"
AUTOSTART = rl.take_option("autostart", "yes", "no") == "yes"
LOCAL_SETTINGS = rl.take_prefixed("local.")
CALLBACKS = "on_start", "on_stop", "on_restart", "on_reload", "on_role_change"
HOOKS = rl.Hooks("pre_promote", *CALLBACKS, *rl.WalArchive.HOOKS)
ARCHIVE, ACCESS, POOLER = rl.WalArchive(HOOKS), rl.PostgresAccess("replicator"), rl.PgBouncer()
OLD_API = rl.take_option("etcd-api", "v3", "v2") == "v2"
DEBUG = rl.take_option("log-level", "info", "debug") == "debug"
FOLLOWED = f"{NODE_DIR}/followed"  # the target of the last `follow`
DCS_PID, WATCHDOG_DEVICE = "/run/dcs.pid", "/run/watchdog"
SETTINGS = ("ttl=", "loop_wait=", "retry_timeout=", "failsafe_mode=", "check_timeline=",
            "synchronous_mode=", "synchronous_mode_strict=", "synchronous_node_count=",
            "slots.", "ignore_slots=", "standby_cluster.", "max_timelines_history=",
            "maximum_lag_on_", "primary_st", "master_st", "postgresql.", "tags.")  # how they begin
TIMEOUTS = ["ttl=5", "loop_wait=1", "retry_timeout=2",
            "postgresql.parameters.wal_retrieve_retry_interval=1s"] if SHORT else []
ETCD_TIMEOUTS = ["--election-timeout=500"] if SHORT else []
PATRONI = [*rl.not_root(), "patroni", "patroni.yml"]  # PostgreSQL refuses root


def version():
    from importlib import metadata, util
    rl.require("etcd")
    rl.Postgres.library()
    if not util.find_spec("etcd"):
        sys.exit("the Python module of etcd is missing")
    postgres = rl.output(f"{rl.postgres_programs()}/postgres", "--version").split()[2]
    rl.print_version(f"PostgreSQL {postgres}, Patroni {metadata.version('patroni')}", [
        "synchronous_mode=false",  # Patroni's default, which decides whether writes can be lost
        *TIMEOUTS, *(flag.replace("--", "etcd.") for flag in ETCD_TIMEOUTS)])


# ---- configuration ----

def settings():
    """As in Debian's template, an old primary is rewound or copied anew."""
    return as_tree(["check_timeline=true", "postgresql.use_pg_rewind=true",
                    "postgresql.remove_data_directory_on_rewind_failure=true",
                    *TIMEOUTS, *rl.OPTIONS])


def dynamic_options():
    """Returns those that the store keeps for the whole cluster, by name."""
    return {name: value for name, value in rl.named_options().items()
            if not name.startswith("tags.")}


def as_tree(options):
    import yaml
    result = {}
    for option in options:
        if not option.startswith(SETTINGS) or "=" not in option:
            sys.exit(f"invalid option {option}: try ttl=20 or postgresql.parameters.NAME=VALUE")
        path, value = option.split("=", 1)
        if path in ("ttl", "loop_wait", "retry_timeout") and not value.isdigit():
            sys.exit(f"invalid option {option}: the value must be a whole number of seconds")
        set_path(result, path, yaml.safe_load(value))
    return result


def set_path(tree, path, value):
    """The name of one of PostgreSQL's parameters may have dots of its own."""
    *parents, key = path.split(".", 2 if path.startswith("postgresql.parameters.") else -1)
    for parent in parents:
        tree = tree.setdefault(parent, {})
        if not isinstance(tree, dict):
            sys.exit(f"invalid option {path}: {parent} can only be given as a whole")
    tree[key] = value


def other_cluster():
    """Returns the section standby_cluster by which this cluster follows the other."""
    nodes = rl.began_as("member" if IS_STANDBY else "standby")
    if not nodes:
        sys.exit("there is no other cluster: that needs an option such as C,D:cluster=standby")
    return {"host": ",".join(nodes), "port": 5432}


def local_settings():
    """Returns what the options change in patroni.yml, by path."""
    import yaml
    result = {}
    for name, value in ARCHIVE.settings().items():
        section = "recovery_conf" if name == "restore_command" else "parameters"
        result[f"postgresql.{section}.{name}"] = value

    for name in HOOKS.given.keys() - ARCHIVE.HOOKS:
        section = "postgresql.callbacks" if name in CALLBACKS else "postgresql"
        result[f"{section}.{name}"] = HOOKS.script(name)
    if ACCESS.password:
        result["postgresql.authentication.replication.password"] = ACCESS.password

    for path, value in LOCAL_SETTINGS.items():
        try:
            result[path] = yaml.safe_load(value) if isinstance(value, str) else value
        except yaml.YAMLError:
            sys.exit(f"invalid option local.{path}: the value is no YAML")

    # No option may choose another device, which would reset the real machine.
    return {**result, "watchdog.driver": "testing", "watchdog.device": WATCHDOG_DEVICE}


def configuration():
    import shlex
    import yaml
    programs, dynamic = rl.postgres_programs(), settings()
    tags = dynamic.pop("tags", {})
    if upstream := (rl.attempt(rl.read_text, FOLLOWED) or UPSTREAM).strip():
        if upstream not in rl.MEMBERS or upstream == NODE:
            sys.exit(f"invalid option upstream={upstream}: that is no other member")
        tags["replicatefrom"] = upstream

    standby_cluster = dynamic.pop("standby_cluster", {})
    if IS_STANDBY:
        dynamic["standby_cluster"] = {**other_cluster(), **standby_cluster}
    elif standby_cluster and not rl.WAS_READY:
        sys.exit("invalid option: standby_cluster is only for the nodes that have cluster=standby")

    tree = {
        "scope": SCOPE, "name": NODE, "tags": tags, **STORE.section(),
        "log": {"level": "DEBUG" if DEBUG else "INFO", "traceback_level": "DEBUG"},
        "watchdog": {"mode": WATCHDOG, "safety_margin": -1},
        "restapi": {"listen": "0.0.0.0:8008", "connect_address": f"{IP}:8008"},
        "bootstrap": {"dcs": dynamic, "initdb": ["no-sync", "no-locale", {"wal-segsize": "1"}],
                      "post_bootstrap": shlex.join(rl.postgres_schema_command(INIT))},
        "postgresql": {
            "listen": "0.0.0.0:5432", "connect_address": f"{IP}:5432", "bin_dir": programs,
            "data_dir": f"{NODE_DIR}/data", "pgpass": f"{NODE_DIR}/pgpass",
            "basebackup": ["no-sync", {"checkpoint": "fast"}],
            "pg_hba": ACCESS.hba_lines(),
            "authentication": {"superuser": {"username": "postgres"},
                               "replication": {"username": ACCESS.user}},
            "parameters": {"unix_socket_directories": "/run"}}}
    for name in "pg_hba", "basebackup":  # these defaults would hide a dynamic setting
        if name in dynamic["postgresql"]:
            del tree["postgresql"][name]
    for path, value in local_settings().items():
        set_path(tree, path, value)
    return yaml.dump(tree)


# ---- the stores ----

def dcs_nodes():
    """Returns the servers of this cluster's store."""
    if not DCS_APART:
        return rl.began_as("standby") if IS_STANDBY else rl.began_as("member", "witness")
    return rl.began_as("witness") or sys.exit(
        f"invalid option {DCS}=apart: it needs a node such as --set kinds=D=witness")


def nearest_dcs_node():
    return NODE if NODE in dcs_nodes() else dcs_nodes()[0]


def dcs_addresses(port):
    """Returns those that the Patroni of this node is given."""
    nodes = [NODE] if NODE in dcs_nodes() and not ALL_DCS_HOSTS else dcs_nodes()
    return [f"{IP if node == NODE else node}:{port}" for node in nodes]


def require_module(name):
    from importlib import util
    if not util.find_spec(name):
        sys.exit(f"the Python module {name} is not installed: sudo apt install python3-{name}")


class Store:
    """Each kind also has section(), its part of patroni.yml; command(), which runs it on this node;
    serves(node); leads(); and delete(path), which tells whether there was such a key or folder."""

    def check(self):
        """Ends the file if something is not installed, or an option does not fit."""

    def runs_here(self):
        return NODE in dcs_nodes()

    def spawn(self, *flags):
        """Waits until a new one serves, or else Patroni would sleep for 5 s. Tells whether it runs.
        A node's SIGTERM must not reach it, because Patroni needs it for a switchover."""
        import subprocess
        has_data = os.path.exists(DCS)
        process = subprocess.Popen([*self.command(), *flags], start_new_session=True)
        rl.write_lines(DCS_PID, [process.pid])
        rl.wait_until(lambda: process.poll() is not None or has_data or self.serves(NODE))
        return process.returncode is None

    def start(self):
        if not self.spawn():
            sys.exit(1)


class Etcd(Store):
    def section(self):
        hosts = dcs_addresses(2379)
        return {"etcd" if OLD_API else "etcd3":
                {"hosts": hosts} if hosts[1:] else {"host": hosts[0]}}

    def command(self):
        return ["etcd", "--name", NODE, "--data-dir=etcd", "--logger=zap",
                f"--log-level={'info' if DEBUG or rl.KIND == 'witness' else 'error'}",
                f"--listen-peer-urls=http://{IP}:2380",
                f"--initial-advertise-peer-urls=http://{NODE}:2380",
                "--listen-client-urls=http://0.0.0.0:2379",
                f"--advertise-client-urls=http://{IP}:2379",
                "--pre-vote", *ETCD_TIMEOUTS, *["--enable-v2"] * OLD_API,
                *(f"--{name}={rl.as_text(value)}" for name, value in DCS_SETTINGS.items())]

    def start(self):
        import shutil
        nodes = dcs_nodes()
        if self.spawn("--initial-cluster", ",".join(f"{one}=http://{one}:2380" for one in nodes)):
            return
        if not rl.WAS_READY or nodes == [NODE]:
            sys.exit(1)

        shutil.rmtree("etcd", ignore_errors=True)  # the others know it, but it has lost its disk
        others = [node for node in nodes if node != NODE]
        self.spawn(*rl.wait_until(lambda: rl.replace_etcd_member(others)))

    def serves(self, node):
        return "." in rl.ask_http(node, 2379, "/version")["etcdcluster"]

    def leads(self):
        status = rl.ask_http(NODE, 2379, "/v3/maintenance/status", {})
        return status.get("leader") == status["header"]["member_id"]

    def delete(self, path):
        from base64 import b64encode
        host = nearest_dcs_node()
        if OLD_API:
            return rl.ask_http(host, 2379, f"/v2/keys{path}?recursive=true", method="DELETE",
                               timeout_s=10)

        keys = {"key": b64encode(path.encode()).decode(),
                "range_end": b64encode(f"{path}0".encode()).decode()}  # 0 comes after the slash
        return "deleted" in rl.ask_http(host, 2379, "/v3/kv/deleterange", keys, timeout_s=10)


class ZooKeeper(Store):
    JARS = "/usr/share/java/zookeeper.jar", "/usr/share/java/slf4j-simple.jar"

    def check(self):
        require_module("kazoo")
        if not os.path.exists(self.JARS[0]):
            sys.exit("ZooKeeper is not installed: sudo apt install zookeeper")

    def section(self):
        return {"zookeeper": {"hosts": dcs_addresses(2181)}}

    def command(self):
        servers = {f"server.{rl.NODES.index(node) + 1}": f"{node}:2888:3888"
                   for node in dcs_nodes()}
        timeouts = {"tickTime": 500, "maxSessionTimeout": 40000} if SHORT else {"tickTime": 2000}
        lines = {"dataDir": DCS, "clientPort": 2181, "admin.enableServer": False,
                 "initLimit": 10, "syncLimit": 5, **timeouts, **servers, **DCS_SETTINGS}
        os.makedirs(DCS, exist_ok=True)
        rl.write_lines(f"{DCS}/myid", [rl.NUMBER])
        rl.write_lines("/run/zoo.cfg", (f"{name}={rl.as_text(lines[name])}" for name in lines))
        return ["java", "-XX:-UsePerfData", "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1",
                f"-Dorg.slf4j.simpleLogger.defaultLogLevel={'info' if DEBUG else 'warn'}",
                "-Djava.net.preferIPv4Stack=true", "-cp", ":".join(self.JARS),
                "org.apache.zookeeper.server.quorum.QuorumPeerMain", "/run/zoo.cfg"]

    def mode(self, node):
        with rl.open_stream(node, 2181) as stream:
            stream.write(b"srvr")
            stream.flush()
            return stream.read().decode().partition("Mode: ")[2].partition("\n")[0]

    def serves(self, node):
        return bool(self.mode(node))

    def leads(self):
        return self.mode(NODE) in ("leader", "standalone")

    def delete(self, path):
        from contextlib import suppress
        from kazoo.client import KazooClient
        from kazoo.exceptions import KazooException, NotEmptyError
        client = KazooClient(nearest_dcs_node())
        rl.add_failures(KazooException, client.handler.timeout_exception)
        client.start()
        if not client.exists(path):
            return False

        children = [f"{path}/{child}" for child in client.get_children(path)]
        for key in children or [path]:
            with suppress(NotEmptyError):  # a member has written its key again already
                client.delete(key, recursive=True)
        client.stop()
        return True


class Consul(Store):
    def check(self):
        import shutil
        require_module("consul")
        if not shutil.which("consul"):
            sys.exit("Consul is not installed: put conda-forge's package consul on the PATH")
        if ALL_DCS_HOSTS:
            sys.exit("invalid option consul-hosts=all: Patroni can use only one agent")

    def runs_here(self):
        return True

    def section(self):
        return {"consul": {"host": "127.0.0.1:8500"}}

    def command(self):
        servers = dcs_nodes()
        agent = {"node_name": NODE, "data_dir": DCS, "bind_addr": IP, "client_addr": "0.0.0.0",
                 "retry_join": servers, "retry_interval": "1s", "disable_update_check": True}
        if NODE in servers:
            agent.update(server=True, bootstrap_expect=len(servers))
        if SHORT:
            agent.update(session_ttl_min="1s", performance={"raft_multiplier": 1})
        for path, value in DCS_SETTINGS.items():
            set_path(agent, path, value)

        rl.write_lines("/run/consul.json", [rl.as_text(agent)])
        return ["consul", "agent", "-config-file=/run/consul.json"]

    def serves(self, node):
        """A session needs the health check of its node."""
        return bool(rl.ask_http(node, 8500, f"/v1/health/node/{node}"))

    def leads(self):
        return rl.ask_http(NODE, 8500, "/v1/status/leader") == f'"{IP}:8300"'

    def delete(self, path):
        """The first request fails if there is no such key."""
        rl.ask_http(NODE, 8500, f"/v1/kv{path}?keys", timeout_s=10)
        return rl.ask_http(NODE, 8500, f"/v1/kv{path}?recurse", method="DELETE", timeout_s=10)


class Raft(Store):
    """On a member it is a part of Patroni's own process."""
    PORT = 2222

    def check(self):
        require_module("pysyncobj")
        if DCS_APART or DCS_SETTINGS:
            sys.exit("invalid option: dcs=raft cannot be apart, and is set with local.raft.NAME")

    def runs_here(self):
        return rl.KIND == "witness"

    def section(self):
        partners = [f"{node}:{self.PORT}" for node in dcs_nodes() if node != NODE]
        return {"raft": {"data_dir": f"{NODE_DIR}/raft", "self_addr": f"{NODE}:{self.PORT}",
                         "partner_addrs": partners}}

    def command(self):
        rl.write_lines("/run/raft.yml", [configuration()])
        return [sys.executable, "-c", "from patroni.raft_controller import main; main()",
                "/run/raft.yml"]

    def serves(self, node):
        return node in rl.MEMBERS or rl.listens(node, self.PORT)

    def leads(self):
        """That matters only for a store that is apart. Like the others, it fails if none runs."""
        rl.open_stream(NODE, self.PORT).close()
        return False

    def delete(self, path):
        raise rl.Refused("with dcs=raft, no key can be deleted")


STORE = {"etcd": Etcd, "zookeeper": ZooKeeper, "consul": Consul, "raft": Raft}[DCS]()


def running_dcs():
    """Returns its pid, or None. A process that has ended has no command line."""
    pid = int(rl.attempt(rl.read_text, DCS_PID) or 0)
    return pid if DCS in (rl.attempt(rl.read_text, f"/proc/{pid}/cmdline") or "") else None


def start_dcs():
    if not STORE.runs_here() or running_dcs():
        sys.exit(f"{NODE} has no {DCS} that is stopped")
    os.chdir(NODE_DIR)
    STORE.start()
    return f"{DCS} is started on {NODE}"


def stop_dcs():
    import signal
    os.kill(running_dcs() or sys.exit(f"no {DCS} runs by itself on {NODE}"), signal.SIGTERM)
    rl.wait_until(lambda: not running_dcs())
    return f"{DCS} has stopped on {NODE}"


def start_etcd():
    return start_dcs()


def stop_etcd():
    return stop_dcs()


# ---- starting ----

def run_watchdog(pipe):
    """Patroni's driver `testing` writes a timeout, 1 as a sign of life, and V to disarm it."""
    import re
    import select
    timeout_s, is_armed = 60, False
    while select.select([pipe], [], [], timeout_s if is_armed else None)[0]:
        written = os.read(pipe, 65536)
        for seconds in re.findall(rb"timeout=(\d+)", written):
            timeout_s = int(seconds)
        is_armed = not written.endswith(b"V")

    print(f"The watchdog has not been fed for {timeout_s} s, and reboots {NODE}.", flush=True)
    rl.fence("reboot", NODE)


def start_watchdog():
    import threading
    os.mkfifo(WATCHDOG_DEVICE)
    pipe = os.open(WATCHDOG_DEVICE, os.O_RDWR)
    threading.Thread(target=run_watchdog, args=[pipe], daemon=True).start()


def wait_for_shutdown():
    import signal
    signal.pthread_sigmask(signal.SIG_BLOCK, [signal.SIGTERM])
    signal.sigwait([signal.SIGTERM])
    return 0


def check_options():
    if PART == "spare" and rl.KIND == "witness":
        sys.exit("invalid option join=manual: a witness cannot have it")
    if IS_STANDBY and rl.KIND == "witness":
        sys.exit("invalid option cluster=standby: a witness cannot have it")
    as_tree(f"{name}={value}" for name, value in dynamic_options().items())


def start():
    STORE.check()
    is_held = not AUTOSTART and bool(rl.WAS_READY) and not rl.SPARE

    os.chdir(NODE_DIR)
    rl.attempt(os.unlink, "data/postmaster.pid")  # its pid may be another process by now
    rl.begin_as("standby" if IS_STANDBY and PART == "member" else PART)
    rl.write_lines("patroni.yml", [configuration()])
    if rl.KIND == "member":
        rl.require_same({"dcs": DCS, **dynamic_options()}, group=SCOPE)

    if STORE.runs_here():
        start_dcs()
    elif not rl.WAS_READY:
        rl.wait_until(lambda: all(map(STORE.serves, dcs_nodes())))
    if not rl.WAS_READY and IS_STANDBY:  # Patroni exits if it has nothing to copy
        rl.wait_until(lambda: all(map(rl.Postgres, rl.began_as("member"))))
    if not rl.WAS_READY and UPSTREAM:  # it must not become the first primary
        rl.wait_until(lambda: rl.Postgres(UPSTREAM))

    if HAS_WATCHDOG_DEVICE and rl.KIND == "member":
        start_watchdog()
    POOLER.start()

    if rl.KIND == "witness":
        status = wait_for_shutdown()
    else:
        status = rl.run_server(PATRONI, is_held=is_held)
    if status == 0 and running_dcs():
        stop_dcs()
    sys.exit(status)


def start_services():
    if not rl.wait_until(rl.has_exited, timeout_s=10):
        sys.exit(f"{NODE} has no Patroni that is stopped")
    rl.start_again()
    return f"Patroni is started on {NODE}"


def manager():
    os.chdir(NODE_DIR)
    sys.exit(rl.run_manager(PATRONI, replaces_server=True))


def server():
    """Patroni starts PostgreSQL by itself, except in maintenance mode."""
    if rl.wait_until(lambda: ask_patroni("/cluster")).get("pause"):
        ask_patroni("/restart", {}, timeout_s=60)


# ---- roles, clients and actions ----

def ask_patroni(path, body=None, method=None, timeout_s=50):
    return rl.ask_http(NODE, 8008, path, body, method, timeout_s=timeout_s)


def role_of_store():
    role = "store-leader" if STORE.leads() else "store"
    return role if DCS_APART else "witness"


def view():
    return {one["name"]: "leader" if "leader" in one["role"] else one.get("state") or "unknown"
            for one in ask_patroni("/cluster", timeout_s=2).get("members", [])}


def state():
    local = rl.Link(rl.Postgres, ["127.0.0.1"])

    def role():
        with local as database:
            return rl.follow_cascade(database.role())

    def can_fail_over():
        founders, databases = rl.began_as("member"), rl.began_as("member", "standby")
        if not role().startswith("leader"):
            return False
        replicas = [state for node in databases
                    for state in rl.Postgres(node).query("select state from pg_stat_replication")]
        if replicas != ["streaming"] * (len(databases) - 1):
            return False
        members = ask_patroni("/cluster", timeout_s=2).get("members", [])
        return sum(m["state"] in ("running", "streaming") for m in members) == len(founders) and (
            not settings().get("synchronous_mode") or any("standby" in m["role"] for m in members))

    if rl.KIND == "witness":
        rl.report_roles(role_of_store)
    rl.report_roles(role, can_fail_over, for_all=True)


def write():
    rl.write_to_primary(rl.Postgres)


def lookup():
    rl.look_up_at_primary(rl.Postgres)


def read():
    rl.read_from_primary(rl.Postgres)


def resign():
    candidate = {"candidate": rl.TARGET} if rl.TARGET else {}
    return ask_patroni("/switchover", {"leader": NODE, **candidate})


def promote():
    return ask_patroni("/failover", {"candidate": NODE})


def reinit():
    return ask_patroni("/reinitialize", {"force": True})


def maintenance_on():
    ask_patroni("/config", {"pause": True}, "PATCH")
    return "Patroni's automatic failover is paused"


def maintenance_off():
    ask_patroni("/config", {"pause": None}, "PATCH")
    return "Patroni's automatic failover is resumed"


def restart():
    return ask_patroni("/restart", {})


def join():
    rl.end_spare()
    if not rl.wait_until(lambda: ask_patroni("/health"), timeout_s=120, every_s=0.3):
        sys.exit(f"PostgreSQL does not run on {NODE}")
    return f"{NODE} has joined the cluster"


def leave():
    if rl.KIND == "witness":
        sys.exit(f"{NODE} runs no Patroni: call stop-dcs")
    rl.become_spare()
    return f"{NODE} has left the cluster"


def follow():
    if rl.TARGET and (rl.TARGET == NODE or rl.TARGET not in rl.MEMBERS):
        sys.exit(f"{rl.TARGET} is no other member")
    rl.write_lines(FOLLOWED, [rl.TARGET])
    rl.write_lines(f"{NODE_DIR}/patroni.yml", [configuration()])
    ask_patroni("/reload", method="POST")
    return f"{NODE} is told to replicate from {rl.TARGET or 'the leader'}"


def promote_cluster():
    if "standby_cluster" not in ask_patroni("/config"):
        sys.exit(f"{NODE} is in no standby cluster")
    ask_patroni("/config", {"standby_cluster": None}, "PATCH")
    return f"the cluster of {NODE} is told to be no standby any more"


def demote_cluster():
    ask_patroni("/config", {"standby_cluster": other_cluster()}, "PATCH")
    return f"the cluster of {NODE} is told to follow the other"


def clear_dcs():
    STORE.delete(f"/service/{SCOPE}")
    return "the cluster's keys are deleted"


def expire_lock():
    if not STORE.delete(f"/service/{SCOPE}/leader"):
        sys.exit("there is no leader key")
    return "the leader key is deleted"


rl.main(version, check_options, start, state, write, lookup, read, manager, server, resign,
        promote, restart, reinit, maintenance_on, maintenance_off, join, leave, follow, stop_etcd,
        start_etcd, stop_dcs, start_dcs, clear_dcs, start_services, promote_cluster, demote_cluster,
        *rl.postgres_actions(), expire_lock, rl.watch_action(view), rl.erase_action("data"),
        proxy=rl.Proxy(5432, (8008, "/primary"), member_port=POOLER.port),
        tools={**rl.postgres_tools(), "etcdctl": rl.program_tool("etcdctl"),
               "consul": rl.program_tool("consul"), "pgbouncer": POOLER.tool,
               "patronictl": rl.program_tool("patronictl", "-c", "patroni.yml")})
