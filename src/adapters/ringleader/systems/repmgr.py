"""Adapter for PostgreSQL with repmgr."""

import os
import re
import shlex
import shutil
import signal
import subprocess
import threading
from collections.abc import Iterable, Mapping, Sequence
from dataclasses import replace
from functools import partial
from pathlib import Path

from ringleader import Cost, Failed, Refused, Role, UsageError, action
from ringleader.addresses import find_fixed
from ringleader.config import ConfigFile, Reason
from ringleader.errors import attempt, wait_until
from ringleader.formats.postgres import (
    HBA_FILE,
    SERVER_FILE,
    filter_server_settings,
    is_installed,
    is_on,
    libraries_in,
    program,
    psycopg2,
    settings_in,
    write_settings,
)
from ringleader.formats.repmgr import MANAGER_FILE, filter_settings, with_parsed_conninfo
from ringleader.membership import choose_successor, register_as, registered_as
from ringleader.node import (
    KIND,
    MEMBERS,
    NODE,
    NODE_DIR,
    NODES,
    RUN_DIR,
    USE_SHORT_TIMEOUTS,
    WAS_READY,
    Marker,
    log,
)
from ringleader.process import Process, add_wrapper, run_program, unprivileged_prefix
from ringleader.programs import find_selected
from ringleader.proxy import Proxy, http_check
from ringleader.server import START_REQUESTED, has_exited, run_manager, start_server
from ringleader.settings import merge, pick, seconds, with_prefix
from ringleader.shared.health_check import CHECK_PORT, serve_health_check
from ringleader.shared.postgres import (
    APPLY_DELAY,
    DATA,
    PORT,
    PROXY_CHECK,
    PostgresCluster,
    Session,
    create_login,
    unprivileged,
    version_parts,
)
from ringleader.systems import _remote_shell as remote_shell

CONFIGURATION = RUN_DIR / "repmgr.conf"
REPMGRD_REQUESTED = Marker("repmgrd-wanted", RUN_DIR)
NO_AUTOSTART = Marker("no-autostart", NODE_DIR)  # like start.conf, it is part of a backup

# The faults of `survey` that can leave an old primary behind, stopped or running.
STOPPING_FAULTS = (
    "kill",
    "shutdown",
    "crash",
    "server-crash",
    "full-disk",
    "clock-failover",
)
ISOLATING_FAULTS = (
    "partition",
    "partition-outbound",
    "partition-inbound",
    "pause",
    "link-cut",
    "unplug",
)

TIMEOUTS = {"reconnect_attempts": 6, "reconnect_interval": 10, "monitor_interval_secs": 2}
SHORT_SETTINGS = {
    "reconnect_attempts": 2,
    "reconnect_interval": 1,
    "monitor_interval_secs": 1,
    "connection_check_type": "connection",
    "conninfo": {"connect_timeout": 2, "tcp_user_timeout": 2000},
}
WITHOUT_FILE = {"failover": "automatic", "conninfo": {"connect_timeout": 2}}
PARAMETERS_WITHOUT_FILE = {"wal_log_hints": "on", "wal_keep_size": "64MB"}
LIBRARIES = "shared_preload_libraries"
REPORTED = ("failover", *SHORT_SETTINGS, "primary_visibility_consensus")
QUOTED_VALUE = re.compile(r' \(provided: .*|(?<=unable to interpret) ".*"')  # in repmgr's errors


def repmgr_program(name: str) -> Path:
    """Locates a repmgr program, usually next to the PostgreSQL version that it was built for."""
    sibling = program(name)
    return find_selected(name) or (
        sibling if sibling.exists() else Path(shutil.which(name) or sibling)
    )


def has_data() -> bool:
    return (DATA / "PG_VERSION").exists()


def command_line(name: str, *words: object) -> str:
    return shlex.join(map(str, [program(name), *words]))


def repmgr_command(*words: str) -> list[str]:
    return [str(repmgr_program("repmgr")), "-f", str(CONFIGURATION), *words]


def repmgr_line(*words: str) -> str:
    return shlex.join(repmgr_command(*words))


