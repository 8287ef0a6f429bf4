#!/usr/bin/python3
# system: MariaDB Galera
# install: sudo apt install mariadb-server galera-4 galera-arbitrator-4 rsync python3-pymysql
# check-options: yes
# nodes: 3
# minimum-nodes: 2
# failover: 6s 10s
# ports: 3306=mysql 4567=galera 4568=galera-ist 4444=galera-sst
# leaders: many
# kinds: arbiter proxy
# actions: bootstrap force-bootstrap join leave remove follow desync resync pause-replication resume-replication load alter-table begin lock commit watch erase starve-on starve-off
# required-target: remove follow
# server: --socket=/run/mariadb.sock
# outside-client: yes
# lookup: yes
# tools: sql http signal file
# remedy downtime: to drop a silent member sooner, see `evs.suspect_timeout`
"""Every member of the Primary component takes writes, and counts as a leader.

Each client uses the server beside it. The one outside stays with a server until a request fails.
As under Debian's unit, a server is started again only if a signal has ended it. An arbiter runs
garbd. A proxy runs HAProxy, which uses members that are Synced, as with clustercheck.
Its options are proxy-inter-ms, proxy-fall, proxy-rise, proxy-sessions and proxy-balance.
The roles are leader, syncing, non-primary, disconnected, exited, spare, arbiter and proxy.
An asynchronous replica is a `learner` while both its threads run, and otherwise `offline`. An
external source is an `observer`. The clients beside these two use the cluster.
`crash-server`, `pause-server` and `stop-server` strike only mariadbd, and the machine stays up.

Actions:
    bootstrap            pc.bootstrap, or galera_new_cluster on a server that is not up
    force-bootstrap      first sets safe_to_bootstrap in grastate.dat
    join, leave          starts the server of a spare; shuts it down, and the node is a spare
    remove               evicts the target (evs.evict)
    follow               this node, a replica or a member, replicates from the target by GTID
    desync, resync       sets wsrep_desync on, and off
    pause-replication    holds FLUSH TABLES WITH READ LOCK, as a backup does
    resume-replication   releases that lock
    load                 writes `load-mb=32` megabytes into another table
    alter-table          rewrites that table
    begin, lock, commit  a long transaction, one that locks the clients' table, and their end

Options:
    D:join=manual        D is a spare until `join`
    A:bootstrap=always   each start of A has --wsrep-new-cluster, as in some containers
    A:bootstrap=forced   each start also sets safe_to_bootstrap
    D:group=none         D is outside the cluster: an asynchronous replica of the first member
    D:group=source       D is outside the cluster, and the first member replicates from it; only
                         actions such as `load` write there
    restart=on-abort     when a server that has ended starts again: also no, on-failure, always
    init=FILE            SQL that runs once in the database `ring`, before the cluster is made
    --wsrep-sst-method=mariabackup   in place of rsync; it needs mariadb-backup and socat

Any other OPTION is one of mariadbd, or with a dot in its name one of wsrep_provider_options.
An arbiter gets those with a dot, too.
gcache.size is 16M, so a member that has missed a `load` needs a full state transfer.
With a replica or a source, all servers have binary logs, and the members wsrep_gtid_mode.

    ringleader -- galera evs.suspect_timeout=PT10S A:pc.weight=2 --wsrep-sync-wait=1

`watch` logs how this node sees each member, by the status of this node's component, for those in
wsrep_incoming_addresses: primary or non-primary. One that is not listed is absent. `erase` deletes
the data under the running server.
"""
import os
import re
import sys

import ringleader_system as rl
from ringleader_system import NODE

PART, INIT = rl.take_join_option(), rl.take_init_option()
BOOTSTRAP = rl.take_option("bootstrap", "once", "always", "forced")
GROUP = rl.take_option("group", "first", "none", "source")
RESTARTS = rl.take_restart_option("on-abort")
PROVIDER = "/usr/lib/galera/libgalera_smm.so"
TIMEOUTS = {"evs.suspect_timeout": "PT2S", "evs.inactive_timeout": "PT6S",
            "evs.keepalive_period": "PT0.5S"} if rl.SHORT else {}
