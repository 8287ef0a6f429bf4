"""Adapter for a single PostgreSQL server."""

import os
import re
from collections.abc import Mapping, Sequence
from dataclasses import replace

from ringleader import Failed
from ringleader.config import ConfigFile, Reason
from ringleader.formats.postgres import (
    HBA_FILE,
    SERVER_FILE,
    filter_parameters,
    filter_with_includes,
)
from ringleader.node import NODE_DIR, log
from ringleader.settings import Tree, merge
from ringleader.shared.postgres import DATA, SCHEMA, PostgresBase, create_login, psql

ONE_SERVER_FILE = replace(SERVER_FILE, address=lambda file: {})
LOG_PREFIX = "%m [%p] %q%u@%d "
MISSING = re.compile(r'\] (.+)@(.+?) FATAL:  (?:role|database) ".*" does not exist')


def create_missing(line: str) -> None:
    """Creates the role and database that a log line reports as missing."""
    if not (missing := MISSING.search(line)):
        return

    role, database = missing.groups()
    try:
        create_login(role, database)
        log(f"The role {role} and the database {database} exist now.")
    except Failed as error:
        log(str(error))


def filter_without_standbys(file: ConfigFile, settings: Tree) -> Tree:
    if settings.pop("synchronous_standby_names", ""):
        file.mark_dropped("synchronous_standby_names", Reason.BEHAVIOUR)
    return filter_parameters(file, settings, {})


class Postgres(PostgresBase):
    """One PostgreSQL server, which accepts any password. A role or a database that does not exist
    is created when a client first asks for it: that attempt fails, and a later one succeeds. Every
    such role is a superuser. What `init` creates is in each database. After a `wipe`, the server
    begins again with a new database and `init`, as its container image does.

    Several files of --config are layered. `programs` needs all of PostgreSQL's programs. The
    command line takes any setting of postgresql.conf:

        ringleader --store 'postgres init=schema.sql tcp_keepalives_idle=5' --works done -- ./mine
    """

    title = "PostgreSQL"
    is_thread_safe = True
    install = "sudo apt install postgresql python3-psycopg2"
    config_kinds = (HBA_FILE, ONE_SERVER_FILE)
    store_nodes = "1"
    has_short_timeouts = False

    def __init__(self, words: Sequence[str] = ()) -> None:
        super().__init__(words)
        files = self.config.files(ONE_SERVER_FILE)
        user_config = (filter_with_includes(file, filter_without_standbys) for file in files)
        self.parameters = merge(*user_config, self.overrides)

    def failover_s(self) -> float:
        return 20

    def initialize_database(self) -> None:
        if self.init:
            psql("--dbname=template1", *self.init_flags)
            psql("--dbname=template1", script="drop database postgres; create database postgres")
        psql(script=SCHEMA)

    def fixed_addresses(self) -> str:
        return ""  # it has no peers

    def start(self) -> int:
        if not DATA.exists():
            self.create_data()
        os.chdir(NODE_DIR)

        server = self.server({"log_line_prefix": LOG_PREFIX, **self.parameters})
        server.on_line = create_missing
        return server.run()

    def read_settings(self) -> Mapping[str, object]:
        return self.read_parameters("tcp_keepalives_idle", *self.overrides)

    def configured_settings(self) -> Mapping[str, object]:
        """Omits tcp_* settings, for which the server reports 0 as the kernel's default."""
        names = (name for name in self.overrides if not name.startswith("tcp_"))
        return self.configured_parameters(self.parameters, *names)