def check_result(status: int, text: str) -> None:
    """Logs repmgr's output. Raises Failed with its first error if `status` is nonzero."""
    if text:
        log(text.rstrip())
    if status != 0:
        lines = text[max(text.find("ERROR"), 0) :].splitlines()
        raise Failed(QUOTED_VALUE.sub("", " ".join(lines[:2])) or "repmgr does not answer")


def repmgr(*words: str) -> str:
    """Runs repmgr, and returns its stdout."""
    command = [*unprivileged_prefix(), *repmgr_command(*words)]
    done = subprocess.run(command, capture_output=True, text=True, errors="replace", cwd="/")
    check_result(done.returncode, done.stderr)
    return done.stdout


def dump_settings() -> dict[str, str]:
    """Returns all settings as repmgr parsed them."""
    return dict(line.partition("|")[::2] for line in repmgr("--dump-config").splitlines())


def repmgrd_command() -> list[str]:
    flags = f"-f{CONFIGURATION}", "--daemonize=false", "--no-pid-file"
    return [*unprivileged_prefix(), str(repmgr_program("repmgrd")), *flags]


def run_repmgrd() -> None:
    """Runs repmgrd on request. As with Debian's init script, it never restarts automatically."""
    while True:
        wait_until(lambda: REPMGRD_REQUESTED and Session(NODE))
        REPMGRD_REQUESTED.clear()
        subprocess.run(repmgrd_command())