DATA = f"{rl.NODE_DIR}/data"
SAVED_STATE = f"{DATA}/grastate.dat"
RECEIVES_COPY = f"{DATA}/sst_in_progress"  # kept by the script of the state transfer
DEFAULTS = "/run/my.cnf"  # or the scripts of a state transfer would read the machine's
# Small files, because many clusters may run at once. A hung disk would not stop io_uring.
# They stand in DEFAULTS, because mariadb-backup inherits the command line and refuses one of them.
INNODB = ["innodb-log-file-size=8M", "innodb-buffer-pool-size=32M", "innodb-use-native-aio=0"]
STORAGE = [f"--defaults-file={DEFAULTS}", f"--datadir={DATA}"]
NEW_CLUSTER = rl.Mark("new-cluster", "/run")  # for the next start of the server
HAS_SOURCE = rl.Mark("has-source", rl.NODE_DIR)
ARBITER_SYNCED = rl.Mark("arbiter-synced", "/run")


def version():
    rl.require("mariadb-install-db", "rsync")
    rl.Mysql.library()
    server = re.search(r"Ver ([\d.]+)", rl.output("mariadbd", "--no-defaults", "--version"))[1]
    galera = re.search(r"[\d.]+", rl.output("garbd", "--version").partition("INFO:")[2])[0]
    rl.print_version(f"MariaDB {server}, Galera {galera.rstrip('.')}", {
        "wsrep-sync-wait": 0,  # the default, which decides whether reads can be stale
        **TIMEOUTS})


def cluster_address():
    return "gcomm://" + ",".join(rl.began_as("member", "arbiter", "spare"))


def provider_options():
    given = {name: value for name, value in rl.named_options().items() if "." in name}
    return [f"{name}={value}" for name, value in {**TIMEOUTS, **given}.items()]


def server_options():
    return [f"--{name}={value}" if value else f"--{name}"
            for name, value in rl.named_options().items() if "." not in name]


def check_server_options():
    """A server with Galera would bury its complaint under those of its own end."""
    import subprocess
    trial = subprocess.run(["mariadbd", *STORAGE, *server_options(), "--help", "--verbose"],
                           capture_output=True, text=True, errors="replace")
    if complaint := re.search(r"unknown (option|variable).*", trial.stderr):
        sys.exit(complaint[0])


def status(server):
    return dict(server.rows("show global status like 'wsrep%'"))


def status_of(host):
    server = rl.Mysql(host)
    try:
        return status(server)
    finally:
        server.close()


def is_synced(host):
    return status_of(host).get("wsrep_local_state_comment") == "Synced"


def outsiders():
    return rl.began_as("none", "source")


def binary_log_options():
    """The members share a server ID and a domain, so that a write has the same GTID on each."""
    if not outsiders():
        return []
    identity = (["--server-id=100", "--wsrep-gtid-mode=on", "--wsrep-gtid-domain-id=100"]
                if GROUP == "first" else [f"--server-id={rl.NUMBER}"])
    return ["--log-bin=binlog", "--relay-log=relay", "--log-slave-updates",
            f"--gtid-domain-id={rl.NUMBER}", *identity]


def server_command():
    """As root, the rsync that copies the data would turn into `nobody`."""
    command = [
        *rl.not_root(), "mariadbd", *STORAGE, "--socket=/run/mariadb.sock", "--skip-name-resolve",
        "--binlog-format=row", "--innodb-autoinc-lock-mode=2", "--max-connect-errors=1000000",
        f"--report-host={NODE}", *binary_log_options()]
    if GROUP != "first":
        return command + server_options()

    command += [
        "--wsrep-on", f"--wsrep-provider={PROVIDER}", "--wsrep-cluster-name=ring",
        f"--wsrep-provider-options={';'.join(['gcache.size=16M', *provider_options()])}",
        f"--wsrep-cluster-address={cluster_address()}", f"--wsrep-node-name={NODE}",
        f"--wsrep-node-address={rl.IP}", "--wsrep-sst-auth=root:", *server_options()]

    if os.path.exists(SAVED_STATE):  # what Debian's unit does with galera_recovery
        said = rl.attempt(rl.output, *command, "--wsrep-recover") or ""
        print(said, end="")
        command += [f"--wsrep-start-position={position}"
                    for position in re.findall(r"Recovered position: (\S+)", said)]
    if BOOTSTRAP != "once":
        create_data()
        NEW_CLUSTER.set()
    if BOOTSTRAP == "forced":
        declare_safe_to_bootstrap()
    return command + ["--wsrep-new-cluster"] * bool(NEW_CLUSTER)


def create_data():
    if os.path.exists(f"{DATA}/mysql"):
        return
    rl.write_lines("/run/schema.sql", ["flush privileges;", *rl.Mysql.SCHEMA, "use ring;",
                                       rl.read_text(INIT) if INIT else ""])
    rl.output("mariadb-install-db", *STORAGE, "--skip-test-db", "--extra-file=/run/schema.sql",
              "--auth-root-authentication-method=normal", reason="ERROR")


