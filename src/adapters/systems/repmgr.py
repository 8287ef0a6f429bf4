#!/usr/bin/python3
# system: PostgreSQL with repmgr
# install: sudo apt install postgresql repmgr python3-psycopg2
# check-options: yes
# nodes: 3
# minimum-nodes: 2
# failover: 15s 75s
# ports: 5432=postgres 2222=shell
# kinds: witness proxy
# actions: resign rejoin promote pg-promote follow clone register unregister join leave remove maintenance-on maintenance-off pause-replication resume-replication load alter-table begin lock commit watch erase start-services starve-on starve-off
# optional-target: resign follow clone join
# required-target: remove
# manager: --daemonize=false
# server: bin/postgres -D
# stop-server: SIGINT
# outside-client: yes
# lookup: yes
# tools: sql repmgr pg_ctl pg_recvlogical pg_receivewal pg_basebackup pgbench pgbouncer http signal file
# remedy lost-writes: see `synchronous_standby_names`
# remedy lost-on-restart: see `synchronous_commit` and `fsync`
# remedy split-brain: let `child_nodes_disconnect_command` stop a primary that has lost its standbys
# remedy downtime: for a quicker failover, see `reconnect_attempts` and `reconnect_interval`
"""Each node runs PostgreSQL and repmgrd, with automatic failover. The first member that is no
spare, by default A, begins as the primary.

A node counts as the leader if its database is not in recovery. The term is the timeline ID.
Nothing demotes an old primary, so two primaries stay two until `rejoin` is called on one of them.
In place of the ssh that repmgr needs, each node has a plain remote shell, on the same network.
So `block A port 2222` breaks ssh.
The client stays with the first writable database that it finds. A proxy runs HAProxy, which uses
a database that is not in recovery.
Its options are proxy-inter-ms, proxy-fall, proxy-rise, proxy-sessions and proxy-balance.
The roles are leader, follower, exited, spare, witness and proxy.

Actions:
    resign               standby switchover, on the target or the first standby
    promote              standby promote --siblings-follow
    pg-promote           pg_promote(), of which repmgr is not told
    rejoin               node rejoin --force-rewind, or `clone` on a node that has lost its disk
    follow               standby follow, to the target or else to the primary
    clone                deletes the data, clones the target or else the primary, and registers
    register, unregister those commands of repmgr, for this primary, standby or witness
    remove               unregisters the target
    join, leave          clones a spare; unregisters and stops a node, which is then a spare
    maintenance-on       service pause
    maintenance-off      service unpause
    pause-replication    pg_wal_replay_pause()
    resume-replication   pg_wal_replay_resume()
    load                 writes `load-mb=32` megabytes into another table
    alter-table          rewrites that table
    begin, lock, commit  a long transaction, one that locks the clients' table, and their end
    start-services       starts PostgreSQL and repmgrd, as far as they do not run

After `stop-server`, each of rejoin, clone and follow starts the database without a `revive`.
rejoin and clone also start repmgrd if none runs. One that runs is left alone, except that clone
restarts it if the database was up. follow neither starts nor stops repmgrd.

Short timeouts also set connection_check_type=connection, in place of repmgr's own default, ping.

Options:
    D:join=manual        D is a spare until `join`
    C:upstream=B         C is a cascading standby of B, whose name must come before its own
    init=FILE            SQL that psql runs once on the first primary
    autostart=no         a node that boots again starts nothing, and is `exited`
    autostart=postgres   it starts no repmgrd
    autostart=rejoin     as in a container, it first looks for another primary. If there is one, it
                         rejoins that, or as a standby follows it. If not, it just starts.
    autostart=clone      the same, but it clones that primary
    resign-flags=FLAGS   replaces --siblings-follow, as does promote-flags. FLAGS may be empty.
    rejoin-flags=FLAGS   replaces --force-rewind
    stop-mode=immediate  or smart: how repmgr stops PostgreSQL, as in a switchover; by default fast
    conninfo.NAME=VALUE  a parameter of the nodes' connections, such as connect_timeout=0
    archive=on           or always: a shared WAL archive, with archive_command and restore_command
    hook.NAME=5s,fail    a script before the real command, if there is one. It is ok, fails, hangs
                         or takes so long: write ok, fail, hang or 5s. NAME is promote_command,
                         follow_command, failover_validation_command, event_notification_command,
                         child_nodes_disconnect_command, service_start_command (or stop, restart),
                         archive_command or restore_command.
    password=TEXT        the nodes connect as `repmgr`, each with the password in its own passfile
    hba=LINE;LINE        the first lines of pg_hba.conf
    proxy-route=script   the proxy uses the node that was last promoted by promote_command, `resign`
                         or `promote`, as if their script had reconfigured it
    pgbouncer.NAME=VALUE PgBouncer runs on each member, behind the proxy: try pool_mode=transaction

Any other OPTION is a setting of repmgr.conf, such as C:priority=0 or C:location=west, or with two
dashes one of postgresql.conf. wal_keep_size is 64MB.

    ringleader -- repmgr primary_visibility_consensus=true --wal_receiver_timeout=5s

`watch` logs how this node sees each member, by the status in `cluster show`, such as running,
unreachable, failed or running as primary. One that is not listed is absent. `erase` deletes the
data under the running server.
"""
import os
import shlex
import sys

