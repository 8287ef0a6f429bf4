"""Base classes and connections for PostgreSQL."""

import os
import re
import select
import shutil
import signal
from abc import abstractmethod
from collections.abc import Iterable, Mapping, Sequence
from dataclasses import replace
from typing import Any
from urllib.parse import quote

from ringleader import Advice, Client, Failed, Library, Option, Refused, Role, System, UsageError
from ringleader.client import PrimaryClient
from ringleader.config import Reason
from ringleader.errors import attempt
from ringleader.formats.postgres import HBA_FILE, HBA_LINES, program, psycopg2, write_settings
from ringleader.membership import await_position
from ringleader.network import Reconnector
from ringleader.node import (
    HAS_CLIENTS,
    IP,
    MEMBERS,
    MEMBERS_LOCAL_FIRST,
    NODE,
    NODE_DIR,
    RUN_DIR,
    SHARED_DIR,
    Marker,
    address_of,
    node_at,
    write_lines,
)
from ringleader.process import run_program, unprivileged_prefix
from ringleader.proxy import port_of, proxies
from ringleader.server import Server, raise_config_error
from ringleader.settings import pick

PORT = 5432
DATA = NODE_DIR / "data"
SETTINGS_FILE = RUN_DIR / "postgresql.conf"  # outside DATA, which standbys copy
OPERATOR_TIMEOUT_S = 10
APPLY_DELAY = "recovery_min_apply_delay"
CONFIG_ERROR = (  # captures the name, not the value
    r'(?:FATAL|LOG):  (?:((?:unrecognized configuration|invalid value for) parameter "[^"]+")'
    r'|(parameter "[^"]+" (?:requires|cannot).+)|.* is (outside the valid range for .+))'
    r"|FATAL:  (?!the database system|terminating)(.+)"
)
REPORTED_PARAMETERS = ("synchronous_commit", "synchronous_standby_names", "fsync")

# Identifies a PostgreSQL backend in the user's haproxy.cfg. 6432 is PgBouncer's port.
PROXY_CHECK = r"pgsql-check|:6432\b|(httpchk|uri) .*/(primary|master|leader|read-|replica)"

TABLE = "ringleader.writes"
_CLIENT_SCHEMA = f"""create schema ringleader;
    create table {TABLE} (number bigint); create index on {TABLE} (number)"""
SCHEMA = _CLIENT_SCHEMA if HAS_CLIENTS else ";"
_READ_ONLY = "25006"  # an SQLSTATE
_ROLE_QUERY = """
    select pg_is_in_recovery(), sender_host, case when pg_is_in_recovery() then received_tli
        else ('x' || left(pg_walfile_name(pg_current_wal_lsn()), 8))::bit(32)::int end,
        (case when pg_is_in_recovery() then pg_last_wal_replay_lsn()
            else pg_current_wal_flush_lsn() end - '0/0')::bigint
    from (select) as one left join pg_stat_wal_receiver on status = 'streaming'"""

_COMPLETE = Marker("postgres-complete")


