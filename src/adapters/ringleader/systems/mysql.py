"""Adapter for MySQL with Group Replication."""

import os
import shutil
from collections.abc import Callable, Iterable, Mapping, Sequence
from contextlib import closing
from dataclasses import replace
from functools import partial
from uuid import UUID

from ringleader import Client, Cost, Failed, Option, Refused, Role, UsageError, action
from ringleader.client import PrimaryClient
from ringleader.config import Reason, Rules
from ringleader.errors import attempt, failures, wait_until
from ringleader.formats.mysql import as_lines, is_off, option_file, value_of
from ringleader.membership import choose_successor, is_spare, register_as, registered_as
from ringleader.network import Reconnector
from ringleader.node import (
    MEMBERS,
    MEMBERS_LOCAL_FIRST,
    NODE,
    NODE_DIR,
    NODES,
    NUMBER,
    RUN_DIR,
    SHARED_DIR,
    SPARE,
    USE_SHORT_TIMEOUTS,
    WAS_READY,
    Marker,
    log,
    write_lines,
)
from ringleader.process import Process
from ringleader.proxy import proxies
from ringleader.server import Server, start_server
from ringleader.settings import seconds
from ringleader.shared.health_check import serve_health_check
from ringleader.shared.mysql import (
    AS_ROOT,
    CONFIG_ERROR,
    DATA,
    OPERATOR_TIMEOUT_S,
    PORT,
    READ_TIMEOUT_S,
    SCHEMA,
    MysqlCluster,
    Session,
    admin_query,
    create_data,
    release_series,
)

XCOM_PORT = 33061
EXPEL_TIMEOUT = "group_replication_member_expel_timeout"
MEMBERS_TABLE = "performance_schema.replication_group_members"
DEFAULTS = {
    "gtid_mode": "on",
    "enforce_gtid_consistency": "on",
    "group_replication_group_name": "aaaaaaaa-aaaa-aaaa-aaaa-aaaaaaaaaaaa",
}
SHORT_SETTINGS = {EXPEL_TIMEOUT: 0} if USE_SHORT_TIMEOUTS else {}
LONG_TERM_SERIES = (8, 0), (8, 4)  # an upgrade cannot skip one

EMPTY_DATA = SHARED_DIR / "empty-data"
JOINED = Marker("joined", NODE_DIR)  # once set, the server can join the group automatically
NO_AUTOSTART = Marker(f"no-autostart-{NODE}")

# The faults of `survey` that restart one member, and those that can get one expelled.
RESTARTING_FAULTS = "kill", "shutdown", "crash", "server-crash", "clock-failover"
EXPELLING_FAULTS = (
    "partition",
    "partition-outbound",
    "partition-inbound",
    "pause",
    "follower-partition",
    "link-cut",
    "unplug",
)

Group = Mapping[str, tuple[str, str]]  # the state and the role of each member, by its name


def reachable(group: Group) -> list[str]:
    return [node for node, (state, _) in group.items() if state != "UNREACHABLE"]


def has_majority(group: Group) -> bool:
    return 2 * len(reachable(group)) > len(group)


class Member(Session):
    def group(self) -> Group:
        rows = self.rows(f"select member_host, member_state, member_role from {MEMBERS_TABLE}")
        known = {host: (state, role) for host, state, role in rows if host}
        return {self.node(): ("OFFLINE", ""), **known}

    def is_primary(self) -> bool:
        condition = (
            "member_id = @@server_uuid and member_role = 'PRIMARY' and not @@super_read_only"
        )
        return bool(self.rows(f"select 1 from {MEMBERS_TABLE} where {condition}"))

    def role(self) -> Role:
        group = self.group()
        state, role = group[self.node()]
        if state != "ONLINE":
            return Role(state.lower())
        if role != "PRIMARY" and not has_majority(group):
            return Role("disconnected")
        if role != "PRIMARY":
            primaries = (node for node in group if group[node] == ("ONLINE", "PRIMARY"))
            return Role("follower", leader=next(primaries, None))

        if not self.is_primary():
            return Role("candidate")
        return Role("leader" if has_majority(group) else "stuck")


def group_of(node: str) -> Group:
    with closing(Member(node)) as member:
        return member.group()


def is_online(node: str) -> bool:
    return group_of(node)[node][0] == "ONLINE"


def is_in_group() -> bool:
    """Returns true if a majority sees this node ONLINE. An expelled member's own view lags."""
    group = group_of(NODE)
    views = (attempt(group_of, node) or {} for node in group)
    states = [view[NODE][0] for view in views if NODE in view]
    return 2 * states.count("ONLINE") > len(group)


