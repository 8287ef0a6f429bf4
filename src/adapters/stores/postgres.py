#!/usr/bin/env python3
# system: PostgreSQL
# install: sudo apt install postgresql python3
# store-nodes: 1
# failover: 20s 20s
# timeouts: default
# client: none
# ports: 5432=postgres
# variables: DATABASE_URL=postgresql://postgres@{host}:5432/postgres
# variables: PGHOST={host} PGPORT=5432 PGUSER=postgres PGDATABASE=postgres PGSSLMODE=disable
# variables: POSTGRES_HOST={host} POSTGRES_PORT=5432
"""One PostgreSQL server, as the store of a service.

It accepts any password. A role or a database that does not exist is created as soon as somebody has
asked for it: that attempt fails, and a later one succeeds. Every such role is a superuser.

An OPTION is a setting of postgresql.conf, or init=FILE. psql runs that file once, when the disk is
empty. What it creates is in the database `postgres`, and in each that is created later.

    ringleader --store 'postgres init=schema.sql tcp_keepalives_idle=5' --works done -- ./service
"""
import os
import re
import shutil
import signal
import struct
import subprocess
import sys
from pathlib import Path

import ringleader_system as rl

SOCKETS = Path("/run/postgresql")  # the node's own
LOG_PREFIX = "%m [%p] %q%u@%d "
MISSING = re.compile(r'\] (.+)@(.+?) FATAL:  (?:role|database) ".*" does not exist')
CREATE_MISSING = r"""
    select format('create role %I superuser login', :'role')
        where not exists (select from pg_roles where rolname = :'role') \gexec
    select format('create database %I', :'database')
        where not exists (select from pg_database where datname = :'database') \gexec"""


def program(name):
    return f"{rl.postgres_programs()}/{name}"


def unprivileged(name):
    return [*rl.not_root(), program(name)]  # PostgreSQL refuses root


def psql(*arguments, script=None):
    """Returns the first error, or "" if there was none."""
    command = [program("psql"), "-Xq", f"--host={SOCKETS}", "--username=postgres",
               "--set=ON_ERROR_STOP=1", *arguments]
    done = subprocess.run(command, input=script or "", capture_output=True, text=True)
    errors = [line for line in done.stderr.splitlines() if "error:" in line.lower()]
    return (errors or ["psql has failed"])[0] if done.returncode else ""


def options():
    settings = {}
    for option in rl.OPTIONS:
        name, equals, value = option.lstrip("-").partition("=")
        if not equals:
            sys.exit(f"invalid option {option}: write NAME=VALUE, as in postgresql.conf")
        settings[name] = value
    return settings


def run_schema(data, schema):
    """The server listens on no port meanwhile, so no client sees half of the schema."""
    control = [*unprivileged("pg_ctl"), "--silent", f"--pgdata={data}"]
    subprocess.check_call([*control, "start", "-o", f"-F -h '' -k {SOCKETS}"])
    error = psql("--dbname=template1", f"--file={schema}") or psql(
        "--dbname=template1", script="drop database postgres; create database postgres")
    subprocess.check_call([*control, "stop"])
    if error:
        sys.exit(error)


def create(data, schema):
    """The folder gets its name last, so a start that is interrupted begins anew."""
    draft = data.with_name("draft")
    shutil.rmtree(draft, ignore_errors=True)
    subprocess.check_call([*unprivileged("initdb"), "--no-sync", "--no-locale", "--encoding=UTF8",
                           "--wal-segsize=1", "--auth=trust", "--username=postgres", draft],
                          stdout=subprocess.DEVNULL)
    (draft / "pg_hba.conf").write_text("local all all trust\nhost all all all trust\n")
    if schema:
        run_schema(draft, schema)
    draft.rename(data)


def version():
    rl.print_version("PostgreSQL " + rl.output(program("postgres"), "-V").split()[2])


def start():
    for name in [name for name in os.environ if name.startswith("PG")]:
        del os.environ[name]  # they are meant for another server
    settings = {"listen_addresses": "0.0.0.0", "unix_socket_directories": SOCKETS,
                "log_line_prefix": LOG_PREFIX, **options()}
    schema, data = settings.pop("init", None), Path(rl.NODE_DIR, "data")
    SOCKETS.mkdir(exist_ok=True)
    for lock in data / "postmaster.pid", *SOCKETS.glob(".*.lock"):
        lock.unlink(missing_ok=True)  # its pid may be another process by now
    if not data.exists():
        create(data, schema)

    flags = [f"--{name}={value}" for name, value in settings.items()]
    server = subprocess.Popen([*unprivileged("postgres"), "-D", data, *flags], cwd=data,
                              stderr=subprocess.PIPE, text=True, errors="replace")
    # After SIGTERM it would wait for all clients to leave. SIGINT disconnects them.
    signal.signal(signal.SIGTERM, lambda *_: server.send_signal(signal.SIGINT))
    for line in server.stderr:
        print(line, end="")
        if missing := MISSING.search(line):
            role, database = missing.groups()
            print(psql(f"--set=role={role}", f"--set=database={database}", script=CREATE_MISSING)
                  or f"The role {role} and the database {database} exist now.")
    sys.exit(server.wait())


def exchange(stream, message):
    """Sends a message, and reads those of the server up to ReadyForQuery."""
    stream.write(message)
    stream.flush()
    while len(head := stream.read(5)) == 5:
        kind, length = struct.unpack("!cI", head)
        stream.read(length - 4)
        if kind == b"Z":
            return
    raise ConnectionResetError


def log_in(host):
    login = struct.pack("!HH", 3, 0) + b"user\0postgres\0application_name\0ringleader\0\0"
    stream = rl.open_stream(host, 5432, timeout_s=2)
    exchange(stream, struct.pack("!I", len(login) + 4) + login)
    return stream


def state():
    """One session lasts, because the server starts a process for each."""
    session = rl.Link(log_in, ["127.0.0.1"])

    def role():
        with session as stream:
            exchange(stream, b"S\0\0\0\4")  # Sync
        return "leader"

    rl.report_roles(role)


rl.main(version, start, state)
