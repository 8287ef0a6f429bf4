"""Adapter for a single MariaDB server."""

import os
import re
import shutil
import subprocess
import threading
from collections.abc import Sequence
from pathlib import Path

from ringleader import Client, Failed, Role, UsageError
from ringleader.config import Reason, Rules
from ringleader.errors import attempt, wait_until
from ringleader.formats.mysql import as_lines
from ringleader.network import Reconnector
from ringleader.node import MEMBERS, NODE, NODE_DIR, RUN_DIR, log, write_lines
from ringleader.process import run_program
from ringleader.server import Server
from ringleader.shared.mysql import (
    AS_ROOT,
    CONFIG_ERROR,
    DATA,
    DATABASE,
    PORT,
    SOCKET,
    MariadbClient,
    MysqlBase,
    Session,
)

TEMPLATE = NODE_DIR / "template.sql"  # a dump of the objects that init=FILE created
GENERAL_LOG = RUN_DIR / "general.log"  # a named pipe
LOGIN = ("--no-defaults", f"--socket={SOCKET}", "--user=root")


def create_database(name: str) -> None:
    """Creates a database from TEMPLATE. Fails without changes if it already exists."""
    quoted = f"`{name.replace('`', '``')}`"
    script = f"CREATE DATABASE {quoted};\nUSE {quoted};\n{TEMPLATE.read_text('utf-8')}"
    run_program("mariadb", *LOGIN, input=script)
    log(f"The database {name} exists now.")


def create_databases_on_demand(general_log: int) -> None:
    """Creates each database that a client requests. Only the general log shows the names."""
    seen = set()
    for line in os.fdopen(general_log, errors="replace"):
        match = re.search(r"\d Connect\t\S*@\S+ on (.+) using ", line)
        if match and match[1] not in seen:
            seen.add(match[1])
            threading.Thread(target=attempt, args=[create_database, match[1]], daemon=True).start()


class Mariadb(MysqlBase):
    """One MariaDB server with InnoDB, as the store of a service.

    It accepts any user name and password. A database that does not exist is created when a client
    first connects to it: that attempt fails, and a later one succeeds. What init=FILE creates is in
    each such database, too. After a `wipe`, the server begins again with a new data directory and
    `init`, as its container image does.

        ringleader --store 'mariadb init=schema.sql wait_timeout=5' --works 'job done' -- ./service

    The command line takes any setting of my.cnf. Give each fragment of that file with --config,
    and they are layered. `programs` needs mariadbd.
    """

    title = "MariaDB"
    is_thread_safe = True
    install = "sudo apt install mariadb-server python3-pymysql"
    store_nodes = "1"
    has_short_timeouts = False
    ports = {PORT: "mysql"}

    other_system_prefixes = {"wsrep_cluster_address": "galera", "group_replication_": "mysql"}
    reported = ("wait_timeout", "innodb_lock_wait_timeout")
    rules = Rules(
        replaced={
            Reason.PROCESS: "general_log general_log_file innodb_log_file_size",
            Reason.ACCESS: "skip_grant_tables",
        }
    )

    def __init__(self, words: Sequence[str] = ()) -> None:
        super().__init__(words)
        self._local = Reconnector(Session, [NODE])
        if not self.has_file:  # as in Debian's my.cnf
            self.user_config = as_lines({"character_set_server": "utf8mb4"})

    def failover_s(self) -> float:
        return 20

    def _run_init(self, data: Path) -> str:
        """Runs the init file, and returns a dump of the result. The server runs without networking,
        and with the grant tables that GRANT needs."""
        command = [*self.command(self.layout(), data), *AS_ROOT, "--skip-networking"]
        with subprocess.Popen(command) as server, open(self.init, "rb") as script:
            wait_until(
                lambda: server.poll() is not None or run_program("mariadb-admin", *LOGIN, "ping")
            )
            try:
                run_program("mariadb", *LOGIN, DATABASE, stdin=script)
                return run_program("mariadb-dump", *LOGIN, "--routines", "--hex-blob", DATABASE)
            except Failed as error:
                raise UsageError(f"{self.init}: {error}") from None
            finally:
                server.terminate()

    def _create_data(self) -> None:
        """Creates the data directory. Renames it last, so an interrupted start begins again."""
        staging = NODE_DIR / "draft"
        shutil.rmtree(staging, ignore_errors=True)
        self.install_mariadb(staging)
        write_lines(TEMPLATE, [self._run_init(staging)] if self.init else [])
        os.sync()
        staging.rename(DATA)

    def fixed_addresses(self) -> str:
        return ""  # it has no peers

    def start(self) -> int:
        if not DATA.exists():
            self._create_data()

        os.mkfifo(GENERAL_LOG)
        pipe = os.open(GENERAL_LOG, os.O_RDWR)  # O_RDWR avoids EOF when the server exits
        threading.Thread(target=create_databases_on_demand, args=[pipe], daemon=True).start()

        managed = {"skip_grant_tables": "", "general_log": "", "general_log_file": GENERAL_LOG}
        command = [*self.command([*as_lines(managed), *self.user_settings()]), *AS_ROOT]
        return Server(command, config_error=CONFIG_ERROR).run()

    def role(self) -> Role:
        with self._local as server:
            server.rows("select 1")
        return Role("leader")

    def client(self) -> Client:
        return MariadbClient(MEMBERS)
