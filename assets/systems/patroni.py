#!/usr/bin/python3
# system: PostgreSQL with Patroni
# install: sudo apt install patroni postgresql etcd-server python3-etcd
# nodes: 3
# failover: 10s 40s
# ports: 5432=postgres 2380=etcd 2379=http 8008=http
# variables: DATABASE_URL=postgresql://postgres@{hosts:5432}/postgres?target_session_attrs=read-write
"""Each node runs PostgreSQL, Patroni and etcd.

A node counts as the leader if its database is not in recovery. `patronictl list` is not used,
because it shows one leader even while two databases accept writes. The term is the timeline ID.
The client inserts one row for each write. It stays with the first writable database that it finds.
An OPTION is one of Patroni's dynamic SETTINGS, as for `patronictl edit-config --set`:

    ringleader -- patroni synchronous_mode=true ttl=20 postgresql.use_pg_rewind=false
"""
import contextlib
import itertools
import json
import os
import select
import shutil
import signal
import subprocess
import sys
import time
import urllib.request
from importlib import metadata, util
from pathlib import Path

import psycopg2.extensions
import yaml

SETTINGS = ("ttl=", "loop_wait=", "retry_timeout=", "failsafe_mode=", "check_timeline=",
            "synchronous_mode=", "synchronous_mode_strict=", "synchronous_node_count=",
            "maximum_lag_on_", "primary_st", "master_st", "postgresql.")  # how they begin
ENV = os.environ
SHORT = ENV.get("TIMEOUTS") == "short"
TIMEOUTS = ["ttl=5", "loop_wait=1", "retry_timeout=2",
            "postgresql.parameters.wal_retrieve_retry_interval=1s"] if SHORT else []
ETCD_TIMEOUTS = ["--election-timeout=500"] if SHORT else []
HOSTS = [ENV.get("NODE"), *ENV.get("PEERS", "").split()]
BIN = max(Path("/usr/lib/postgresql").glob("*/bin/postgres")).parent
FAILURES = (psycopg2.Error, OSError)
STATE = """select case when pg_is_in_recovery()
    then concat_ws(' ', 'follower', coalesce(nullif(received_tli, 0)::text, '-'), sender_host)
    else 'leader ' || ('x' || left(pg_walfile_name(pg_current_wal_lsn()), 8))::bit(32)::int end
    from (select) as one left join pg_stat_wal_receiver on status = 'streaming'"""


def version():
    if not shutil.which("etcd") or not util.find_spec("etcd"):
        sys.exit("etcd or its Python module is missing")
    postgres = subprocess.check_output([BIN / "postgres", "--version"], text=True).split()[2]
    print(f"PostgreSQL {postgres}, Patroni {metadata.version('patroni')}")
    print("synchronous_mode=false")  # Patroni's default, which decides whether writes can be lost
    print(*TIMEOUTS, *(flag.replace("--", "etcd.") for flag in ETCD_TIMEOUTS), sep="\n")


def settings():
    """As in Debian's template, an old primary is rewound or copied anew."""
    result = {"check_timeline": True, "postgresql": {
        "use_pg_rewind": True, "remove_data_directory_on_rewind_failure": True}}
    for option in TIMEOUTS + sys.argv[2:]:
        if not option.startswith(SETTINGS) or "=" not in option:
            sys.exit(f"invalid option {option}: try ttl=20 or postgresql.parameters.NAME=VALUE")
        path, value = option.split("=", 1)
        if path in ("ttl", "loop_wait", "retry_timeout") and not value.isdigit():
            sys.exit(f"invalid option {option}: the value must be a whole number of seconds")
        *parents, key = path.split(".", 2)
        section = result
        for parent in parents:
            section = section.setdefault(parent, {})
        section[key] = yaml.safe_load(value)
    return result


def get(port_and_path):
    with contextlib.suppress(OSError):
        return json.load(urllib.request.urlopen(f"http://127.0.0.1:{port_and_path}", timeout=2))
    return {}


