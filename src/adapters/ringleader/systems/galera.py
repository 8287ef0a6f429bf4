"""Adapter for MariaDB with Galera."""

import os
import re
import shutil
import signal
from collections.abc import Iterable, Mapping, Sequence
from contextlib import closing
from dataclasses import replace
from pathlib import Path

from ringleader import Client, Cost, Failed, Refused, Role, UsageError, action
from ringleader.addresses import find_fixed, own_host
from ringleader.config import ConfigFile, Reason, Rules
from ringleader.errors import attempt, wait_until
from ringleader.formats.mysql import Setting, as_lines, is_off, option_file, value_of
from ringleader.membership import register_as, registered_as
from ringleader.network import Reconnector
from ringleader.node import (
    CLIENT_HOSTS,
    KIND,
    NODE,
    NODE_DIR,
    RUN_DIR,
    USE_SHORT_TIMEOUTS,
    WAS_READY,
    Marker,
    log,
    write_lines,
)
from ringleader.process import require_program, run_program, unprivileged_prefix
from ringleader.proxy import proxies
from ringleader.server import Server, has_exited, server_pid, start_server, stop_server
from ringleader.settings import pick, seconds
from ringleader.shared.health_check import serve_health_check
from ringleader.shared.mysql import (
    CONFIG_ERROR,
    DATA,
    PORT,
    MariadbClient,
    MysqlCluster,
    Session,
    admin_query,
)

DEFAULTS = {"binlog_format": "row", "innodb_autoinc_lock_mode": 2, "wsrep_on": "on"}
OPTIONS = "wsrep_provider_options"
SHORT_OPTIONS = {
    "evs.suspect_timeout": "PT2S",
    "evs.inactive_timeout": "PT6S",
    "evs.keepalive_period": "PT0.5S",
}
DEFAULT_CACHE_MIB = 128  # Galera's gcache.size
OPTION_RULES = Rules(
    dropped={
        Reason.BEHAVIOUR: "pc.bootstrap gmcast.mcast_*",
        Reason.ADDRESS: "base_host *_port *_addr ist.recv_bind",
        Reason.PATH: "base_dir gcache.dir gcache.name",
        Reason.CERTIFICATE: "socket.ssl*",
        Reason.PROCESS: "gcache.*_size",
    },
)

PROVIDER_DIRS = "lib/galera", "lib64/galera-4", "lib"  # within an installation
STATUS = "show global status like 'wsrep%'"
SAVED_STATE = DATA / "grastate.dat"
SST_IN_PROGRESS = Marker("sst_in_progress", DATA)  # set by the state transfer script
NEW_CLUSTER = Marker("new-cluster", RUN_DIR)  # for the next start of the server
FORCED = Marker("forced-bootstrap", RUN_DIR)  # that start first sets safe_to_bootstrap
ARBITER_SYNCED = Marker("arbiter-synced", RUN_DIR)


def split_options(text: str) -> dict[str, str]:
    parts = (part.partition("=") for part in text.split(";") if part.strip())
    return {name.strip(): value.strip() for name, _, value in parts}


def join_options(options: Mapping[str, str]) -> str:
    return ";".join(f"{name}={value}" for name, value in options.items())


def status_of(host: str) -> dict[str, str]:
    with closing(Session(host)) as server:
        return dict(server.rows(STATUS))


def is_synced(host: str) -> bool:
    return status_of(host).get("wsrep_local_state_comment") == "Synced"


def with_galera(server: str, text: str) -> str:
    """Appends Galera's version. Some builds prefix it with the wsrep API version, 26."""
    return ", Galera ".join([server, *re.findall(r"(?:26\.)?(\d[\d.]*\d)", text)[:1]])


def exceeds_default_cache(size: str) -> bool:
    if not (match := re.fullmatch(r"(\d+)([KMGT]?)", size.upper())):
        return False
    return int(match[1]) << 10 * " KMGT".index(match[2] or " ") > DEFAULT_CACHE_MIB << 20


def record_arbiter_state(line: str) -> None:
    if shift := re.search(r"Shifting \S+ -> (\S+)", line):
        (ARBITER_SYNCED.set if shift[1] == "SYNCED" else ARBITER_SYNCED.clear)()


def runs_new_cluster() -> bool:
    return "--wsrep-new-cluster" in Path(f"/proc/{server_pid()}/cmdline").read_text()


def restart_as_new_cluster() -> None:
    """Restarts a server that is waiting for a Primary component. SIGKILL is safe, because its
    tables are not open yet."""
    if has_exited():
        start_server()
    elif not runs_new_cluster():
        os.kill(server_pid(), signal.SIGKILL)