import ringleader_system as rl
from ringleader_system import MEMBERS, NODE, NODES

PART, INIT = rl.take_join_option(), rl.take_init_option()
UPSTREAM = rl.take_option("upstream", None)
AUTOSTART = rl.take_option("autostart", "yes", "no", "postgres", "rejoin", "clone")
RESIGN_FLAGS = rl.take_option("resign-flags", "--siblings-follow").split()
PROMOTE_FLAGS = rl.take_option("promote-flags", "--siblings-follow").split()
REJOIN_FLAGS = rl.take_option("rejoin-flags", "--force-rewind").split()
STOP_MODE = rl.take_option("stop-mode", "fast", "immediate", "smart")
IS_ROUTED_BY_SCRIPT = rl.take_option("proxy-route", "check", "script") == "script"
CONNINFO = rl.take_prefixed("conninfo.")
HOOK_ARGUMENTS = {"promote_command": "", "follow_command": "%n", "service_start_command": "",
                  "service_stop_command": "", "service_restart_command": "",
                  "failover_validation_command": "%a", "event_notification_command": "%e %s",
                  "child_nodes_disconnect_command": ""}
HOOKS = rl.Hooks(*HOOK_ARGUMENTS, *rl.WalArchive.HOOKS)
ARCHIVE, ACCESS, POOLER = rl.WalArchive(HOOKS), rl.PostgresAccess("repmgr"), rl.PgBouncer()
PASSFILE, ARCHIVE_SETTINGS = "/run/pgpass", "/run/archive.conf"
TIMEOUTS = {"reconnect_attempts": 2, "reconnect_interval": 1, "monitor_interval_secs": 1,
            "connection_check_type": "connection"} if rl.SHORT else {}
CONNECTION_TIMEOUTS = {"connect_timeout": 2, **({"tcp_user_timeout": 2000} if rl.SHORT else {})}
DATA, CONFIGURATION, SHELL_PORT = f"{rl.NODE_DIR}/data", "/run/repmgr.conf", 2222
BIN = rl.postgres_programs()
NOT_ROOT = rl.not_root()  # PostgreSQL and repmgr refuse root
REPMGR = [f"{BIN}/repmgr", "-f", CONFIGURATION]
REPMGRD = [*NOT_ROOT, f"{BIN}/repmgrd", "-f", CONFIGURATION, "--daemonize=false", "--no-pid-file"]
THIS_FILE = shlex.join([sys.executable, os.path.abspath(sys.argv[0])])
REPMGRD_WANTED = rl.Mark("repmgrd-wanted", "/run")
UNREGISTERED = rl.Mark("unregistered", "/run")  # a new clone, on which repmgrd would exit
ROUTE = f"{rl.SHARED_DIR}/route"  # the node to which a script has last pointed the proxies

os.environ["PGPASSFILE"] = PASSFILE  # in place of ~/.pgpass, which all nodes would share


def version():
    rl.Postgres.library()
    postgres = rl.output(f"{BIN}/postgres", "--version").split()[2]
    rl.print_version(f"PostgreSQL {postgres}, {rl.output(f'{BIN}/repmgr', '--version').strip()}",
                     {"failover": "automatic", **TIMEOUTS, **CONNECTION_TIMEOUTS})


