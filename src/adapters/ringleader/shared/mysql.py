"""Base classes and connections for MySQL and MariaDB."""

import os
import re
import shutil
from abc import abstractmethod
from collections.abc import Collection, Iterable, Mapping, Sequence
from contextlib import closing
from pathlib import Path
from typing import Any

from ringleader import Advice, Client, Failed, Library, Option, Refused, System, UsageError, action
from ringleader.assignment import FileKind
from ringleader.config import ConfigFile, Reason, Rules
from ringleader.errors import attempt, wait_until
from ringleader.formats.mysql import (
    Setting,
    as_lines,
    filter_setting,
    is_off,
    option_file,
    parse,
    value_of,
)
from ringleader.membership import activate_spare, become_spare, registered_as, spare_option
from ringleader.network import Reconnector
from ringleader.node import HAS_CLIENTS, NODE, NODE_DIR, NODES, RUN_DIR, write_lines
from ringleader.peers import joining_order, relocate
from ringleader.process import add_wrapper, require_program, run_program
from ringleader.programs import find_selected
from ringleader.proxy import Proxy, http_check, port_of
from ringleader.server import raise_config_error
from ringleader.settings import pick
from ringleader.shared.health_check import CHECK_PORT

pymysql = Library("pymysql", errors=("Error",), title="PyMySQL")

PORT = 3306
CLIENT_TIMEOUT_S = 2
READ_TIMEOUT_S = 5
OPERATOR_TIMEOUT_S = 120

DATA = NODE_DIR / "data"
DEFAULTS = RUN_DIR / "my.cnf"
SOCKET = RUN_DIR / "mysql.sock"
AS_ROOT = ["--user=root"] if os.getuid() == 0 else []  # required to run as root
BAD_SETTING = (  # captures the name, not the value
    r"(unknown variable) '([^=']+)|(Error while setting value) '.*' to '([^']+)'"
    r"|(Unknown suffix) '.*' used for variable '([^']+)'|(Unknown (?:collation|character set))"
)
CONFIG_ERROR = rf"\[ERROR\] (?:\[\S+\] )*(?:(?:\S+: )?(?:{BAD_SETTING})|(.+))"
FLUSH_AT_COMMIT = "innodb_flush_log_at_trx_commit"

DATABASE = "test"  # for applications
TABLE = "ringleader.writes"
_CLIENT_SCHEMA = (
    "create database ringleader;",
    f"create table {TABLE} (id bigint auto_increment primary key, number bigint, key (number));",
)
SCHEMA = (
    "flush privileges;",
    "create user root;",
    "grant all on *.* to root with grant option;",
    *(_CLIENT_SCHEMA if HAS_CLIENTS else ()),
    f"create database {DATABASE};",
    f"use {DATABASE};",
)

_REJECTION_CODES = (1047, 1290)  # Galera is not ready; the server is read-only
# Settings that take effect when the data directory is created.
_LAYOUT = (
    "lower_case_table_names",
    "innodb_page_size",
    "innodb_undo_tablespaces",
    "character_set_server",
    "collation_server",
    "sql_mode",
)


class Session:
    """A connection as root, without a password."""

    def __init__(self, host: str = NODE, timeout_s: float = CLIENT_TIMEOUT_S) -> None:
        self._node = ""
        self._connection = pymysql.connect(
            host=host,
            port=port_of(host, PORT),
            user="root",
            autocommit=True,
            connect_timeout=1,
            read_timeout=timeout_s,
            ssl_disabled=True,
        )

    def close(self) -> None:
        attempt(self._connection.close)

    def rows(self, statement: str) -> list[Any]:
        cursor = self._connection.cursor()
        try:
            cursor.execute(statement)
        except pymysql.Error as error:
            kind = Refused if error.args[0] in _REJECTION_CODES else Failed
            raise kind(error.args[-1]) from error
        return list(cursor.fetchall())

    def node(self) -> str:
        """Asks the server for its name, since the host may be a proxy."""
        self._node = self._node or self.rows("select @@report_host")[0][0]
        return self._node

    def put(self, number: int) -> None:
        self.rows(f"insert into {TABLE} (number) values ({number})")

    def has(self, number: int) -> bool:
        return bool(self.rows(f"select number from {TABLE} where number = {number}"))

    def numbers(self) -> list[int]:
        return [number for (number,) in self.rows(f"select number from {TABLE}")]


