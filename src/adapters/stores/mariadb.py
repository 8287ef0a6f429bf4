#!/usr/bin/env python3
# system: MariaDB
# install: sudo apt install mariadb-server python3
# store-nodes: 1
# failover: 20s 20s
# timeouts: default
# client: none
# ports: 3306=mysql
# variables: DATABASE_URL=mysql://root@{host}:3306/test MYSQL_URL=mysql://root@{host}:3306/test
# variables: MYSQL_HOST={host} MYSQL_PORT=3306 MYSQL_TCP_PORT=3306
# variables: MYSQL_USER=root MYSQL_DATABASE=test
"""One MariaDB server with InnoDB, as the store of a service.

It accepts any user name and password. A database that does not exist is created as soon as somebody
has named it when connecting: that attempt fails, and a later one succeeds.

An OPTION is a setting of my.cnf, or init=FILE. That file is run once, when the disk is empty. What
it creates is in the database `test`, and in each that is created as above.

    ringleader --store 'mariadb init=schema.sql wait_timeout=5' --works 'job done' -- ./service
"""
import os
import re
import shutil
import signal
import struct
import subprocess
import sys
import threading
from pathlib import Path

import ringleader_system as rl

FOLDER = Path(rl.NODE_DIR)
DATA, TEMPLATE = FOLDER / "data", FOLDER / "template.sql"
SOCKET = Path("/run/mysqld/mysqld.sock")  # the node's own
# Small files, because many clusters may run at once. A hung disk would not stop io_uring.
SETTINGS = [f"--tmpdir={FOLDER}", "--skip-name-resolve", "--innodb-log-file-size=8M",
            "--innodb-use-native-aio=0", "--character-set-server=utf8mb4"]
CONNECTS = re.compile(r"\d Connect\t\S*@\S+ on (.+) using ")


def server_command(data):
    as_root = ["--user=root"] if os.getuid() == 0 else []  # it refuses root unless it is told
    return ["mariadbd", "--no-defaults", f"--datadir={data}", f"--socket={SOCKET}", "--port=3306",
            *as_root, *SETTINGS]


def client(program, *arguments, script=b""):
    command = [program, "--no-defaults", f"--socket={SOCKET}", "--user=root", *arguments]
    return subprocess.run(command, input=script, capture_output=True)


def run_schema(data, schema):
    """The server listens on no port meanwhile, and has its grant tables, which GRANT needs."""
    try:
        script = Path(schema).read_bytes()
    except OSError as error:
        sys.exit(f"cannot read {schema}: {error.strerror}")
    with subprocess.Popen([*server_command(data), "--skip-networking"]) as server:
        rl.wait_until(lambda: server.poll() is not None or client("mariadb").returncode == 0)
        done = client("mariadb", "test", script=script)
        TEMPLATE.write_bytes(client("mariadb-dump", "--routines", "test").stdout)
        server.terminate()
    if done.returncode:
        sys.exit(f"{schema}: {done.stderr.decode(errors='replace').splitlines()[-1]}")


def create(schema):
    """The folder gets its name last, so a start that is interrupted begins anew."""
    draft = FOLDER / "draft"
    shutil.rmtree(draft, ignore_errors=True)
    subprocess.check_call(["mariadb-install-db", "--no-defaults", f"--datadir={draft}", *SETTINGS,
                           "--auth-root-authentication-method=normal", "--debug-no-sync"],
                          stdout=subprocess.DEVNULL)
    TEMPLATE.write_text("")
    if schema:
        run_schema(draft, schema)
    draft.rename(DATA)


def create_database(name):
    """The client stops at its first error, and so leaves a database alone that exists."""
    quoted = f"`{name.replace('`', '``')}`"
    script = f"CREATE DATABASE {quoted};\nUSE {quoted};\n".encode() + TEMPLATE.read_bytes()
    if client("mariadb", script=script).returncode == 0:
        print(f"The database {name} exists now.")


def version():
    rl.require("mariadb-install-db", "mariadb")
    said = rl.output("mariadbd", "--no-defaults", "--version")
    rl.print_version("MariaDB " + re.search(r"Ver ([\d.]+)", said)[1])


def start():
    for name in [name for name in os.environ if name.startswith(("MYSQL_", "MARIADB_"))]:
        del os.environ[name]  # they are meant for another server
    flags, schema = [], None
    for option in (word.lstrip("-") for word in rl.OPTIONS):
        if option.startswith("init="):
            schema = option.partition("=")[2]
        else:
            flags.append(f"--{option}")
    SOCKET.parent.mkdir(exist_ok=True)
    if not DATA.exists():
        create(schema)

    # Only the general log tells which database a client has asked for.
    signal.signal(signal.SIGTERM, lambda *_: None)  # the server gets it, too
    server = subprocess.Popen([*server_command(DATA), "--bind-address=0.0.0.0",
                               "--skip-grant-tables", "--general-log",
                               "--general-log-file=/dev/stdout", *flags],
                              stdout=subprocess.PIPE, text=True, errors="replace")
    seen = set()
    for line in server.stdout:
        if (asked := CONNECTS.search(line)) and asked[1] not in seen:
            seen.add(asked[1])
            threading.Thread(target=create_database, args=[asked[1]], daemon=True).start()
    sys.exit(server.wait())


def receive(stream):
    """Reads one packet, which must be no error."""
    length = int.from_bytes(stream.read(4)[:3], "little")
    if stream.read(length)[:1] in (b"", b"\xff"):
        raise rl.Failed("the server refuses, or hangs up")


def exchange(stream, sequence, body):
    stream.write(len(body).to_bytes(3, "little") + bytes([sequence]) + body)
    stream.flush()
    receive(stream)


def log_in(host):
    protocol_41, secure_connection, utf8 = 0x200, 0x8000, 33
    login = struct.pack("<IIB23x", protocol_41 | secure_connection, 4096, utf8) + b"root\0\0"
    stream = rl.open_stream(host, 3306, timeout_s=2)
    receive(stream)
    exchange(stream, 1, login)
    return stream


def state():
    """It logs in, because the server warns of each connection that does not."""
    session = rl.Link(log_in, ["127.0.0.1"])

    def role():
        with session as stream:
            exchange(stream, 0, b"\x0e")  # COM_PING
        return "leader"

    rl.report_roles(role)


rl.main(version, start, state)