def connection_to(node):
    parameters = {"host": node, "user": ACCESS.user, "dbname": "postgres", **CONNECTION_TIMEOUTS,
                  **CONNINFO}
    return " ".join(f"{name}={value}" for name, value in parameters.items())


def id_of(node):
    return NODES.index(node) + 1


def query(node, statement):
    return rl.Postgres(node, timeout_s=10).query(statement)


def repmgr(*words):
    """Its reason for a failure is not in the last line."""
    import subprocess
    done = subprocess.run([*NOT_ROOT, *REPMGR, *words], stdout=subprocess.PIPE,
                          stderr=subprocess.STDOUT, text=True, errors="replace", cwd="/")
    print(done.stdout, end="", file=sys.stderr)
    if done.returncode:
        raise rl.Failed(reason_in(done.stdout))


def reason_in(said):
    errors = [line for line in said.splitlines() if "ERROR" in line]
    return errors[0] if errors else said.strip().rpartition("\n")[2]


# ---- the remote shell ----

def serve_shell():
    """Runs a line in a shell, and answers with the exit status, a newline and the output."""
    import socketserver
    import subprocess
    import threading

    class Session(socketserver.StreamRequestHandler):
        def handle(self):
            done = subprocess.run([*NOT_ROOT, "sh", "-c", self.rfile.readline()], cwd="/",
                                  stdout=subprocess.PIPE)
            rl.attempt(self.wfile.write, b"%d\n%s" % (done.returncode, done.stdout))

    server = socketserver.ThreadingTCPServer(("", SHELL_PORT), Session)
    server.daemon_threads = True
    threading.Thread(target=server.serve_forever, daemon=True).start()


def run_on(node, command):
    """Returns the exit status and the output."""
    with rl.open_stream(node, SHELL_PORT, timeout_s=100) as stream:
        stream.write(f"{command}\n".encode())
        stream.flush()
        status, _, said = stream.read().decode(errors="replace").partition("\n")
    return int(status or 255), said


def ssh():
    """repmgr calls it as `ssh -o Batchmode=yes -q HOST COMMAND...`."""
    host, *command = rl.OPTIONS[3:]
    status, said = run_on(host, " ".join(command))
    print(said, end="")
    sys.exit(status)


# ---- starting ----

def quoted(value):
    return "'" + str(value).replace("'", "''") + "'"


def write_settings(path, settings):
    rl.write_lines(path, (f"{name}={quoted(value)}" for name, value in settings.items()))


def has_data():
    return os.path.exists(f"{DATA}/PG_VERSION")


def write_hba():
    rl.write_lines(f"{DATA}/pg_hba.conf", ACCESS.hba_lines())


def configure():
    stop = f"{BIN}/pg_ctl stop -D {shlex.quote(DATA)} -m {STOP_MODE}"
    settings = {
        "node_id": rl.NUMBER, "node_name": NODE, "conninfo": connection_to(NODE),
        "data_directory": DATA, "pg_bindir": BIN, "repmgr_bindir": BIN, "ssh_options": "-q",
        "pg_basebackup_options": "--no-sync", "failover": "automatic",
        "promote_command": f"{shlex.join(REPMGR)} standby promote",
        "follow_command": f"{shlex.join(REPMGR)} standby follow --upstream-node-id=%n",
        "service_start_command": f"{THIS_FILE} start-postgres", "service_stop_command": stop,
        "service_restart_command": f"{stop}; {THIS_FILE} start-postgres", **TIMEOUTS}
    for option in rl.OPTIONS:
        if not option.startswith("--"):
            settings.update([option.split("=", 1)])

    if IS_ROUTED_BY_SCRIPT:
        settings["promote_command"] += f" && echo {NODE} > {shlex.quote(ROUTE)}"
    for name in HOOKS.given.keys() & HOOK_ARGUMENTS:
        settings[name] = HOOKS.before(name, settings.get(name, "true"), HOOK_ARGUMENTS[name])
    write_settings(CONFIGURATION, settings)
    write_settings(ARCHIVE_SETTINGS, ARCHIVE.settings())

    password = ACCESS.password.replace("\\", "\\\\").replace(":", "\\:")
    rl.write_lines(PASSFILE, [f"*:*:*:{ACCESS.user}:{password}"])
    os.chmod(PASSFILE, 0o600)

    os.makedirs("/run/bin", exist_ok=True)
    rl.write_lines("/run/bin/ssh", ["#!/bin/sh", f'exec {THIS_FILE} ssh "$@"'])
    os.chmod("/run/bin/ssh", 0o755)
    os.environ.update(with_ssh())