class Galera(MysqlCluster):
    """Every member of the Primary component takes writes, and counts as a leader. As under Debian's
    unit, a server is restarted only if a signal has killed it. An arbiter runs garbd. A proxy runs
    HAProxy, which uses a member that is Synced, as with clustercheck.

    Each of our clients uses its local server. The external client uses one server until a request
    fails, and gives each 1 s to accept the connection.

        ringleader survey galera --config 50-server.cnf --config 60-galera.cnf
        ringleader -- galera evs.suspect_timeout=PT10S A:pc.weight=2 --wsrep-sync-wait=1

    Give each fragment of my.cnf with --config. They are layered, unless they differ in the node's
    name, address or server_id. gcomm:// is a list of seeds, so -n decides the size. A partial
    list stays partial, and a node with an empty one founds a new cluster at each start. The command
    line takes any setting of my.cnf, and those with a dot go into wsrep_provider_options. Unless it
    is given there, gcache.size is at most 128M, and 16M without a file.

    `programs` takes mariadbd, garbd or both, and libgalera_smm.so from the `lib` next to them.
    `upgrade-to` takes a release of the same series of MariaDB.

    Roles:
        leader        is in the Primary component, and ready
        syncing       is receiving a state transfer
        non-primary   is in a component without a majority
        disconnected  is in no component
    """

    title = "MariaDB Galera"
    install = "sudo apt install mariadb-server galera-4 galera-arbitrator-4 rsync python3-pymysql"
    kinds = ("arbiter",)
    has_many_leaders = True
    ports = {PORT: "mysql", 4567: "galera", 4568: "galera-ist", 4444: "galera-sst"}
    procedures = {"full-disk": "rejoin"}
    is_thread_safe = True
    cost = Cost(millicores=60, memory_mib=160, disk_mib=60)
    detector_timeout = "evs.suspect_timeout"
    advice = replace(
        MysqlCluster.advice,
        downtime="to drop a silent member sooner, see `evs.suspect_timeout`",
        no_majority="add a member or an arbiter",
        app_blocked="Set timeouts for connecting and for reading.",
        app_silent_node="Connect to another member after a failure.",
    )

    program_names = ("mariadbd", "garbd")
    config_kinds = (  # server_id may be equal across nodes, and is preserved
        option_file("wsrep_node_name", "wsrep_node_address report_host bind_address server_id"),
    )
    cluster_wide = ("wsrep_cluster_name", "wsrep_sst_method")
    other_system_prefixes = {"group_replication_": "mysql"}
    reported = ("wsrep_cluster_name", "wsrep_sync_wait", "wsrep_sst_method")
    seeds_name = "wsrep_cluster_address"
    bootstrap_name = "wsrep_new_cluster"
    rules = Rules(
        replaced={
            Reason.ADDRESS: "wsrep_node_address wsrep_node_name",
            Reason.PEERS: seeds_name,
            Reason.PATH: "wsrep_provider",
            Reason.PROCESS: "innodb_log_file_size",
            Reason.ACCESS: "wsrep_sst_auth",
        },
        dropped={Reason.BEHAVIOUR: "wsrep_sst_donor wsrep_start_position"},
        lasting=seeds_name,
    )

    def __init__(self, words: Sequence[str] = ()) -> None:
        super().__init__(words)
        self._local = Reconnector(Session, [NODE])
        self.cluster_name = value_of(self.user_settings(), "wsrep_cluster_name", "ring")
        if is_off(value_of(self.user_settings(), "wsrep_on")):
            raise UsageError("wsrep_on is off, so these servers would form no cluster")

        self.configured_options = split_options(value_of(self.user_config, OPTIONS))
        for line in as_lines(self.overrides):
            if line.name == OPTIONS:
                self.configured_options |= split_options(self.overrides.pop(line.spelling))
            elif "." in line.name:
                self.configured_options[line.name] = self.overrides.pop(line.spelling)

        # Galera's timeouts must be consistent, so ours are not mixed with the user's.
        is_short = USE_SHORT_TIMEOUTS and "evs." not in value_of(self.user_config, OPTIONS)
        self.provider_options = (SHORT_OPTIONS if is_short else {}) | self.configured_options
        self.list_missing([*DEFAULTS, "wsrep_provider"])
        if self.config_files:
            self.cost = replace(self.cost, disk_mib=self.cost.disk_mib + DEFAULT_CACHE_MIB)

    def adapt(self, file: ConfigFile, line: Setting) -> Iterable[Setting]:
        if line.name == OPTIONS:
            options = file.filter(split_options(line.value), OPTION_RULES)
            if exceeds_default_cache(options.get("gcache.size", "")):
                file.mark_replaced("gcache.size", Reason.PROCESS)
                del options["gcache.size"]
            return [Setting(OPTIONS, join_options(options))]
        if line.name == "wsrep_provider" and line.value.lower() == "none":
            return [line]

        is_builtin = line.value in ("rsync", "rsync_wan", "mariabackup")
        if line.name == "wsrep_sst_method" and not is_builtin and not self.run_commands:
            file.mark_replaced(line.name, Reason.COMMAND)
            return []
        if line.name == "wsrep_sst_auth":
            line = Setting(line.name, line.value.partition(":")[2])  # the password
        return super().adapt(file, line)

    def version(self) -> str:
        require_program("rsync")
        return with_galera(
            super().version(), run_program("garbd", "--version").partition("INFO:")[2]
        )

    def running_version(self) -> str:
        if KIND == "arbiter":
            return self.version()
        return with_galera(super().running_version(), status_of(NODE)["wsrep_provider_version"])

    def failover_s(self) -> float:
        options = {**self.provider_options, **self.effective_settings}
        return seconds(options.get("evs.suspect_timeout", "PT5S")) + 5

    # ---- starting ----

    def check_options(self) -> None:
        super().check_options()
        has_backup = shutil.which("mariadb-backup") and shutil.which("socat")
        if value_of(self.user_settings(), "wsrep_sst_method") == "mariabackup" and not has_backup:
            raise UsageError("mariabackup is not installed: sudo apt install mariadb-backup socat")

    def _provider(self) -> Path:
        """Returns the provider library from a `programs` directory, or else from garbd's
        installation."""
        prefixes = (
            *(item.parent for item in self.program_dirs),
            require_program("garbd").parents[1],
        )
        directories = (
            prefix / item for prefix in (*prefixes, Path("/usr")) for item in PROVIDER_DIRS
        )
        libraries = [directory / "libgalera_smm.so" for directory in directories]
        return next(filter(Path.exists, libraries), libraries[-1])

    def fixed_addresses(self) -> str:
        return find_fixed(self.config_files)

    def always_bootstraps(self, node: str) -> bool:
        return self.seeds(node) == [] or super().always_bootstraps(node)

    def _cluster_address(self) -> str:
        servers = registered_as("member", "arbiter", "spare")
        listed = self.seeds()
        seeds = [node for node in servers if listed is None or node in listed]
        _, mark, options = value_of(self.written_settings(), self.seeds_name).partition("?")
        return f"gcomm://{','.join(seeds)}{mark}{options}"

    def _server_command(self) -> list[str]:
        managed = {
            **DEFAULTS,
            "wsrep_provider": self._provider(),
            "wsrep_cluster_name": self.cluster_name,
            **({} if self.seeds() is None else {self.seeds_name: self._cluster_address()}),
            "wsrep_node_name": self.config.identity_owner("wsrep_node_name"),
            "wsrep_node_address": own_host(value_of(self.written_settings(), "wsrep_node_address")),
            "wsrep_sst_auth": "root:",
        }
        cache = {} if self.config_files else {"gcache.size": "16M"}
        options = Setting(OPTIONS, join_options(cache | self.provider_options))
        # As root, the rsync that copies the data would turn into `nobody`.
        command = [
            *unprivileged_prefix(),
            *self.command([*as_lines(managed), *self.user_settings(), options]),
        ]

        if SAVED_STATE.exists():  # like galera_recovery in Debian's unit
            text = attempt(run_program, *command, "--wsrep-recover") or ""
            log(text.rstrip())
            for position in re.findall(r"Recovered position: (\S+)", text):
                command.append(f"--wsrep-start-position={position}")

        if NEW_CLUSTER:
            NEW_CLUSTER.clear()
            if FORCED:  # only now, because a starting server writes back the value that it read
                FORCED.clear()
                saved = SAVED_STATE.read_text().replace("bootstrap: 0", "bootstrap: 1")
                write_lines(SAVED_STATE, saved.splitlines())
            command.append("--wsrep-new-cluster")
        return command

    def _run_arbiter(self) -> int:
        wait_until(lambda: WAS_READY or is_synced(self.joining_order()[-1]), every_s=0.3)
        options = {  # garbd rejects data-related options
            name: value
            for name, value in self.provider_options.items()
            if name.startswith(("evs.", "gmcast.", "pc.", "socket."))
        }
        command = [
            "garbd",
            f"--group={self.cluster_name}",
            f"--name={self.config.identity_owner('wsrep_node_name')}",
            f"--address={self._cluster_address()}",
            f"--workdir={NODE_DIR}",
            f"--options={join_options(options)}",
        ]
        return Server(command, on_line=record_arbiter_state, on_exit=ARBITER_SYNCED.clear).run()

    def start(self) -> int:
        register_as("spare" if self.spare else KIND)
        if KIND == "arbiter":
            return self._run_arbiter()

        DATA.mkdir(exist_ok=True)
        initial_members = self.joining_order()
        if not WAS_READY and initial_members[0] == NODE:
            self.install_mariadb(DATA, self.init_script())
            NEW_CLUSTER.set()
        elif not WAS_READY:  # join sequentially: a donor serves one transfer at a time
            wait_until(
                lambda: is_synced(initial_members[initial_members.index(NODE) - 1]), every_s=0.3
            )

        serve_health_check(lambda: is_synced(NODE))
        return Server(self._server_command, "on-abort", config_error=CONFIG_ERROR).run()

    # ---- monitoring ----

    def _status(self) -> dict[str, str]:
        with self._local as server:
            return dict(server.rows(STATUS))

    def role(self) -> Role | None:
        if KIND == "arbiter":
            return Role("arbiter") if ARBITER_SYNCED else None

        status = attempt(self._status)
        if not status:  # a server accepts no connections during a full state transfer
            return Role("syncing") if SST_IN_PROGRESS and not has_exited() else None
        if status["wsrep_cluster_status"] != "Primary":
            return Role(status["wsrep_cluster_status"].lower())
        return Role("leader" if status["wsrep_ready"] == "ON" else "syncing")

    def can_fail_over(self) -> bool:
        if KIND == "arbiter":
            return True
        is_complete = int(self._status()["wsrep_cluster_size"]) >= len(
            registered_as("member", "arbiter")
        )
        return is_complete and all(map(is_synced, registered_as("member")))

    def has_joined(self) -> bool:
        return bool(ARBITER_SYNCED) or is_synced(NODE)

    def read_settings(self) -> Mapping[str, object]:
        if KIND == "arbiter":
            return {}

        reported = split_options(admin_query(f"select @@{OPTIONS}")[0][0])
        names = ["evs.suspect_timeout", "evs.inactive_timeout", *self.provider_options]
        return {**pick(reported, names), **super().read_settings()}

    def configured_settings(self) -> Mapping[str, object]:
        return (
            {} if KIND == "arbiter" else {**self.provider_options, **super().configured_settings()}
        )

    def client(self) -> Client:
        return MariadbClient(proxies() or CLIENT_HOSTS)

    # ---- actions ----

    @action
    def bootstrap(self) -> str:
        """Sets pc.bootstrap, or does what galera_new_cluster does if the server is not up."""
        if KIND == "arbiter":
            raise Refused(f"{NODE} is an arbiter, and has no data to bootstrap from")

        if status := attempt(status_of, NODE):
            if status["wsrep_cluster_status"] == "Primary":
                raise Refused(f"{NODE} is in a Primary component already")
            admin_query(f"set global {OPTIONS} = 'pc.bootstrap=yes'")
        elif not FORCED and "safe_to_bootstrap: 1" not in (attempt(SAVED_STATE.read_text) or ""):
            raise Refused(f"grastate.dat on {NODE} does not say safe_to_bootstrap: 1")
        else:
            NEW_CLUSTER.set()
            while not wait_until(lambda: not NEW_CLUSTER, timeout_s=0.5):
                attempt(restart_as_new_cluster)

        if not wait_until(lambda: status_of(NODE)["wsrep_cluster_status"] == "Primary", 30):
            raise Failed(f"{NODE} has formed no Primary component")
        return f"{NODE} has formed a new Primary component"

    @action
    def force_bootstrap(self) -> str:
        """Sets safe_to_bootstrap in grastate.dat, and then runs `bootstrap`."""
        if SAVED_STATE.exists() and not attempt(status_of, NODE):
            FORCED.set()
        try:
            return self.bootstrap()
        finally:
            FORCED.clear()

    @action
    def rejoin(self) -> str:
        """Restarts a server that has left the cluster because it could not apply a transaction.

        Galera's inconsistency voting evicts it, and it does not return by itself."""
        status = attempt(status_of, NODE) or {}
        if status.get("wsrep_cluster_status") != "Disconnected":
            return f"{NODE} is not disconnected, so nothing was done"

        stop_server()
        start_server()
        return f"{NODE} had left the cluster, and has been restarted"

    @action
    def desync(self) -> str:
        """Sets wsrep_desync, as before a backup."""
        admin_query("set global wsrep_desync = on")
        return f"{NODE} takes no part in flow control"

    @action
    def resync(self) -> str:
        """Clears wsrep_desync."""
        admin_query("set global wsrep_desync = off")
        return f"{NODE} takes part in flow control again"