def transactions_of(node: str) -> str:
    """Returns the GTIDs that a member has executed, or has certified and not yet applied."""
    received = """select received_transaction_set
        from performance_schema.replication_connection_status
        where channel_name = 'group_replication_applier'"""
    with closing(Member(node)) as member:
        rows = member.rows("select @@gtid_executed") + member.rows(received)
    return ",".join(gtids for (gtids,) in rows if gtids)


def most_advanced(nodes: Sequence[str]) -> str:
    """Waits until all `nodes` respond, and returns the first that has all transactions."""
    sets = wait_until(lambda: {node: transactions_of(node) for node in nodes}, every_s=0.5) or {}
    union = ",".join(filter(None, sets.values()))
    for node, gtids in sets.items():
        if admin_query(f"select gtid_subset('{union}', '{gtids}')")[0][0]:
            return node
    raise Refused("no member has all transactions")


def is_leader() -> bool:
    with closing(Member()) as member:
        return member.role().name == "leader"


def create_empty_data() -> None:
    """Creates a data directory with only the accounts and the schema."""
    shutil.rmtree(DATA, ignore_errors=True)
    shutil.copytree(EMPTY_DATA, DATA, ignore=shutil.ignore_patterns("auto.cnf"))
    os.sync()


def start_new_group() -> None:
    admin_query("set global group_replication_bootstrap_group = on")
    try:
        admin_query("start group_replication")
    finally:
        admin_query("set global group_replication_bootstrap_group = off")


def leave_group() -> None:
    """Stops replication. Retries, since MySQL refuses while it is joining after a restart."""
    statement = "stop group_replication"
    if not wait_until(lambda: admin_query(statement) == [], OPERATOR_TIMEOUT_S, every_s=0.5):
        admin_query(statement)


def set_recovery_user() -> None:
    channel = "group_replication_recovery"
    admin_query(f"change replication source to source_user = 'root' for channel '{channel}'")
    JOINED.set()


def set_up(server: Process, initial_members: Sequence[str]) -> None:
    """Sets up replication on a new server. The initial members join sequentially, because a group
    rejects a member while another is joining."""

    def wait_for(condition: Callable[[], object]) -> None:
        wait_until(lambda: server.poll() is not None or condition(), every_s=0.3)

    wait_for(lambda: group_of(NODE))
    set_recovery_user()
    if not WAS_READY and initial_members[0] == NODE:
        start_new_group()
    else:
        wait_for(lambda: WAS_READY or is_online(initial_members[initial_members.index(NODE) - 1]))
        admin_query("start group_replication")


def set_up_if_new(server: Process, initial_members: Sequence[str]) -> None:
    try:
        if not JOINED:
            set_up(server, initial_members)
    except failures() as error:
        log(f"Replication has not been set up: {error}")
        if not WAS_READY:  # the server's log shows the configuration error
            server.kill()