def with_ssh():
    return {"PATH": f"/run/bin:{os.environ['PATH']}"}


def create_data(source):
    if NODE != source and rl.KIND == "member":
        repmgr("standby", "clone", "-d", connection_to(source), "--fast-checkpoint", "--force",
               f"--upstream-node-id={id_of(source)}")
        write_hba()
        return

    rl.output(*NOT_ROOT, f"{BIN}/initdb", "--no-sync", "--no-locale", "--wal-segsize=1",
              "--username=postgres", DATA, cwd="/")
    write_hba()
    with open(f"{DATA}/postgresql.conf", "a", encoding="utf-8") as file:
        print("listen_addresses='*'", "unix_socket_directories='/run'", "wal_log_hints=on",
              "shared_preload_libraries='repmgr'", "wal_keep_size=64MB", "shared_buffers=16MB",
              f"include '{ARCHIVE_SETTINGS}'", sep="\n", file=file)
    if ACCESS.password:
        rl.output(*NOT_ROOT, f"{BIN}/postgres", "--single", "-D", DATA,
                  "--shared_preload_libraries=", "postgres", cwd="/",
                  input=f"create user {ACCESS.user} superuser password {quoted(ACCESS.password)}\n")


def register_with(upstream):
    if rl.KIND == "witness":
        repmgr("witness", "register", "-d", connection_to(upstream), "--force")
    elif NODE == upstream:
        repmgr("primary", "register", "--force")
    else:
        repmgr("standby", "register", "--wait-sync=60", "--force",
               f"--upstream-node-id={id_of(upstream)}")


def first_upstream():
    return UPSTREAM or rl.began_as("member")[0]


def set_up():
    """A failure ends the node's start, and so the run."""
    try:
        if NODE == first_upstream():
            rl.output(*rl.postgres_schema_command(INIT), f"host={NODE} user=postgres",
                      reason="ERROR")
        register_with(first_upstream())
    except rl.failures() as error:
        print(error, flush=True)
        os._exit(1)


def run_repmgrd(is_new, is_held):
    """As under Debian's init script, nothing starts it again by itself."""
    import subprocess
    rl.wait_until(lambda: not is_held or REPMGRD_WANTED)
    while True:
        rl.wait_until(lambda: not UNREGISTERED and query(NODE, "select 1"))
        if is_new:
            set_up()
        REPMGRD_WANTED.clear()
        subprocess.call(REPMGRD, cwd="/")
        is_new = False
        rl.wait_until(lambda: REPMGRD_WANTED)


def postgres_options():
    return dict(word.split("=", 1) for word in rl.OPTIONS if word.startswith("--"))


def start_beside_primary():
    if rl.KIND != "member" or all(role[0] != "leader" for role in roles_of_others().values()):
        return start_services()
    if AUTOSTART == "clone":
        return clone()
    if not os.path.exists(f"{DATA}/standby.signal"):
        return rejoin()

    said = follow()  # after a crash, `node rejoin --force-rewind` would damage a standby's WAL
    want_repmgrd()
    return said


def rejoin_at_boot():
    """After a failure the node stays as that has left it, for an operator to repair."""
    rl.wait_until(rl.has_exited)
    try:
        print("autostart:", start_beside_primary())
    except (*rl.failures(), SystemExit) as error:
        print("autostart fails:", error)


def check_options():
    for option in rl.OPTIONS:
        if "=" not in option:
            sys.exit(f"invalid option {option}: try reconnect_attempts=3 or --NAME=VALUE")