class Session:
    """A connection with a client-side timeout, because a commit that the server cancels succeeds
    without its standby. Connecting may take half of the timeout."""

    def __init__(
        self, host: str, timeout_s: float = 2, user: str = "postgres", database: str = "postgres"
    ) -> None:
        self._timeout_s = timeout_s
        port = port_of(host, PORT)
        self._connection = psycopg2.connect(
            host=host, port=port, dbname=database, user=user, sslmode="disable", async_=True
        )
        self._node: str | None = None
        self._wait(timeout_s / 2)

    def _wait(self, timeout_s: float) -> None:
        while (need := self._connection.poll()) != psycopg2.extensions.POLL_OK:
            reads = need == psycopg2.extensions.POLL_READ
            poller = select.poll()
            poller.register(self._connection, select.POLLIN if reads else select.POLLOUT)
            if not poller.poll(1000 * timeout_s):
                raise TimeoutError("timed out")

    def close(self) -> None:
        self._connection.close()

    def rows(self, statement: str, *values: object) -> list[Any]:
        cursor = self._connection.cursor()
        cursor.execute(statement, values or None)
        self._wait(self._timeout_s)
        return cursor.fetchall() if cursor.description else []

    def value(self, statement: str, *values: object) -> Any:
        """Returns the first column of the first row, or None."""
        return next((row[0] for row in self.rows(statement, *values)), None)

    def role(self) -> Role:
        """Returns the server's role. The term is the timeline ID; the leader is the WAL sender; the
        position is the end of the WAL that it has flushed, or replayed as a standby."""
        [(is_standby, sender, timeline, position)] = self.rows(_ROLE_QUERY)
        if not is_standby:
            return Role("leader", timeline, position=position)
        if not sender:
            return Role("disconnected", position=position)
        return Role("follower", timeline or None, node_at(sender) or sender, position=position)

    def is_primary(self) -> bool:
        return not self.value("select pg_is_in_recovery()")

    def node(self) -> str | None:
        """Asks the server for its address once, since the host may be a proxy."""
        self._node = self._node or node_at(self.value("select host(inet_server_addr())"))
        return self._node

    def put(self, number: int) -> None:
        try:
            self.rows(f"insert into {TABLE} values (%s)", number)
        except psycopg2.Error as error:
            if error.pgcode == _READ_ONLY:
                raise Refused(str(error)) from error
            raise

    def has(self, number: int) -> bool:
        return bool(self.rows(f"select number from {TABLE} where number = %s", number))

    def numbers(self) -> Iterable[int]:
        return [row[0] for row in self.rows(f"select number from {TABLE}")]


def unprivileged(name: str) -> list[str]:
    """Returns the command for one of PostgreSQL's programs, most of which refuse root."""
    return [*unprivileged_prefix(), str(program(name))]


def psql_command() -> list[str]:
    return [str(program("psql")), "-Xq", "--set=ON_ERROR_STOP=1"]


def psql(*arguments: str, script: str = "") -> None:
    """Runs psql on this node's server."""
    command = [*psql_command(), f"--host={RUN_DIR}", "--username=postgres", *arguments]
    run_program(*command, input=script, reason="ERROR")


def create_login(role: str, database: str) -> None:
    """Creates a superuser and a database on this node's server, unless they exist."""
    script = r"""
        select format('create role %I superuser login', :'role')
            where not exists (select from pg_roles where rolname = :'role') \gexec
        select format('create database %I', :'database')
            where not exists (select from pg_database where datname = :'database') \gexec"""
    psql(f"--set=role={role}", f"--set=database={database}", script=script)


def check_parameters(parameters: Mapping[str, object]) -> None:
    """Raises UsageError with the server's message if it rejects `parameters`."""
    write_settings(SETTINGS_FILE, parameters)
    # Otherwise the first output line is about this missing file.
    SETTINGS_FILE.with_name("postgresql.auto.conf").touch()
    try:
        run_program(
            *unprivileged("postgres"), "-D", SETTINGS_FILE.parent, "-C", "port", reason="LOG:"
        )
    except Failed as error:
        raise_config_error(CONFIG_ERROR, str(error))
        raise UsageError(str(error).split(":  ", 1)[-1].partition(" in file ")[0]) from None


def version_parts(product: str, version: str) -> list[str]:
    """Returns the components of `product`'s version in a version() string."""
    return [
        part for item in re.findall(rf"{product} ([\d.]+)", version) for part in item.split(".")
    ]


def remove_stale_lock() -> None:
    """Removes postmaster.pid, whose PID may belong to another process after a power loss."""
    attempt((DATA / "postmaster.pid").unlink)


def _cascade_root(sender: str | None) -> str | None:
    """Records this node's upstream, and returns the root of the replication chain. Uses shared
    files, because a query over a cut link would delay the role report."""

    def sender_of(node: str) -> str | None:
        return (attempt((SHARED_DIR / f"sender-of-{node}").read_text) or "").strip() or None

    if sender_of(NODE) != sender:
        write_lines(SHARED_DIR / f"sender-of-{NODE}", [sender or ""])
    for _ in MEMBERS:
        sender = sender and (sender_of(sender) or sender)
    return sender