def admin_query(statement: str) -> list[Any]:
    """Runs a statement on this node, with a long timeout."""
    with closing(Session(NODE, OPERATOR_TIMEOUT_S)) as server:
        return server.rows(statement)


def release_series(version: str) -> tuple[int, ...]:
    """Returns the major and minor number from a version() string."""
    return tuple(map(int, re.findall(r"\d+", version)[:2]))


def create_data(*command: str | Path, reason: str) -> None:
    """Runs a command that creates a data directory. Raises UsageError for a bad setting."""
    try:
        run_program(*command, reason=reason)
    except Failed as error:
        raise_config_error(BAD_SETTING, str(error))
        raise


class MariadbClient(Client):
    """Uses one host until a request fails."""

    def __init__(self, hosts: Sequence[str]) -> None:
        self._link = Reconnector(Session, hosts)
        self._reader = Reconnector(lambda host: Session(host, READ_TIMEOUT_S), hosts)

    def write(self, number: int) -> str:
        with self._link as server:
            node = server.node()
            server.put(number)
        return node

    def lookup(self, number: int) -> tuple[bool, str]:
        with self._link as server:
            return server.has(number), server.node()

    def read(self) -> Iterable[int]:
        with self._reader as server, closing(server):
            server.rows("set wsrep_sync_wait = 1")
            return server.numbers()