def declare_safe_to_bootstrap():
    if saved := rl.attempt(rl.read_text, SAVED_STATE):
        rl.write_lines(SAVED_STATE, saved.replace("bootstrap: 0", "bootstrap: 1").splitlines())


def on_start(server):
    if "--wsrep-new-cluster" in server.args:
        NEW_CLUSTER.clear()


def on_arbiter_line(line):
    if shift := re.search(r"Shifting \S+ -> (\S+)", line):
        (ARBITER_SYNCED.set if shift[1] == "SYNCED" else ARBITER_SYNCED.clear)()


def run_arbiter():
    if not rl.WAS_READY:
        rl.wait_until(lambda: is_synced(rl.began_as("member")[-1]), every_s=0.3)
    command = ["garbd", "--group=ring", f"--name={NODE}", f"--address={cluster_address()}",
               f"--workdir={rl.NODE_DIR}", f"--options={';'.join(provider_options())}"]
    return rl.run_server(command, on_line=on_arbiter_line, on_exit=ARBITER_SYNCED.clear)


def replicate_from(source):
    server = rl.Mysql(NODE, timeout_s=60)
    server.query("stop slave")
    server.query(f"change master to master_host = '{source}', master_user = 'root',"
                 " master_use_gtid = slave_pos" + ", master_connect_retry = 1" * rl.SHORT)
    server.query("start slave")
    server.close()
    HAS_SOURCE.set()
    return f"the source of {NODE} is {source}"


def replicates(server):
    return server.rows("show global status like 'slave_running'")[0][1] == "ON"


def first_sources():
    """Returns the source with which each asynchronous replica begins."""
    first = rl.began_as("member")[0]
    return {**{replica: first for replica in rl.began_as("none")},
            **{first: source for source in rl.began_as("source")[:1]}}


def set_up_replication():
    source = first_sources().get(NODE)
    if source and not HAS_SOURCE and (GROUP == "none" or not rl.WAS_READY):
        rl.wait_until(lambda: rl.WAS_READY or all(map(is_synced, rl.began_as("member"))),
                      every_s=0.3)
        rl.wait_until(lambda: rl.listens(source, 3306) and replicate_from(source), every_s=0.3)


def check_options():
    if GROUP != "first" and PART != "member":
        sys.exit(f"invalid option group={GROUP}: neither a spare nor an arbiter can have it")


def start():
    import threading
    rl.begin_as(PART if GROUP == "first" else GROUP)
    if rl.KIND == "arbiter":
        sys.exit(run_arbiter())

    os.makedirs(DATA, exist_ok=True)
    rl.write_lines(DEFAULTS, ["[mysqld]", *INNODB])
    if "--wsrep-sst-method=mariabackup" in [word.replace("_", "-") for word in server_options()]:
        rl.require("mariadb-backup", "socat")

    founders = rl.began_as("member")
    if GROUP != "first":
        create_data()
    elif not rl.WAS_READY and NODE == founders[0]:
        check_server_options()
        create_data()
        NEW_CLUSTER.set()
    elif not rl.WAS_READY and BOOTSTRAP != "once":
        sys.exit(f"invalid option: only the first member can have it, as in"
                 f" {founders[0]}:bootstrap={BOOTSTRAP}")
    elif not rl.WAS_READY:  # one after the other, because a donor serves one copy at a time
        rl.wait_until(lambda: is_synced(founders[founders.index(NODE) - 1]), every_s=0.3)

    threading.Thread(target=set_up_replication, daemon=True).start()
    sys.exit(rl.run_server(server_command, restart=RESTARTS, on_start=on_start))


def view():
    if GROUP != "first":
        raise rl.Refused("it is outside the cluster")
    now = status_of(NODE)
    hosts = [address.partition(":")[0] for address in now["wsrep_incoming_addresses"].split(",")]
    return {node: now["wsrep_cluster_status"] for node in rl.MEMBERS
            if rl.address_of(node) in hosts}