def start():
    node, ip, folder = ENV["NODE"], ENV["IP"], ENV["NODE_DIR"]
    os.chdir(folder)
    Path("data/postmaster.pid").unlink(missing_ok=True)  # its pid may be another process by now
    Path("patroni.yml").write_text(yaml.dump({
        "scope": "ring", "name": node, "etcd3": {"host": f"{ip}:2379"},
        "log": {"traceback_level": "DEBUG"},
        "watchdog": {"mode": "off", "safety_margin": -1},  # it would reset the real machine
        "restapi": {"listen": "0.0.0.0:8008", "connect_address": f"{ip}:8008"},
        "bootstrap": {"dcs": settings(), "initdb": ["no-sync", "no-locale", {"wal-segsize": "1"}],
                      "post_bootstrap": f"{BIN}/psql -Xc 'create table writes (number bigint)'"},
        "postgresql": {
            "listen": "0.0.0.0:5432", "connect_address": f"{ip}:5432", "bin_dir": str(BIN),
            "data_dir": f"{folder}/data", "pgpass": f"{folder}/pgpass",
            "basebackup": ["no-sync", {"checkpoint": "fast"}],
            "pg_hba": ["host all,replication all all trust"],
            "authentication": {"superuser": {"username": "postgres"},
                               "replication": {"username": "postgres"}},
            "parameters": {"unix_socket_directories": "/run"}}}))
    etcd = subprocess.Popen([
        "etcd", "--name", node, "--data-dir=etcd", "--logger=zap", "--log-level=error",
        "--initial-cluster", ",".join(f"{host}=http://{host}:2380" for host in HOSTS),
        f"--listen-peer-urls=http://{ip}:2380", f"--initial-advertise-peer-urls=http://{node}:2380",
        "--listen-client-urls=http://0.0.0.0:2379", f"--advertise-client-urls=http://{ip}:2379",
        "--pre-vote", *ETCD_TIMEOUTS,
    ], start_new_session=True)  # SIGTERM must not reach it: Patroni needs it for a switchover
    while "." not in get("2379/version").get("etcdcluster", ""):  # or Patroni sleeps for 5 s
        if etcd.poll() is not None:
            sys.exit(1)
        if Path("data").exists():
            break
        time.sleep(0.1)
    signal.signal(signal.SIGTERM, lambda *_: None)
    # PostgreSQL refuses root, so root becomes `nobody` in a user namespace.
    not_root = ["unshare", "--map-user=65534", "--map-group=65534"] if os.getuid() == 0 else []
    status = subprocess.call([*not_root, "patroni", "patroni.yml"])
    if status == 0:
        etcd.terminate()
        etcd.wait()
    sys.exit(status)


def wait(connection, timeout_s):
    """The timeout is the client's: a commit that is cancelled succeeds without its replica."""
    while (need := connection.poll()) != psycopg2.extensions.POLL_OK:
        sets = ([connection], []) if need == psycopg2.extensions.POLL_READ else ([], [connection])
        if not any(select.select(*sets, [], timeout_s)):
            raise TimeoutError


@contextlib.contextmanager
def connect(host):
    """Gives a function that runs a statement and returns the first column."""
    def query(statement):
        cursor = connection.cursor()
        cursor.execute(statement)
        wait(connection, 2)
        return [row[0] for row in cursor]

    connection = psycopg2.connect(host=host, port=5432, dbname="postgres", user="postgres",
                                  sslmode="disable", async_=True)
    with contextlib.closing(connection):
        wait(connection, 1)
        yield query


def can_fail_over(query):
    if query("select state from pg_stat_replication") != ["streaming"] * (len(HOSTS) - 1):
        return False
    members = get("8008/cluster").get("members", [])
    return sum(m["state"] in ("running", "streaming") for m in members) == len(HOSTS) and (
        not settings().get("synchronous_mode") or any("standby" in m["role"] for m in members))


def state():
    ready = Path(ENV["SHARED_DIR"], "ready")
    while True:
        with contextlib.suppress(*FAILURES), connect("127.0.0.1") as query:
            while True:
                if not ready.exists() and can_fail_over(query):
                    ready.touch()
                print(query(STATE)[0] if ready.exists() else "starting")
                time.sleep(0.2)
        print("unknown" if ready.exists() else "starting")
        time.sleep(0.2)


def write():
    for host in itertools.cycle(HOSTS):
        number, answer = int(input()), "no"
        with contextlib.suppress(*FAILURES), connect(host) as query:
            writable = query("select not pg_is_in_recovery()")[0]
            while writable:
                answer = "unknown"
                query(f"insert into writes values ({number}) returning number")
                print(f"yes {host}")
                number = int(input())
        print(answer)


def read():
    """While there are two primaries, nobody knows whose rows will last."""
    primaries = []
    for host in HOSTS:
        with contextlib.suppress(*FAILURES), connect(host) as query:
            if query("select not pg_is_in_recovery()")[0]:
                primaries.append(host)
    if len(primaries) == 1:
        with contextlib.suppress(*FAILURES), connect(primaries[0]) as query:
            print("\n".join(query("select number::text from writes")))
            return
    sys.exit(1)


{"version": version, "start": start, "state": state, "write": write, "read": read}[sys.argv[1]]()