class PostgresBase(System):
    """Base class for all PostgreSQL adapters."""

    libraries: Sequence[Library] = (psycopg2,)
    program_names: Sequence[str] = ("postgres",)
    driver = psycopg2
    client_timeout_s = 2
    has_lookup = True
    ports: Mapping[int, str] = {PORT: "postgres"}
    server_pattern = "bin/postgres -D"
    stop_signal = "SIGINT"
    advice = Advice(
        lost_on_restart="turn on `synchronous_commit` [synchronous_commit=off]; "
        "turn on `fsync` [fsync=off]",
        app_blocked="Set tcp_user_timeout and connect_timeout. Without libpq, set the driver's "
        "timeouts for queries and for connecting.",
        app_old_primary="Name all hosts, with target_session_attrs=read-write, and connect again "
        "after each failure, also after a read-only error.",
        app_silent_node="Check that the driver goes on to the next host when one does not respond.",
    )
    superuser = "postgres"
    password = ""

    init = Option("", "a file of SQL, which psql runs once when the database is new")

    def __init__(self, words: Sequence[str] = ()) -> None:
        super().__init__(words)
        if self.init and not os.path.isfile(self.init):
            raise UsageError(f"invalid option init={self.init}: there is no such file")
        self.init_flags = [f"--file={os.path.abspath(self.init)}"] if self.init else []
        # Small segments start faster, but change how far a standby may lag.
        self.wal_segment_mb = 16 if self.config_files else 1
        self.local = Reconnector(self.connect, ["127.0.0.1"])
        for file in self.config.all_files(HBA_FILE):
            file.mark_replaced("all lines", Reason.ACCESS)

        for name in [name for name in os.environ if name.startswith(("PG", "PATRONI_", "ETCD_"))]:
            del os.environ[name]  # intended for other servers

    def version(self) -> str:
        return f"PostgreSQL {run_program(program('postgres'), '--version').split()[2]}"

    def running_version(self) -> str:
        return f"PostgreSQL {self.admin_session().value('show server_version').split()[0]}"

    def check_upgrade(self, old: str, new: str) -> None:
        before, after = (version_parts("PostgreSQL", version)[0] for version in (old, new))
        if before != after:
            raise UsageError(
                f"PostgreSQL {after} can neither open the data of {before} nor stream its WAL: a "
                "major upgrade needs pg_upgrade or logical replication, not a rolling restart"
            )

    def _url(self, hosts: str) -> str:
        password = self.password and f":{quote(self.password, safe='')}"
        return f"postgresql://{quote(self.superuser, safe='')}{password}@{hosts}/postgres"

    def variables(self) -> Mapping[str, str]:
        port = self.entry_port(PORT)
        return {
            "DATABASE_URL": self._url(f"{{host}}:{port}"),
            "PGHOST": "{host}",
            "PGPORT": str(port),
            "PGUSER": self.superuser,
            **({"PGPASSWORD": self.password} if self.password else {}),
            "PGDATABASE": "postgres",
            "POSTGRES_HOST": "{host}",
            "POSTGRES_PORT": str(port),
        }

    def exec_variables(self) -> Mapping[str, str | None]:
        """Needs no password, because every login is trusted."""
        return {
            "PGHOST": str(RUN_DIR),
            "PGPORT": str(PORT),
            "PGUSER": self.superuser,
            "PGDATABASE": "postgres",
        }

    # ---- starting without a manager ----

    def initialize_database(self) -> None:
        """Creates the schema in a new database, before the server accepts TCP clients."""
        psql(f"--command={SCHEMA}", *self.init_flags)

    def create_data(self) -> None:
        """Creates the data directory. Renames it last, so an interrupted start begins again."""
        staging = NODE_DIR / "draft"
        shutil.rmtree(staging, ignore_errors=True)
        flags = (
            "--no-sync",
            "--no-locale",
            "--encoding=UTF8",
            f"--wal-segsize={self.wal_segment_mb}",
        )
        run_program(*unprivileged("initdb"), *flags, "--username=postgres", staging, reason="error")
        write_lines(staging / "pg_hba.conf", HBA_LINES)

        pg_ctl = [*unprivileged("pg_ctl"), f"--pgdata={staging}"]
        run_program(*pg_ctl, "start", f"--log={os.devnull}", "-o", f"-F -h '' -k {RUN_DIR}")
        try:
            self.initialize_database()
        finally:
            run_program(*pg_ctl, "stop")

        with (staging / "postgresql.conf").open("a") as file:
            print(f"include '{SETTINGS_FILE}'", file=file)
        os.sync()
        staging.rename(DATA)

    def server(self, parameters: Mapping[str, object]) -> Server:
        """Returns the Server. It stops with a fast shutdown, as under Debian's unit."""
        node_settings = {
            "listen_addresses": "0.0.0.0",
            "port": PORT,
            "unix_socket_directories": RUN_DIR,
        }
        write_settings(SETTINGS_FILE, {**parameters, **node_settings})
        remove_stale_lock()
        command = [*unprivileged("postgres"), "-D", str(DATA)]
        return Server(command, stop_signal=signal.SIGINT, config_error=CONFIG_ERROR)

    # ---- connections ----

    def connect(self, host: str) -> Session:
        return Session(host, self.client_timeout_s, self.superuser)

    def admin_session(self, host: str = NODE, database: str = "postgres") -> Session:
        """Connects with a long timeout."""
        return Session(host, OPERATOR_TIMEOUT_S, self.superuser, database)

    def client(self) -> Client:
        return PrimaryClient(self.connect, (self.proxy and proxies()) or MEMBERS_LOCAL_FIRST)

    def role(self) -> Role:
        with self.local as session:
            return session.role()

    def check_replication(self) -> None:
        local = self.connect(NODE)
        if (role := local.role()).name == "leader":
            return
        if not role.leader:
            raise Failed("it streams no WAL")

        # A standby streams from a sender that has lost power until a timeout, so ask both ends.
        sender = self.connect(address_of(role.leader))
        query = "select 1 from pg_stat_replication where state = 'streaming' and client_addr = %s"
        if not sender.rows(query, IP):
            raise Failed(f"{role.leader} does not stream WAL to it")

        root = sender.role()
        for _ in MEMBERS:  # a standby may replicate through others
            root = self.connect(address_of(root.leader)).role() if root.leader else root
        if root.name != "leader" or root.term != role.term:
            raise Failed(f"its timeline {role.term} does not come from a primary")
        await_position(lambda: local.role().position or 0, root.position or 0, "WAL position")

    def read_parameters(self, *extra_names: str) -> dict[str, object]:
        session = self.admin_session()
        names = *REPORTED_PARAMETERS, *extra_names
        values = {name: session.value("select current_setting(%s, true)", name) for name in names}
        return {name: value for name, value in values.items() if value}

    @staticmethod
    def configured_parameters(
        parameters: Mapping[str, object], *extra_names: str
    ) -> dict[str, object]:
        """Returns the subset of `parameters` that read_parameters() queries."""
        configured = pick(parameters, [*REPORTED_PARAMETERS, *extra_names])
        return {name: value for name, value in configured.items() if value != ""}


class PostgresCluster(PostgresBase):
    """A primary and its standbys."""

    kinds = ("witness",)

    def cluster_variables(self) -> Mapping[str, str]:
        return {
            "DATABASE_URL": self._url(f"{{hosts:{PORT}}}") + "?target_session_attrs=read-write",
            "PGHOST": "{hosts}",
        }

    @abstractmethod
    def is_complete(self) -> bool:
        """Returns true if the whole cluster has started. One true result on any node suffices."""

    def can_fail_over(self) -> bool:
        if not _COMPLETE and NODE in MEMBERS and self.is_complete():
            _COMPLETE.set()
        return bool(_COMPLETE)

    def role(self) -> Role:
        role = super().role()
        return replace(role, leader=_cascade_root(role.leader))

    def read_local(self) -> Iterable[int]:
        return self.admin_session().numbers()