def start():
    import signal
    import threading
    configure()
    serve_shell()
    autostart = AUTOSTART if rl.WAS_READY and not rl.SPARE else "yes"
    rl.begin_as(PART)
    POOLER.start()
    is_new = not rl.WAS_READY
    if is_new:  # one after the other, and the witness last
        founders = rl.began_as("member")
        turn = (founders + rl.began_as("witness")).index(NODE)
        if UPSTREAM and UPSTREAM not in founders[:turn]:
            sys.exit(f"invalid option upstream={UPSTREAM}: that is no member before {NODE}")
        if turn > 0:
            rl.wait_until(lambda: query(founders[0], "select count(*) from repmgr.nodes") == [turn])
        create_data(first_upstream())

    rl.attempt(os.unlink, f"{DATA}/postmaster.pid")  # its pid may be another process by now
    threading.Thread(target=run_repmgrd, args=[is_new, autostart != "yes"], daemon=True).start()
    if autostart in ("rejoin", "clone"):
        threading.Thread(target=rejoin_at_boot, daemon=True).start()

    options = [f"{name}={value}" for name, value in postgres_options().items()]
    sys.exit(rl.run_server([*NOT_ROOT, f"{BIN}/postgres", "-D", DATA, *options], cwd="/",
                           is_held=autostart not in ("yes", "postgres"),
                           stop_signal=signal.SIGINT))  # a fast shutdown, as by Debian's unit


def start_postgres():
    rl.wait_until(rl.has_exited, timeout_s=5)
    rl.start_again()
    if not rl.wait_until(lambda: query(NODE, "select 1"), timeout_s=30):
        sys.exit("PostgreSQL accepts no connections")


def start_services():
    rl.wait_until(lambda: rl.has_exited() or query(NODE, "select 1"), timeout_s=30)
    if rl.has_exited():
        start_postgres()
    want_repmgrd()
    return f"PostgreSQL and repmgrd are started on {NODE}"


def server():
    start_postgres()


def manager():
    os.chdir("/")
    sys.exit(rl.run_manager(REPMGRD))


# ---- roles, clients and actions ----

def view():
    """`cluster show` has an exit status other than 0 as soon as one node is amiss."""
    import subprocess
    said = subprocess.run([*NOT_ROOT, *REPMGR, "cluster", "show"], capture_output=True, text=True,
                          errors="replace", cwd="/")
    rows = [line.split("|") for line in said.stdout.splitlines() if line.count("|") > 3]
    if not rows:
        raise rl.Failed(reason_in(said.stderr))
    return {row[1].strip(): row[3].strip(" *?!-") for row in rows[1:]}


def state():
    local = rl.Link(rl.Postgres, [NODE])

    def role():
        with local as database:
            line = database.role()
        return "witness" if rl.KIND == "witness" else rl.follow_cascade(line)

    def can_fail_over():
        founders = rl.began_as("member", "witness")
        with local as database:
            return database.query("select count(distinct node_id) from repmgr.events"
                                  " where event = 'repmgrd_start'") == [len(founders)]

    rl.report_roles(role, can_fail_over, for_all=True)


def gets_clients():
    if not IS_ROUTED_BY_SCRIPT:
        return rl.Postgres(NODE).is_primary()
    return (rl.attempt(rl.read_text, ROUTE) or rl.began_as("member")[0]).strip() == NODE


def write():
    rl.write_to_primary(rl.Postgres)


def lookup():
    rl.look_up_at_primary(rl.Postgres)


def read():
    rl.read_from_primary(rl.Postgres)


def roles_of_others():
    """Returns the words of the role of each other member that answers."""
    roles = {node: rl.attempt(lambda: rl.Postgres(node).role()) for node in MEMBERS if node != NODE}
    return {node: role.split() for node, role in roles.items() if role}


def resign():
    if rl.KIND != "member" or not rl.Postgres(NODE).is_primary():
        sys.exit(f"{NODE} is not the primary")
    heirs = rl.successors(node for node, role in roles_of_others().items() if role[2:] == [NODE])
    if not heirs:
        sys.exit(f"no standby follows {NODE}")

    switchover = shlex.join([*REPMGR, "standby", "switchover", *RESIGN_FLAGS])
    status, said = run_on(heirs[0], f"{switchover} 2>&1")
    print(said, end="", file=sys.stderr)
    if status != 0:
        sys.exit(reason_in(said))
    if "--dry-run" in RESIGN_FLAGS:
        return "the dry run has passed"

    rl.write_lines(ROUTE, [heirs[0]])
    return f"{heirs[0]} is the primary"


def promote():
    repmgr("standby", "promote", *PROMOTE_FLAGS)
    if rl.Postgres(NODE, timeout_s=10).is_primary():
        rl.write_lines(ROUTE, [NODE])
    return f"{NODE} is promoted"