class Repmgr(PostgresCluster):
    """Each node runs PostgreSQL and repmgrd, and the first member begins as the primary. Nothing
    demotes an old primary, so two primaries stay two until `rejoin` is called on one of them.
    In place of the ssh that a switchover needs, each node has a plain remote shell on port 2222.
    A proxy runs HAProxy, which uses a database that is not in recovery. Our client inserts a row
    for each write, and stays with the first writable database that it finds.

        ringleader survey repmgr --config repmgr.conf --config postgresql.conf
        ringleader -- repmgr C:priority=0 postgresql.wal_receiver_timeout=5s

    Files of one kind are layered, unless they differ in node_id, node_name, host, port or
    cluster_name. No file lists the members. Included files are used if you pass them, too. A
    promote_command or follow_command that only runs repmgr keeps its arguments. Any other, and the
    commands that start and stop, are ours. Every login is trusted, whatever pg_hba.conf says.
    Without a repmgr.conf, failover is automatic. Without a postgresql.conf, wal_log_hints is on and
    wal_keep_size is 64MB.

    `programs` takes PostgreSQL's programs, repmgr and repmgrd, or both. repmgr's extension must be
    installed in that PostgreSQL. `upgrade-to` takes only minor releases of either.

    The command line takes the settings of repmgr.conf, and after `postgresql.` those of PostgreSQL.

    `survey` keeps a failed primary stopped until it has been rejoined. If PostgreSQL starts at boot
    on your hosts, as Debian's does, it returns as a second primary: `kill` and `revive` in a
    scenario show that. A delayed standby is not compared with the primary.

    Roles:
        leader        its database is not in recovery; the term is the timeline
        follower      follows the primary from which its WAL really comes
        disconnected  is a standby that streams no WAL
        witness       is a witness server
    """

    title = "PostgreSQL with repmgr"
    install = "sudo apt install postgresql repmgr python3-psycopg2"
    program_names = ("postgres", "repmgr", "repmgrd")
    config_kinds = (HBA_FILE, MANAGER_FILE, SERVER_FILE)
    has_durable_terms = False  # two primaries can begin the same timeline
    ports = {PORT: "postgres", remote_shell.PORT: "shell"}
    manager_pattern = "--daemonize=false"
    proxy = Proxy(PORT, http_check("/"), CHECK_PORT, check_pattern=PROXY_CHECK)
    preparations = {
        **dict.fromkeys(STOPPING_FAULTS, "disable-autostart"),
        "rolling-restart": "maintenance-on",
    }
    procedures = {
        **dict.fromkeys((*STOPPING_FAULTS, *ISOLATING_FAULTS, "wipe"), "recover"),
        "kill-all": "start-repmgrd",
        "rolling-restart": "maintenance-off",
    }
    is_thread_safe = True
    cost = Cost(millicores=60, memory_mib=95, disk_mib=30)
    detector_timeout = "reconnect_attempts reconnect_interval"
    advice = replace(
        PostgresCluster.advice,
        lost_writes="see `synchronous_standby_names` [synchronous_standby_names=]",
        split_brain="let `child_nodes_disconnect_command` stop a primary that has lost its "
        "standbys [child_nodes_disconnect_command=]",
        downtime="for a quicker failover, see `reconnect_attempts` and `reconnect_interval`",
    )

    def __init__(self, words: Sequence[str] = ()) -> None:
        super().__init__(words)
        self.parameter_overrides = with_prefix(self.overrides, "postgresql.")
        for name in self.parameter_overrides:
            del self.overrides[f"postgresql.{name}"]

        managers = {files: filter_settings(files) for files in self.config.layers(MANAGER_FILE)}
        manager = managers.get(tuple(self.config.files(MANAGER_FILE)))
        filter_server = partial(
            filter_server_settings, nodes=self.config.nodes_by_identity("node_name")
        )
        servers = self.config.parse(SERVER_FILE, filter_server)
        user_config = merge(*servers) if servers else PARAMETERS_WITHOUT_FILE
        self.parameters = merge({"shared_buffers": "16MB"}, user_config, self.parameter_overrides)

        # A node without a file must use the same metadata database as the others.
        login = next(iter(managers.values()), {}).get("conninfo", {})
        without_file = merge(WITHOUT_FILE, {"conninfo": pick(login, ("user", "dbname"))})
        self.manager = merge(
            SHORT_SETTINGS if USE_SHORT_TIMEOUTS else {},
            without_file if manager is None else manager,
            with_parsed_conninfo(ConfigFile("invalid option", ""), self.overrides),
        )
        self.login = {"user": "postgres", **self.manager.pop("conninfo", {})}
        self.login.setdefault("dbname", self.login["user"])
        self.login.pop("host", None)

        self.list_defaults(WITHOUT_FILE if manager is None else [])
        self.list_defaults([] if servers else PARAMETERS_WITHOUT_FILE, self.parameter_overrides)
        self._list_missing()
        libraries = libraries_in(self.parameters.get(LIBRARIES, ""))
        self.parameters[LIBRARIES] = ",".join([*libraries, "repmgr"])

    def _list_missing(self) -> None:
        """Reports what a failover needs, and the files of any node lack."""
        for files in self.config.layers(MANAGER_FILE):
            settings = merge(*map(settings_in, files), self.overrides)
            for name in "promote_command", "follow_command":
                if name not in settings and settings.get("failover") == "automatic":
                    files[0].mark_replaced(name, Reason.UNSET)

        for files in self.config.layers(SERVER_FILE):
            settings = merge(*map(settings_in, files), self.parameter_overrides)
            if "repmgr" not in libraries_in(settings.get(LIBRARIES, "")):
                files[0].mark_replaced(f"{LIBRARIES} repmgr", Reason.UNSET)

    def _repmgr_version(self) -> str:
        return run_program(repmgr_program("repmgr"), "--version").strip()

    def version(self) -> str:
        return f"{super().version()}, {self._repmgr_version()}"

    def running_version(self) -> str:
        """Uses the installed repmgr version, since a running repmgrd cannot be queried."""
        return f"{super().running_version()}, {self._repmgr_version()}"

    def check_upgrade(self, old: str, new: str) -> None:
        super().check_upgrade(old, new)
        before, after = (".".join(version_parts("repmgr", version)[:2]) for version in (old, new))
        if before != after:
            raise UsageError(
                f"repmgr {before} to {after} is a major upgrade: it needs repmgrd stopped on all "
                "nodes, and ALTER EXTENSION repmgr UPDATE, not a rolling restart"
            )

    def fixed_addresses(self) -> str:
        return find_fixed(self.config_files)

    def failover_s(self) -> float:
        if KIND == "witness":
            return 0

        configured = TIMEOUTS | self.manager
        attempts, interval_s, monitor_s = (seconds(configured[name]) for name in TIMEOUTS)
        connect_s = seconds(self.login.get("connect_timeout", 3))
        return attempts * max(interval_s, connect_s) + monitor_s + 5 * connect_s

    def records(self, node: str = NODE) -> Session:
        """Connects to the database that has repmgr's tables."""
        return self.admin_session(node, self.login["dbname"])

    def exec_variables(self) -> Mapping[str, str | None]:
        repmgr, *flags = repmgr_command()
        add_wrapper(repmgr, flags, unprivileged_prefix())
        return super().exec_variables()

    # ---- starting ----

    def check_options(self) -> None:
        if not is_on(self.parameters.get("hot_standby", "on")):
            raise UsageError("repmgr needs hot_standby = on, to query its standbys")
        if bool(find_selected("repmgr")) != bool(find_selected("repmgrd")):
            raise UsageError("the programs must include both repmgr and repmgrd, or neither")
        if find_selected("postgres") and not is_installed("repmgr"):
            raise UsageError(f"repmgr's extension is not installed in {super().version()}")

    def _id_of(self, node: str) -> int:
        return NODES.index(self.config.identity_owner("node_id", node)) + 1

    def _conninfo(self, node: str) -> str:
        return str(psycopg2.extensions.make_dsn(host=node, **self.login))

    def _write_file(self, **defaults: str) -> None:
        stop = command_line("pg_ctl", "stop", "-D", DATA, "-m", "fast")
        wait = f"until {command_line('pg_isready', '-qh', NODE, '-Upostgres')}; do sleep 0.1; done"
        start = f"touch {START_REQUESTED.path}; timeout 30 sh -c {shlex.quote(wait)}"
        commands = {
            "promote_command": ["standby", "promote"],
            "follow_command": ["standby", "follow", "--upstream-node-id=%n"],
            "service_start_command": start,
            "service_stop_command": stop,
            "service_restart_command": f"{stop}; {start}",
        }
        node_settings = {
            "node_id": self._id_of(NODE),
            "node_name": self.config.identity_owner("node_name"),
            "conninfo": self._conninfo(NODE),
            "data_directory": DATA,
            "pg_bindir": program("postgres").parent,
            "repmgr_bindir": repmgr_program("repmgr").parent,
            "ssh_options": "-q",
        }
        settings = {
            name: repmgr_line(*value) if isinstance(value, list) else value
            for name, value in merge(commands, defaults, self.manager, node_settings).items()
        }
        write_settings(CONFIGURATION, settings)

    def _configure(self) -> None:
        self._write_file()
        if unknown := min(self.overrides.keys() - dump_settings(), default=None):
            raise UsageError(f"repmgr has no setting {unknown}: is it postgresql.{unknown}?")

    def initialize_database(self) -> None:
        super().initialize_database()
        for role in {self.login["user"], self.manager.get("replication_user") or "postgres"}:
            create_login(role, self.login["dbname"])

    def _create_from(self, source: str) -> None:
        if source == NODE or KIND == "witness":
            self.create_data()
            return
        flags = "--fast-checkpoint", "--force", f"--upstream-node-id={self._id_of(source)}"
        repmgr("standby", "clone", "-d", self._conninfo(source), *flags)

    def _register_with(self, upstream: str) -> None:
        """Registers this node. A new node must not overwrite a record with the same ID."""
        force = ["--force"] if WAS_READY else []
        if KIND == "witness":
            repmgr("witness", "register", "-d", self._conninfo(upstream), *force)
        elif upstream == NODE:
            repmgr("primary", "register", *force)
        else:
            flags = "--wait-sync=60", f"--upstream-node-id={self._id_of(upstream)}"
            repmgr("standby", "register", *flags, *force)

    def _wait_for_turn(self) -> None:
        """Waits for this node's turn: nodes join sequentially, witnesses last."""
        if turn := [*MEMBERS, *registered_as("witness")].index(NODE):
            query = "select count(*) from repmgr.nodes"
            wait_until(lambda: self.records(MEMBERS[0]).value(query) == turn)

    def _register_if_new(self, server: Process) -> None:
        if WAS_READY:
            return
        wait_until(lambda: server.poll() is not None or self.admin_session())
        if server.returncode is None:
            self._register_with(MEMBERS[0])
            REPMGRD_REQUESTED.set()

    def start(self) -> int:
        self._configure()
        register_as(KIND)
        if WAS_READY:
            REPMGRD_REQUESTED.set()
        else:
            self._wait_for_turn()
            self._write_file(pg_basebackup_options="--no-sync")  # Server.run() syncs this copy
            self._create_from(MEMBERS[0])
            self._write_file()

        os.chdir("/")
        remote_shell.serve()
        threading.Thread(target=run_repmgrd, daemon=True).start()
        serve_health_check(lambda: Session(NODE).is_primary())

        server = self.server(self.parameters)
        server.on_start = self._register_if_new
        server.autostart = not NO_AUTOSTART
        return server.run()

    def _start_postgres(self) -> None:
        start_server()
        if not wait_until(self.admin_session, timeout_s=30):
            raise Failed("PostgreSQL accepts no connections")

    def _stop_postgres(self) -> None:
        wait_until(lambda: has_exited() or self.admin_session(), timeout_s=30)
        if not has_exited():
            run_program(*unprivileged("pg_ctl"), "stop", "-D", DATA, "-m", "fast", cwd="/")
            wait_until(has_exited, timeout_s=5)

    def _repmgrd_pid(self) -> int:
        """Returns repmgrd's PID, or 0 if it is not running."""
        query = "select repmgr.get_repmgrd_pid() where repmgr.repmgrd_is_running()"
        return int(self.records().value(query) or 0)

    def _request_repmgrd(self) -> None:
        if not self._repmgrd_pid():
            REPMGRD_REQUESTED.set()

    def restart_server(self) -> None:
        if not NO_AUTOSTART and wait_until(has_exited, timeout_s=5):
            self._start_postgres()

    def restart_manager(self) -> int:
        os.chdir("/")
        return run_manager(repmgrd_command())

    # ---- monitoring ----

    def role(self) -> Role:
        role = super().role()
        return Role("witness") if KIND == "witness" else role

    def holds_data(self) -> bool:
        return not seconds(self.parameters.get(APPLY_DELAY))

    def _require_repmgrd(self) -> None:
        """A member without repmgrd is not healthy, since it takes no part in a failover."""
        if not self._repmgrd_pid():
            raise Failed("repmgrd is not running")

    def read_local(self) -> Iterable[int]:
        self._require_repmgrd()
        return super().read_local()

    def check_replication(self) -> None:
        self._require_repmgrd()
        super().check_replication()

    def is_complete(self) -> bool:
        query = "select count(distinct node_id) from repmgr.events where event = 'repmgrd_start'"
        count = len(registered_as("member", "witness"))
        return MEMBERS[0] == NODE and self.records().value(query) == count

    def read_settings(self) -> Mapping[str, object]:
        return self.read_parameters("wal_log_hints", *self.parameter_overrides)

    def configured_settings(self) -> Mapping[str, object]:
        """Includes repmgr's settings, which a running repmgrd does not report."""
        known = dump_settings()
        return {
            **self.configured_parameters(
                self.parameters, "wal_log_hints", *self.parameter_overrides
            ),
            **{name: known[name] for name in (*REPORTED, *self.overrides) if name != "conninfo"},
            **{name: "set" for name in ["child_nodes_disconnect_command"] if known.get(name)},
            **{name: value for name, value in self.login.items() if name.endswith("_timeout")},
        }

    def _roles_of_others(self) -> dict[str, Role]:
        """Returns the roles of the other reachable members."""
        sessions = {node: attempt(self.connect, node) for node in MEMBERS if node != NODE}
        return {
            node: role for node, item in sessions.items() if item and (role := attempt(item.role))
        }

    def _other_primary(self) -> str:
        """Returns the other primary with the latest timeline."""
        roles = self._roles_of_others().items()
        primaries = [(role.term, node) for node, role in roles if role.name == "leader"]
        if not primaries:
            raise Refused("no other node is a primary")
        _, primary = max(primaries)

        # repmgr records a promotion shortly after it happens.
        query = "select type = 'primary' from repmgr.nodes where node_id = %s"
        wait_until(lambda: self.records(primary).value(query, self._id_of(primary)), timeout_s=5)
        return primary

    def _is_superseded(self) -> bool:
        """Returns true if another primary has taken over from this stopped or running server."""
        local = None if has_exited() else self.admin_session().role()
        if local and local.name != "leader":
            return False

        # Links that were just repaired may need a moment.
        wait_until(lambda: len(self._roles_of_others()) == len(MEMBERS) - 1, timeout_s=10)
        primaries = (role for role in self._roles_of_others().values() if role.name == "leader")
        return any(not local or int(role.term or 0) > int(local.term or 0) for role in primaries)

    # ---- actions ----

    @action
    def resign(self, target: str | None = None) -> str:
        """standby switchover --siblings-follow, on the target or the first standby"""
        if KIND != "member" or not self.admin_session().is_primary():
            raise Refused(f"{NODE} is not the primary")

        roles = self._roles_of_others()
        successor = choose_successor((node for node in roles if roles[node].leader == NODE), target)
        switchover = repmgr_line("standby", "switchover", "--siblings-follow")
        check_result(*remote_shell.run_on(successor, f"{switchover} 2>&1"))
        return f"{successor} is the primary"

    @action
    def promote(self) -> str:
        """standby promote --siblings-follow"""
        repmgr("standby", "promote", "--siblings-follow")
        return f"{NODE} is promoted"

    @action
    def follow(self, target: str | None = None) -> str:
        """standby follow, to the target or else to the primary"""
        upstream = target or self._other_primary()
        if has_exited():  # repmgr needs the standby running
            self._start_postgres()
        repmgr("standby", "follow", f"--upstream-node-id={self._id_of(upstream)}")
        return f"{NODE} follows {upstream}"

    @action
    def rejoin(self) -> str:
        """node rejoin --force-rewind, or `clone` on a node that has lost its disk"""
        if not has_data():
            return self.clone()

        primary = self._other_primary()
        if KIND == "witness":
            self._register_with(primary)
        else:
            self._stop_postgres()
            repmgr("node", "rejoin", "-d", self._conninfo(primary), "--force-rewind")
        self._request_repmgrd()
        return f"{NODE} follows {primary}"

    @action
    def clone(self, target: str | None = None) -> str:
        """Deletes the data, clones the target or else the primary, and registers the node."""
        source = target or self._other_primary()
        if source == NODE:
            raise Refused(f"{NODE} cannot be a clone of itself")

        REPMGRD_REQUESTED.clear()  # repmgrd would exit on an unregistered clone
        if pid := attempt(self._repmgrd_pid):
            os.kill(pid, signal.SIGTERM)
        self._stop_postgres()
        shutil.rmtree(DATA, ignore_errors=True)

        self._create_from(source)
        self._start_postgres()
        self._register_with(source)
        self._request_repmgrd()
        return f"{NODE} follows {source}"

    @action
    def disable_autostart(self) -> str:
        """From now on `revive` leaves PostgreSQL stopped, as with `manual` in start.conf."""
        NO_AUTOSTART.set()
        return f"PostgreSQL no longer starts by itself on {NODE}"

    @action
    def recover(self) -> str:
        """Rejoins a primary that was replaced, or clones it if it cannot be rewound. If no other
        node has taken over, it only starts a stopped server.

        repmgrd never reintegrates a failed primary: see "repmgr node rejoin" in the manual."""
        wait_until(lambda: has_exited() or self.admin_session())
        if not has_data():
            return f"{self.clone(wait_until(self._other_primary))} after `standby clone`"

        if KIND == "member" and self._is_superseded():
            if rejoined := attempt(self.rejoin):
                return f"{rejoined} after `node rejoin`"
            return f"{self.clone()} after `standby clone`, because `node rejoin` failed"

        if not has_exited():
            return f"{NODE} was not replaced, so nothing was done"
        self._start_postgres()
        return f"{NODE} was not replaced, and has been started"

    @action
    def start_repmgrd(self) -> str:
        """Starts repmgrd unless it runs. On a standby it exits if it starts before the primary."""
        wait_until(lambda: self.admin_session().role().name in ("leader", "follower"))
        if wait_until(self._repmgrd_pid, timeout_s=5):
            return f"repmgrd runs on {NODE}, so nothing was done"

        REPMGRD_REQUESTED.set()
        return f"repmgrd had exited on {NODE}, and has been started"

    @action
    def maintenance_on(self) -> str:
        """service pause

        "Pausing the repmgrd service" in the manual asks for it before PostgreSQL is restarted."""
        repmgr("service", "pause")
        return "repmgrd is paused on all nodes"

    @action
    def maintenance_off(self) -> str:
        """service unpause"""
        wait_until(self.admin_session, timeout_s=30)
        repmgr("service", "unpause")
        return "repmgrd is unpaused on all nodes"