class MysqlBase(System):
    """Base class for all MySQL and MariaDB adapters."""

    product = "MariaDB"
    program_names: Sequence[str] = ("mariadbd",)  # the server first
    libraries = (pymysql,)
    config_kinds: Sequence[FileKind] = (option_file(),)
    server_pattern = f"--socket={SOCKET}"
    client_timeout_s = CLIENT_TIMEOUT_S
    has_lookup = True
    advice = Advice(lost_on_restart=f"set `{FLUSH_AT_COMMIT}` to 1 [{FLUSH_AT_COMMIT}=0|2]")

    rules = Rules()  # in addition to the common rules
    # Maps a setting prefix to the system that it belongs to.
    other_system_prefixes: Mapping[str, str] = {}
    reported: Sequence[str] = ()
    cluster_wide: Sequence[str] = ()  # settings that a node without a file copies from other nodes
    redo_size_name = "innodb_log_file_size"

    init = Option("", f"a file of SQL that runs once in the database `{DATABASE}`")

    def __init__(self, words: Sequence[str] = ()) -> None:
        super().__init__(words)
        self.kind = kind = self.config_kinds[0]
        self.program = self.program_names[0]
        self.has_file = bool(self.config.files(kind))
        self.user_config = [
            line for lines in self.config.parse(kind, self._filter) for line in lines
        ]
        if not self.has_file:
            others = (line for file in self.config.all_files(kind) for line in self._filter(file))
            self.user_config = [
                line for line in others if line.name in (*self.cluster_wide, *_LAYOUT)
            ]

        # PyMySQL's __version__ is that of the driver it emulates.
        release = pymysql.VERSION[:3] if pymysql.is_installed() else ()
        self.driver = f"{pymysql.title} {'.'.join(map(str, release))}".strip()

    def _filter(self, file: ConfigFile) -> list[Setting]:
        return [item for owner, line in parse(file) for item in self.adapt(owner, line)]

    def adapt(self, file: ConfigFile, line: Setting) -> Iterable[Setting]:
        """Returns the accepted form of a line from the user's file."""
        for prefix, system in self.other_system_prefixes.items():
            if line.name.startswith(prefix):
                raise file.error(f"a file with {line.name} is for the system {system}")
        return filter_setting(file, line, self.rules)

    def version(self) -> str:
        text = run_program(self.program, "--no-defaults", "--version")
        if "MariaDB" in text and self.product != "MariaDB":
            kind = UsageError if find_selected(self.program) else Failed
            raise kind(f"{require_program(self.program)} is MariaDB's server, not {self.product}'s")
        return " ".join([self.product, *re.findall(r"Ver ([\d.]+)", text)])

    def running_version(self) -> str:
        return f"{self.product} {admin_query('select version()')[0][0].partition('-')[0]}"

    def check_upgrade(self, old: str, new: str) -> None:
        if release_series(old) != release_series(new):
            raise UsageError(
                f"{old} to {new} is another release series: that needs mariadb-upgrade on each "
                "node, or a dump to go back, and not only a restart"
            )

    def variables(self) -> Mapping[str, str]:
        port = self.entry_port(PORT)
        url = f"mysql://root@{{host}}:{port}/{DATABASE}"
        return {
            "DATABASE_URL": url,
            "MYSQL_URL": url,
            "MYSQL_HOST": "{host}",
            "MYSQL_PORT": str(port),
            "MYSQL_TCP_PORT": str(port),
            "MYSQL_USER": "root",
            "MYSQL_DATABASE": DATABASE,
        }

    def exec_variables(self) -> Mapping[str, str | None]:
        """Skips the machine's option files, which describe another server."""
        login = "--no-defaults", "--user=root", f"--database={DATABASE}"
        for name in "mysql", "mariadb":
            add_wrapper(name, login)
        return {"MYSQL_HOST": "127.0.0.1", "MYSQL_TCP_PORT": str(PORT), "MYSQL_PWD": None}

    def check_options(self) -> None:
        self.init_script()

    def init_script(self) -> str:
        try:
            return Path(self.init).read_text("utf-8-sig", "surrogateescape") if self.init else ""
        except OSError as error:
            raise UsageError(f"invalid option init={self.init}: {error.strerror}") from None

    def user_settings(self) -> list[Setting]:
        """Returns the user's settings, from the files and the command line."""
        return [*self.user_config, *as_lines(self.overrides)]

    def layout(self) -> list[Setting]:
        """Returns the user's settings that affect the creation of the data directory."""
        return [line for line in self.user_settings() if line.name in _LAYOUT]

    def write_defaults(self, lines: Iterable[Setting]) -> str:
        """Writes my.cnf, and returns the option that names it."""
        for name in [name for name in os.environ if name.startswith(("MYSQL_", "MARIADB_"))]:
            del os.environ[name]  # intended for another server

        managed = {
            self.redo_size_name: "8M",  # many clusters may run concurrently
            "innodb_buffer_pool_size": "32M",
            "innodb_use_native_aio": 0,  # it may use io_uring, which bypasses disk faults
            "pid_file": RUN_DIR / "mysql.pid",
            "tmpdir": "/tmp",
            "report_host": NODE,
            "skip_name_resolve": "",
            **({} if self.has_file else {"max_connect_errors": 1_000_000}),
        }
        write_lines(DEFAULTS, ["[mysqld]", *as_lines(managed), *lines])
        return f"--defaults-file={DEFAULTS}"

    def command(self, lines: Iterable[Setting], data: Path = DATA) -> list[str]:
        """Writes my.cnf, and returns the server's command line."""
        return [self.program, self.write_defaults(lines), f"--datadir={data}", self.server_pattern]

    def install_mariadb(self, data: Path, script: str = "") -> None:
        """Creates a data directory with our schema, and runs `script` in it."""
        schema = RUN_DIR / "schema.sql"
        write_lines(schema, [*SCHEMA, script])
        # The install script runs the server from its own installation.
        prefix = require_program(self.program).parents[1]
        name = "mariadb-install-db"
        create_data(
            shutil.which(name, path=f"{prefix}/bin:{prefix}/scripts") or name,
            self.write_defaults(self.layout()),
            f"--datadir={data}",
            f"--extra-file={schema}",
            "--skip-test-db",
            "--auth-root-authentication-method=normal",
            reason="ERROR",
        )

    def _reported_names(self) -> list[str]:
        overridden = (line.name for line in as_lines(self.overrides))
        return [*self.reported, FLUSH_AT_COMMIT, *overridden]

    def read_settings(self) -> Mapping[str, object]:
        return pick(dict(admin_query("show global variables")), self._reported_names())

    def configured_settings(self) -> Mapping[str, object]:
        return pick(
            {line.name: line.value for line in self.user_settings()}, self._reported_names()
        )