def other_primary():
    """Of several, it is the one on the latest timeline."""
    roles = roles_of_others()
    primaries = {node: int(roles[node][1]) for node in roles if roles[node][0] == "leader"}
    if not primaries:
        sys.exit("no other node is a primary")
    primary = max(primaries, key=primaries.get)

    # repmgr registers a promotion a moment after it has happened, and never one by `pg-promote`.
    rl.wait_until(lambda: query(primary, "select type from repmgr.nodes"
                                         f" where node_id = {id_of(primary)}") == ["primary"],
                  timeout_s=5)
    return primary


def stop_postgres():
    rl.wait_until(lambda: rl.has_exited() or query(NODE, "select 1"), timeout_s=30)
    if not rl.has_exited():
        rl.output(*NOT_ROOT, f"{BIN}/pg_ctl", "stop", "-D", DATA, "-m", "fast", cwd="/")
        rl.wait_until(rl.has_exited, timeout_s=5)


def stop_repmgrd():
    import signal
    for pid in filter(None, rl.attempt(query, NODE, "select repmgr.get_repmgrd_pid()"
                                                    " where repmgr.repmgrd_is_running()") or []):
        os.kill(pid, signal.SIGTERM)


def want_repmgrd():
    UNREGISTERED.clear()
    if query(NODE, "select repmgr.repmgrd_is_running()") != [True]:
        REPMGRD_WANTED.set()


def clone():
    import shutil
    source = rl.TARGET or UPSTREAM or other_primary()
    if source == NODE:
        sys.exit(f"{NODE} cannot be a clone of itself")
    if not rl.SPARE:
        stop_repmgrd()
        stop_postgres()

    shutil.rmtree(DATA, ignore_errors=True)
    create_data(source)
    UNREGISTERED.set()
    if rl.SPARE:
        rl.end_spare()
    else:
        rl.start_again()
    rl.wait_until(lambda: query(NODE, "select 1"), timeout_s=30)
    register_with(source)
    want_repmgrd()
    return f"{NODE} follows {source}"


def join():
    rl.require_spare()
    return clone()


def rejoin():
    if rl.SPARE or not has_data():
        return clone()

    primary = other_primary()
    if rl.KIND == "witness":
        register_with(primary)
    else:
        stop_postgres()
        repmgr("node", "rejoin", "-d", connection_to(primary), *REJOIN_FLAGS)
    want_repmgrd()
    return f"{NODE} follows {primary}"


def follow():
    upstream = rl.TARGET or other_primary()
    if rl.has_exited() and not rl.SPARE:  # repmgr needs the standby running
        start_postgres()
    repmgr("standby", "follow", f"--upstream-node-id={id_of(upstream)}")
    return f"{NODE} follows {upstream}"


def register():
    role, _, *sender = rl.Postgres(NODE, timeout_s=10).role().split()
    if rl.KIND == "member" and role == "leader":
        register_with(NODE)
    else:
        register_with(sender[0] if sender else other_primary())
    want_repmgrd()
    return f"{NODE} is registered"


def unregister_node(node):
    kinds = query(NODE, f"select type from repmgr.nodes where node_id = {id_of(node)}")
    if not kinds:
        sys.exit(f"{node} is not registered")
    repmgr(kinds[0], "unregister", f"--node-id={id_of(node)}")
    return f"{node} is unregistered"


def unregister():
    return unregister_node(NODE)


def remove():
    return unregister_node(rl.TARGET)


def leave():
    unregister()
    stop_repmgrd()
    stop_postgres()
    rl.become_spare()
    return f"{NODE} has left the cluster"


def maintenance_on():
    repmgr("service", "pause")
    return "repmgrd is paused on all nodes"


def maintenance_off():
    repmgr("service", "unpause")
    return "repmgrd is unpaused on all nodes"


rl.main(version, check_options, start, state, write, lookup, read, manager, server, ssh,
        start_postgres, resign, promote, rejoin, follow, clone, register, unregister, join, leave,
        remove, maintenance_on, maintenance_off, start_services, *rl.postgres_actions(),
        rl.watch_action(view), rl.erase_action("data"),
        proxy=rl.Proxy(5432, gets_clients, member_port=POOLER.port),
        tools={**rl.postgres_tools(), "pgbouncer": POOLER.tool,
               "repmgr": rl.program_tool(*NOT_ROOT, *REPMGR, variables=with_ssh)})