class Mysql(MysqlCluster):
    """A replication group, by default with a single primary. A proxy runs HAProxy, which uses a
    leader. Our client gives each member 1 s to accept the connection, and stays with the first
    primary that it finds.

        ringleader survey mysql --config my.cnf
        ringleader -- mysql --group-replication-unreachable-majority-timeout=5

    Give each fragment of my.cnf with --config. They are layered, unless they differ in server_id or
    the member's address. The group's seeds are not a member list, so -n sets the size. A partial
    list stays partial. The command line takes any setting of my.cnf. With
    group_replication_start_on_boot=off, a member that has restarted waits for `rejoin`. One that
    has lost its disk runs no server until `provision`. `programs` needs mysqld.

    Roles, as each member reports them:
        leader        is PRIMARY and writable, and reaches a majority
        stuck         the same without a majority
        candidate     is PRIMARY, and is still applying its backlog
        follower      is an ONLINE SECONDARY, and reaches a majority
        disconnected  the same without a majority
        recovering, error, offline
    """

    title = "MySQL Group Replication"
    install = (
        "micromamba create -y -p ~/.local/share/ringleader/mysql -c conda-forge "
        "mysql-server pymysql"
    )
    ports = {PORT: "mysql", XCOM_PORT: "xcom"}
    preparations = {"kill-all": "disable-autostart"}
    procedures = {"kill-all": "restart-group", "wipe": "provision"}
    is_thread_safe = True
    cost = Cost(millicores=115, memory_mib=675, disk_mib=150)
    detector_timeout = EXPEL_TIMEOUT
    advice = replace(
        MysqlCluster.advice,
        lost_on_restart=f"{MysqlCluster.advice.lost_on_restart}; "
        "set `sync_binlog` to 1 [sync_binlog!=1|]",
        downtime=f"for a quicker failover, see `{EXPEL_TIMEOUT}`",
        no_majority="add a member",
        app_blocked="Set timeouts for connecting and for reading.",
        app_old_primary="Look for the primary after a failure, also after error 1290 (read-only).",
    )

    product = "MySQL"
    program_names = ("mysqld",)
    config_kinds = (
        option_file("server_id", "report_host bind_address group_replication_local_address"),
    )
    cluster_wide = (
        "group_replication_group_name",
        "group_replication_communication_stack",
        "group_replication_single_primary_mode",
        "group_replication_enforce_update_everywhere_checks",
    )
    redo_size_name = "innodb_redo_log_capacity"
    other_system_prefixes = {"wsrep_": "galera"}
    reported = (
        EXPEL_TIMEOUT,
        "group_replication_unreachable_majority_timeout",
        "group_replication_autorejoin_tries",
        "group_replication_exit_state_action",
        "group_replication_consistency",
        "sync_binlog",
    )
    seeds_name = "group_replication_group_seeds"
    bootstrap_name = "group_replication_bootstrap_group"
    rules = Rules(
        replaced={
            Reason.ADDRESS: "group_replication_local_address",
            Reason.PEERS: f"server_id {seeds_name}",
            Reason.PROCESS: redo_size_name,
        },
        dropped={
            Reason.BEHAVIOUR: "group_replication_force_members",
            Reason.ACCESS: "authentication_*",
        },
    )

    restart = Option(
        "no",
        "when to restart a server that has exited, like systemd's Restart=",
        choices=("on-abort", "on-failure", "always"),
    )

    def __init__(self, words: Sequence[str] = ()) -> None:
        super().__init__(words)
        self._local = Reconnector(Member, [NODE])

        user_settings = self.user_settings()
        self.list_missing(DEFAULTS)
        self.has_many_leaders = is_off(
            value_of(user_settings, "group_replication_single_primary_mode")
        )
        stack = value_of(user_settings, "group_replication_communication_stack")
        self.group_port = PORT if stack.lower() == "mysql" else XCOM_PORT

        needs_rejoin: list[str] = []
        if is_off(value_of(user_settings, "group_replication_start_on_boot")):
            needs_rejoin += RESTARTING_FAULTS
        if value_of(user_settings, "group_replication_autorejoin_tries") == "0":
            needs_rejoin += EXPELLING_FAULTS
        self.procedures = {**dict.fromkeys(needs_rejoin, "rejoin"), **self.procedures}

    def check_upgrade(self, old: str, new: str) -> None:
        """The server upgrades its data when it starts. See "Upgrade Paths" in the manual."""
        before, after = release_series(old), release_series(new)
        if after < before:
            raise UsageError(f"{new} cannot open the data of {old}: going back needs a dump")
        for series in LONG_TERM_SERIES:
            if before < series < after:
                step = ".".join(map(str, series))
                raise UsageError(f"{new} cannot open the data of {old}: upgrade to {step} first")

    def failover_s(self) -> float:
        expel_s = seconds(
            {**self.configured_settings(), **self.effective_settings}.get(EXPEL_TIMEOUT, 5)
        )
        return expel_s + 20 if expel_s else 12

    # ---- starting ----

    def before_start(self) -> None:
        """Creates one empty database for all nodes to copy, since this is the slowest step."""
        schema = RUN_DIR / "schema.sql"
        write_lines(schema, ["set sql_log_bin = 0;", *SCHEMA, self.init_script()])
        command = [*self.command(self.layout(), EMPTY_DATA), *AS_ROOT]
        create_data(*command, "--initialize-insecure", f"--init-file={schema}", reason="[ERROR]")

    def _addresses(self, nodes: Iterable[str]) -> str:
        return ",".join(f"{node}:{self.group_port}" for node in nodes)

    def _server_command(self) -> list[str]:
        seeds = (node for node in registered_as("member", "spare") if node in (self.seeds() or ()))
        managed = {
            "mysqlx": 0,
            "server_id": NODES.index(self.config.identity_owner("server_id")) + 1,
            **DEFAULTS,
            "plugin_load_add": "group_replication.so",
            "group_replication_local_address": self._addresses([NODE]),
            self.seeds_name: f"'{self._addresses(seeds)}'",
            "group_replication_recovery_get_public_key": "on",
            **SHORT_SETTINGS,
        }
        waits = [] if JOINED and not NO_AUTOSTART else ["--group-replication-start-on-boot=off"]
        return [*self.command([*as_lines(managed), *self.user_settings()]), *AS_ROOT, *waits]

    def start(self) -> int:
        was_wiped = bool(WAS_READY) and not SPARE and not JOINED
        register_as("spare" if self.spare else "member")
        on_start = partial(set_up_if_new, initial_members=self.joining_order())
        if not JOINED and not was_wiped:
            create_empty_data()
        if not WAS_READY:  # the lowest UUID wins an election tie
            write_lines(DATA / "auto.cnf", ["[auto]", f"server-uuid={UUID(int=NUMBER)}"])

        # Lets the server exit for a restart, as after a clone.
        os.environ["MYSQLD_PARENT_PID"] = str(os.getpid())
        serve_health_check(is_leader)
        return Server(
            self._server_command,
            self.restart,
            autostart=not was_wiped,
            config_error=CONFIG_ERROR,
            on_start=None if was_wiped else on_start,
        ).run()

    # ---- monitoring ----

    def role(self) -> Role:
        with self._local as member:
            return member.role()

    def can_fail_over(self) -> bool:
        with self._local as member:
            states = [state for state, _ in member.group().values()]
        return states.count("ONLINE") >= len(registered_as("member"))

    def has_joined(self) -> bool:
        return is_online(NODE)

    def configured_settings(self) -> Mapping[str, object]:
        return {**SHORT_SETTINGS, **super().configured_settings()}

    def client(self) -> Client:
        return GroupClient(Member, proxies() or MEMBERS_LOCAL_FIRST)

    # ---- actions ----

    @action
    def resign(self, target: str | None = None) -> str:
        """group_replication_set_as_primary()"""
        group = group_of(NODE)
        if group[NODE] != ("ONLINE", "PRIMARY"):
            raise Refused(f"{NODE} is not the primary")

        eligible = sorted(node for node in group if group[node] == ("ONLINE", "SECONDARY"))
        successor = choose_successor(eligible, target)
        query = f"select member_id from {MEMBERS_TABLE} where member_host = '{successor}'"
        admin_query(f"select group_replication_set_as_primary('{admin_query(query)[0][0]}')")
        return f"{successor} is the primary"

    @action
    def bootstrap(self) -> str:
        """Starts a new group. On a member that has lost its majority, sets
        group_replication_force_members to the reachable members."""
        group = wait_until(lambda: group_of(NODE), OPERATOR_TIMEOUT_S) or group_of(NODE)
        if group[NODE][0] != "ONLINE":
            leave_group()
            start_new_group()
            return f"{NODE} has started a new group"
        if has_majority(group):
            raise Refused(f"{NODE} is in a group that has a majority")

        admin_query(
            f"set global group_replication_force_members = '{self._addresses(reachable(group))}'"
        )
        admin_query("set global group_replication_force_members = ''")
        return f"the group is now {' '.join(sorted(reachable(group)))}"

    @action
    def rejoin(self) -> str:
        """STOP GROUP_REPLICATION, and START GROUP_REPLICATION, unless the member is in the group

        See "Auto-Rejoin" in the manual."""
        if not DATA.exists():
            raise Refused(f"{NODE} has no data directory, and needs `provision`")

        wait_until(lambda: JOINED and group_of(NODE), every_s=0.3)
        if is_in_group():
            return f"{NODE} is in the group, so nothing was done"

        leave_group()
        admin_query("start group_replication")
        return f"{NODE} has started replication"

    @action
    def provision(self) -> str:
        """Initializes a member that has lost its disk, with a new UUID, the accounts and the
        initial schema. Then sets its recovery user, and starts replication.

        See "Adding Instances to the Group" in the manual."""
        if JOINED or SPARE:
            return f"{NODE} needs no data directory, so nothing was done"

        create_empty_data()
        start_server()
        wait_until(lambda: group_of(NODE), OPERATOR_TIMEOUT_S, every_s=0.3)
        set_recovery_user()
        admin_query("start group_replication")
        return f"{NODE} has been initialized, and has started replication"

    @action
    def disable_autostart(self) -> str:
        """Sets group_replication_start_on_boot=off, so that a later `restart-group` need not wait
        until the members give up looking for the old group."""
        NO_AUTOSTART.set()
        return f"replication no longer starts by itself on {NODE}"

    @action
    def restart_group(self) -> str:
        """Call it on all nodes after all were down. The member with the most transactions starts a
        new group, and the others rejoin one after the other.

        See "Restarting a Group" in the manual."""
        members = [node for node in MEMBERS if not is_spare(node)]
        if NODE not in members:
            return f"{NODE} is a spare, so nothing was done"
        if any(attempt(is_online, node) for node in members):
            return self.rejoin()

        leave_group()
        first = most_advanced(members)
        if first == NODE:
            return self.bootstrap()

        earlier = first, *members[: members.index(NODE)]
        wait_until(lambda: all(map(is_online, earlier)), every_s=0.5)
        return self.rejoin()


class GroupClient(PrimaryClient):
    def read(self) -> Iterable[int]:
        """Reads with BEFORE consistency, which requires a primary with a majority."""
        for host in MEMBERS_LOCAL_FIRST:
            member = attempt(Member, host, READ_TIMEOUT_S)
            if member and attempt(member.is_primary):
                member.rows("set group_replication_consistency = 'BEFORE'")
                if (numbers := attempt(member.numbers)) is not None:
                    return numbers
        raise Failed("no primary has a majority")