class MysqlCluster(MysqlBase):
    """Base class for clusters whose servers join automatically. start() must call
    serve_health_check()."""

    proxy = Proxy(PORT, http_check("/"), CHECK_PORT, check_pattern="mysql-check")
    spare = spare_option()

    seeds_name: str  # the setting with the hosts that a server contacts to join
    bootstrap_name: str  # the setting that makes it found a new cluster instead

    def __init__(self, words: Sequence[str] = ()) -> None:
        super().__init__(words)
        self._written = {
            files: [line for file in files for _, line in parse(file)]
            for files in [(), *self.config.layers(self.kind)]
        }
        for files, lines in self._written.items():
            if self._relocate_seeds(lines) is None:
                files[-1].mark_replaced(self.seeds_name, Reason.BEHAVIOUR)

    def written_settings(self, node: str = NODE) -> list[Setting]:
        """Returns the settings in a node's files, before any is replaced."""
        return self._written[tuple(self.config.files(self.kind, node))]

    def list_missing(self, names: Collection[str]) -> None:
        """Like list_defaults(), for the `names` that the files of any node lack, and the seeds."""
        for files in self.config.layers(self.kind):
            lines = self._written[files]
            configured = {line.name for line in (*lines, *as_lines(self.overrides))}
            for name in *names, *([] if self._omits_seeds(lines) else [self.seeds_name]):
                if name not in configured:
                    files[0].mark_replaced(name, Reason.UNSET)

    def _has_seeds(self, lines: Sequence[Setting]) -> bool:
        return any(line.name == self.seeds_name for line in lines)

    def _omits_seeds(self, lines: Sequence[Setting]) -> bool:
        """Returns true if a node's files configure the cluster, but only others have seeds."""
        is_clustered = any(line.name.startswith(("wsrep_", "group_replication_")) for line in lines)
        others = any(map(self._has_seeds, self._written.values()))
        return is_clustered and others and not self._has_seeds(lines)

    def _relocate_seeds(self, lines: Sequence[Setting]) -> list[str] | None:
        text = value_of(lines, self.seeds_name).removeprefix("gcomm://").partition("?")[0]
        return relocate(re.findall(r"[^\s,]+", text), self.config.described_names(self.kind))

    def seeds(self, node: str = NODE) -> list[str] | None:
        """Returns the nodes that stand for a node's seeds, or None if the setting stays missing."""
        lines = self.written_settings(node)
        if self._omits_seeds(lines):
            return None
        seeds = self._relocate_seeds(lines) if self._has_seeds(lines) else None
        return list(NODES) if seeds is None else seeds

    def always_bootstraps(self, node: str) -> bool:
        """Returns true if a node's files make it found a new cluster at each start."""
        return not is_off(value_of(self.written_settings(node), self.bootstrap_name, "off"))

    def joining_order(self) -> list[str]:
        """Returns the initial members. The first founds the cluster, and the others join it."""
        members = registered_as("member")
        founders = list(filter(self.always_bootstraps, members))
        if len(founders) > 1:
            raise UsageError(
                f"with these files, {founders[0]} and {founders[1]} each found a new cluster: add "
                "the files of the nodes that join"
            )
        return joining_order({node: self.seeds(node) or () for node in members}, *founders)

    @abstractmethod
    def has_joined(self) -> bool: ...

    def cluster_variables(self) -> Mapping[str, str]:
        return {"MYSQL_HOSTS": f"{{hosts:{PORT}}}"}

    def read_local(self) -> Iterable[int]:
        with closing(Session(NODE, READ_TIMEOUT_S)) as server:
            return server.numbers()

    @action
    def join(self) -> str:
        """Starts the server of this spare."""
        activate_spare()
        if not wait_until(self.has_joined, OPERATOR_TIMEOUT_S, every_s=0.3):
            raise Failed(f"{NODE} has not joined the cluster")
        return f"{NODE} has joined the cluster"

    @action
    def leave(self) -> str:
        """Stops the server, and makes this node a spare."""
        become_spare()
        return f"{NODE} has left the cluster"