def state():
    local = rl.Link(rl.Mysql, [NODE])

    def view():
        with local as server:
            return status(server)

    def role():
        now = rl.attempt(view)
        if not now:  # a server that receives a full copy accepts no connection yet
            return "syncing" if os.path.exists(RECEIVES_COPY) and not rl.has_exited() else None
        if now["wsrep_cluster_status"] != "Primary":
            return now["wsrep_cluster_status"].lower()
        return "leader" if now["wsrep_ready"] == "ON" else "syncing"

    def outside_role():
        with local as server:
            is_replica = replicates(server)
        return "observer" if GROUP == "source" else "learner" if is_replica else "offline"

    def can_fail_over():
        return (int(view()["wsrep_cluster_size"]) == len(rl.began_as("member", "arbiter"))
                and all(map(is_synced, rl.began_as("member")))
                and all(replicates(rl.Mysql(node)) for node in first_sources()))

    if GROUP != "first":
        rl.report_roles(outside_role)
    if rl.KIND == "arbiter":
        rl.report_roles(lambda: "arbiter" if ARBITER_SYNCED else None)
    rl.report_roles(role, can_fail_over, for_all=True)


def home_servers():
    return [node for node in (rl.HOME if GROUP == "first" else rl.MEMBERS)
            if node not in outsiders()]


def write():
    home = rl.ClientLink(rl.Mysql, rl.proxies() or home_servers())

    def put(number):
        with home as server:
            node = rl.node_behind(home)
            server.put(number)
        return node

    rl.answer_writes(put)


def lookup():
    home = rl.Link(rl.Mysql, rl.proxies() or home_servers())

    def find(number):
        with home as server:
            return server.has(number), rl.node_behind(home)

    rl.answer_lookups(find)


def read():
    server = rl.Mysql(NODE if GROUP == "first" else home_servers()[0], timeout_s=5)
    server.query("set wsrep_sync_wait = 1")
    rl.print_numbers(server.numbers())


def make_way_for_new_cluster():
    """Ends a server that waits for a Primary component. It has not opened its tables yet."""
    import signal
    if rl.has_exited():
        return rl.start_again()
    pid = rl.server_pid()
    if "--wsrep-new-cluster" not in rl.read_text(f"/proc/{pid}/cmdline"):
        os.kill(pid, signal.SIGKILL)


def bootstrap(force=False):
    if rl.KIND == "arbiter":
        sys.exit(f"{NODE} is an arbiter, and has no data to begin with")

    if now := rl.attempt(status_of, NODE):
        if now["wsrep_cluster_status"] == "Primary":
            sys.exit(f"{NODE} is in a Primary component already")
        rl.Mysql(NODE).query("set global wsrep_provider_options = 'pc.bootstrap=yes'")
    else:
        saved = rl.attempt(rl.read_text, SAVED_STATE) or ""
        if force and saved:
            declare_safe_to_bootstrap()
        elif "safe_to_bootstrap: 1" not in saved:
            sys.exit(f"grastate.dat on {NODE} does not say safe_to_bootstrap: 1")
        NEW_CLUSTER.set()
        while NEW_CLUSTER:
            rl.attempt(make_way_for_new_cluster)
            rl.wait_until(lambda: not NEW_CLUSTER, timeout_s=0.5)

    if not rl.wait_until(lambda: status_of(NODE)["wsrep_cluster_status"] == "Primary", 30):
        sys.exit(f"{NODE} has formed no Primary component")
    return f"{NODE} has formed a new Primary component"


def force_bootstrap():
    return bootstrap(force=True)


def follow():
    if not outsiders():
        sys.exit("there are no binary logs without an option such as D:group=none")
    return replicate_from(rl.TARGET)


def remove():
    server, target = rl.Mysql(NODE, timeout_s=30), rl.TARGET
    known = dict(server.rows("select node_name, node_uuid from mysql.wsrep_cluster_members"))
    if target not in known:
        sys.exit(f"{target} is not in the component of {NODE}")
    server.query(f"set global wsrep_provider_options = 'evs.evict={known[target]}'")
    return f"{target} is evicted"


def desync():
    rl.Mysql(NODE, timeout_s=30).query("set global wsrep_desync = on")
    return f"{NODE} takes no part in flow control"


def resync():
    rl.Mysql(NODE, timeout_s=30).query("set global wsrep_desync = off")
    return f"{NODE} takes part in flow control again"


rl.main(version, check_options, start, state, write, lookup, read, bootstrap,
        force_bootstrap, follow, remove, desync, resync, *rl.mysql_actions(), rl.server_verb(),
        *rl.membership_actions(lambda: ARBITER_SYNCED or is_synced(NODE)),
        rl.watch_action(view), rl.erase_action("data"),
        proxy=rl.Proxy(3306, lambda: is_synced(NODE)),
        tools={"sql": rl.sql_tool(rl.Mysql)})
