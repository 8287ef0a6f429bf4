"""Adapter for PostgreSQL with Patroni on etcd."""

import json
import os
import re
import select
import shlex
import shutil
import signal
import threading
from collections.abc import Mapping, Sequence
from dataclasses import replace
from pathlib import Path
from typing import Any

from ringleader import Cost, Failed, Library, Option, Refused, Role, UsageError, action
from ringleader.addresses import find_fixed, own_host
from ringleader.config import ConfigFile
from ringleader.errors import wait_until
from ringleader.formats.patroni import (
    DYNAMIC_FILE,
    MEMBER_FILE,
    TIMEOUTS,
    as_flags,
    connect_address,
    get_path,
    names_etcd_hosts,
    read_dynamic,
    read_etcd_nodes,
    read_members,
    read_overrides,
)
from ringleader.formats.postgres import (
    HBA_FILE,
    HBA_LINES,
    SERVER_FILE,
    filter_server_settings,
    is_on,
    program,
    psycopg2,
)
from ringleader.membership import (
    activate_spare,
    become_spare,
    register_as,
    registered_as,
    require_same_settings,
    spare_option,
)
from ringleader.node import (
    HAS_MOVABLE_ADDRESSES,
    KIND,
    MEMBERS,
    NODE,
    NODE_DIR,
    RUN_DIR,
    USE_SHORT_TIMEOUTS,
    WAS_READY,
    Marker,
    address_of,
    fence,
    log,
    write_lines,
)
from ringleader.process import (
    Process,
    require_program,
    run_program,
    spawn_logged,
    unprivileged_prefix,
)
from ringleader.proxy import Proxy, http_check
from ringleader.server import Server, run_manager
from ringleader.settings import Tree, merge, pick, seconds, with_prefix
from ringleader.shared import etcd
from ringleader.shared.http import http_request
from ringleader.shared.postgres import (
    APPLY_DELAY,
    CONFIG_ERROR,
    DATA,
    PORT,
    PROXY_CHECK,
    SCHEMA,
    PostgresCluster,
    check_parameters,
    psql_command,
    remove_stale_lock,
)
from ringleader.yaml_files import yaml

API_PORT = 8008
WATCHDOG_DEVICE = RUN_DIR / "watchdog"
PARAMETERS = "postgresql.parameters."
APPLIED_SETTINGS = DATA / "patroni.dynamic.json"
ETCD_FAILED = Marker("etcd-failed", RUN_DIR)
ETCD_JOIN_FLAGS = RUN_DIR / "etcd-join-flags"  # from the action `replace-etcd`

LOCAL_DEFAULTS = {
    "scope": "ring",
    "log": {"traceback_level": "DEBUG"},
    "bootstrap": {"initdb": {"no-locale": True, "encoding": "UTF8"}},
    "postgresql": {"authentication": {"superuser": {"username": "postgres"}}},
}
DEBIAN_SETTINGS = {
    "check_timeline": True,
    "postgresql": {"use_pg_rewind": True, "remove_data_directory_on_rewind_failure": True},
}
QUICK_COPY = {"no-sync": True, "checkpoint": "fast"}
SHORT_TIMEOUTS = {"ttl": 5, "loop_wait": 1, "retry_timeout": 2}
SHORT_PARAMETERS = {"wal_retrieve_retry_interval": "1s"}
REPORTED = (
    *TIMEOUTS,
    "synchronous_mode",
    "synchronous_mode_strict",
    "failsafe_mode",
    "maximum_lag_on_failover",
)


def patroni_request(path: str, body: object = None, method: str = "", timeout_s: float = 60) -> Any:
    return http_request(NODE, API_PORT, path, body, method=method, timeout_s=timeout_s)


def etcd_serves(node: str) -> bool:
    return "." in http_request(node, etcd.CLIENT_PORT, "/version")["etcdcluster"]


def spawn_etcd(initial_members: Sequence[str], host: str, *flags: str) -> Process:
    """Starts etcd, and waits until a new member serves or exits; otherwise Patroni sleeps for 5 s.
    etcd is shielded from SIGTERM, because Patroni needs it to hand over. Patroni replaces its own
    list of hosts with the `host` that each member announces."""
    settings = {
        **etcd.member_settings(initial_members),
        "advertise-client-urls": f"http://{host}:{etcd.CLIENT_PORT}",
        "data-dir": "etcd",
        "logger": "zap",
        "pre-vote": "true",
        "election-timeout": 500 if USE_SHORT_TIMEOUTS else 1000,
    }
    has_data = os.path.exists("etcd")
    command = ["etcd", *etcd.as_flags(settings), *flags]
    process = spawn_logged(command, "" if KIND == "witness" else "etcd")
    wait_until(lambda: process.poll() is not None or has_data or etcd_serves(NODE))
    return process


def start_etcd(initial_members: Sequence[str], host: str) -> Process:
    etcd.wait_for_turn(initial_members)
    process = spawn_etcd(initial_members, host)
    if process.returncode is None:
        return process

    if not WAS_READY or len(initial_members) == 1:
        raise Failed("etcd does not start")

    shutil.rmtree("etcd", ignore_errors=True)  # a known member that lost its disk
    log(f"etcd cannot rejoin without its data. It needs `call replace-etcd {NODE}`.")
    ETCD_FAILED.set()
    wait_until(ETCD_JOIN_FLAGS.exists)
    ETCD_FAILED.clear()
    return spawn_etcd(initial_members, host, *ETCD_JOIN_FLAGS.read_text().split())


def create_bin_dir() -> Path:
    """Returns a directory with PostgreSQL's programs, whose pg_basebackup ends in the node's
    instant sync(). With QUICK_COPY, a power loss would otherwise destroy a recent copy."""
    original, directory = program("postgres").parent, RUN_DIR / "bin"
    directory.mkdir()
    for path in original.iterdir():
        (directory / path.name).symlink_to(path)

    wrapper = directory / "pg_basebackup"
    write_lines(wrapper, ["#!/bin/sh", f'{shlex.quote(str(original / wrapper.name))} "$@" && sync'])
    wrapper.chmod(0o755)
    return directory


def run_watchdog(pipe: int) -> None:
    """Simulates a watchdog. Patroni's `testing` driver writes a timeout, 1 as a keepalive, and V to
    disarm."""
    timeout_s, is_armed = 60, False
    while select.select([pipe], [], [], timeout_s if is_armed else None)[0]:
        written = os.read(pipe, 65536)
        for number in re.findall(rb"timeout=(\d+)", written):
            timeout_s = int(number)
        is_armed = not written.endswith(b"V")

    log(f"The watchdog has not been fed for {timeout_s} s, and reboots {NODE}.")
    fence("reboot", NODE)


def start_watchdog() -> None:
    os.mkfifo(WATCHDOG_DEVICE)
    pipe = os.open(WATCHDOG_DEVICE, os.O_RDWR)
    threading.Thread(target=run_watchdog, args=[pipe], daemon=True).start()


def wait_for_shutdown() -> int:
    signal.pthread_sigmask(signal.SIG_BLOCK, [signal.SIGTERM])
    signal.sigwait([signal.SIGTERM])
    return 0


def has_tag(member: Mapping[str, Any], *names: str) -> bool:
    return any(get_path(member, f"tags.{name}") for name in names)


class Patroni(PostgresCluster):
    """Each member runs PostgreSQL, Patroni and etcd, and a witness only etcd. A proxy runs HAProxy,
    which checks /primary of Patroni's REST API. Our client inserts a row for each write, and stays
    with the first writable database that it finds.

        ringleader survey patroni --config patroni.yml
        ringleader -- patroni synchronous_mode=true ttl=20 C:tags.nofailover=true

    Files of one kind are layered, unless they differ in the member's name or address. No file lists
    the members. Patroni reads `bootstrap.dcs` only when a cluster is created, so add the output of
    `patronictl show-config` (dynamic.yml), which replaces it. Whichever DCS the file names, etcd is
    used. Every login is trusted, whatever pg_hba says. With a section `watchdog`, a simulated one
    reboots the node, which meets `expect fenced`. A member announces its name if its
    connect_address has a host name, and otherwise its current address, as a pod does.

    `programs` takes a directory with patroni, one with all of PostgreSQL's programs, or both with a
    colon between. Patroni ignores settings that are newer than it is, and Patroni 4 raises the
    short ttl to 20 s. `upgrade-to` takes any Patroni, and a minor release of PostgreSQL.

    The command line takes the dynamic settings, as `patronictl edit-config --set` does, and those
    of the sections tags, watchdog and log. Without a file, an old primary is rewound or cloned
    again, as in Debian's template. A delayed standby is not compared with the primary.

    Roles:
        leader        its database is not in recovery, whoever holds the lock; the term is the
                      timeline
        follower      follows the primary from which its WAL really comes
        disconnected  is a standby that streams no WAL
        witness       runs only etcd; with etcd=apart it is `store` or `store-leader`
    """

    title = "PostgreSQL with Patroni"
    install = "sudo apt install patroni postgresql etcd-server python3-etcd"
    libraries = (psycopg2, yaml, Library("etcd", title="python-etcd"))
    program_names = ("postgres", "patroni")
    config_kinds = (MEMBER_FILE, DYNAMIC_FILE, HBA_FILE, SERVER_FILE)
    has_durable_terms = False  # two primaries can begin the same timeline
    ports = {
        PORT: "postgres",
        etcd.PEER_PORT: "etcd-peer",
        etcd.CLIENT_PORT: "etcd",
        API_PORT: "patroni",
    }
    manager_pattern = "patroni patroni.yml"
    has_fencing = True
    procedures = {"wipe": "replace-etcd"}
    proxy = Proxy(PORT, http_check("/primary"), API_PORT, check_pattern=PROXY_CHECK)
    is_thread_safe = True
    cost = Cost(millicores=85, memory_mib=135, disk_mib=150)
    detector_timeout = "ttl loop_wait"
    advice = replace(
        PostgresCluster.advice,
        lost_writes="see `synchronous_mode` [synchronous_mode=false|off|]; "
        "see `synchronous_mode_strict` [synchronous_mode!=false|off|] "
        "[synchronous_mode_strict=false|off|]",
        split_brain="see `synchronous_mode` [synchronous_mode=false|off|]; "
        "see `watchdog` [watchdog.mode=off]",
        downtime="for a quicker failover, see `ttl` and `loop_wait`",
        no_majority="add a witness that runs only etcd",
    )

    etcd_place = Option(
        "beside", "with `apart`, only the witnesses run etcd", choices=("apart",), name="etcd"
    )
    spare = spare_option()

    def __init__(self, words: Sequence[str] = ()) -> None:
        super().__init__(words)
        if self.etcd_place == "apart":
            self.quorum_kind = "store"
        members = read_members(self.config)
        by_node = {node: members[tuple(self.config.files(MEMBER_FILE, node))] for node in MEMBERS}
        if by_node and all(has_tag(member, "nofailover") for member in by_node.values()):
            raise UsageError("with the tag nofailover no node may lead: add the others' files")

        dynamic = read_dynamic(self.config) if self.config_files else DEBIAN_SETTINGS
        self.postgresql_conf = merge(*self.config.parse(SERVER_FILE, self._filter_server_file))
        self._listed_etcd_nodes = read_etcd_nodes(self.config)

        # The three timeouts must be consistent, so all or none are shortened.
        short = SHORT_TIMEOUTS if USE_SHORT_TIMEOUTS and not dynamic.keys() & TIMEOUTS else {}
        local_overrides, self.dynamic_overrides = read_overrides(self.overrides)
        parameters = merge(
            SHORT_PARAMETERS if USE_SHORT_TIMEOUTS else {}, self._common_parameters()
        )
        base = {**short, "postgresql": {"parameters": parameters}}
        self.dynamic = merge(base, dynamic, self.dynamic_overrides)

        # As with postgresql.base.conf, Patroni's parameters override the rest of the file.
        dynamic_parameters = get_path(self.dynamic, "postgresql.parameters")
        rest = pick(self.postgresql_conf, sorted(self.postgresql_conf.keys() - dynamic_parameters))
        self.member = merge(
            LOCAL_DEFAULTS,
            {"postgresql": {"parameters": rest}},
            members[tuple(self.config.files(MEMBER_FILE))],
            local_overrides,
        )

        self.superuser = get_path(self.member, "postgresql.authentication.superuser.username")
        self.password = get_path(self.member, "postgresql.authentication.superuser.password", "")
        self.command = [*unprivileged_prefix(), "patroni", "patroni.yml"]

    def _filter_server_file(self, file: ConfigFile) -> Tree:
        return filter_server_settings(file, self.config.nodes_by_identity("name"))

    def _common_parameters(self) -> Tree:
        """Returns the settings of postgresql.conf on which all members agree. They become dynamic
        settings, because Patroni takes some only from the cluster."""
        layers = {tuple(self.config.files(SERVER_FILE, node)) for node in MEMBERS}
        others = [merge(*map(self._filter_server_file, files)) for files in layers]
        local = self.postgresql_conf.items()
        return {
            name: value for name, value in local if all(item.get(name) == value for item in others)
        }

    def _name_of(self, node: str) -> str:
        return self.config.identity_owner("name", node)

    def _patroni_version(self) -> str:
        return run_program("patroni", "--version").split()[-1]

    def version(self) -> str:
        require_program("etcd")
        return f"{super().version()}, Patroni {self._patroni_version()}"

    def running_version(self) -> str:
        if KIND == "witness":
            return self.version()
        status = patroni_request("/patroni", timeout_s=5)
        return f"{super().running_version()}, Patroni {status['patroni']['version']}"

    def failover_s(self) -> float:
        if KIND == "witness":
            return 0
        timeouts = merge(TIMEOUTS, self.dynamic, self.effective_settings)
        return int(timeouts["ttl"]) + max(int(timeouts["loop_wait"]), 5)

    def fixed_addresses(self) -> str:
        return find_fixed(self.config_files)

    def exec_variables(self) -> Mapping[str, str | None]:
        patronictl = {"PATRONICTL_CONFIG_FILE": str(NODE_DIR / "patroni.yml")}
        return {**super().exec_variables(), **etcd.ETCDCTL_VARIABLES, **patronictl}

    # ---- patroni.yml ----

    def _etcd_nodes(self) -> list[str]:
        return (
            registered_as("witness")
            if self.etcd_place == "apart"
            else registered_as("member", "witness")
        )

    def _etcd_host(self, node: str) -> str:
        has_names = any(map(names_etcd_hosts, self.config.layers(MEMBER_FILE)))
        return node if has_names or HAS_MOVABLE_ADDRESSES else address_of(node)

    def _own_host(self, section: str) -> str:
        return own_host(connect_address(self.config.files(MEMBER_FILE), section))

    def _watchdog(self) -> Tree:
        """Returns the watchdog settings. Any other device would reset the real machine."""
        return {
            "mode": "automatic" if "watchdog" in self.member else "off",
            **({"safety_margin": -1} if USE_SHORT_TIMEOUTS else {}),
            **self.member.get("watchdog", {}),
            "driver": "testing",
            "device": str(WATCHDOG_DEVICE),
        }

    def _bootstrap(self) -> Tree:
        configured = self.member["bootstrap"]
        schema_command = shlex.join([*psql_command(), f"--command={SCHEMA}", *self.init_flags])
        user_command = configured.get("post_bootstrap") or configured.get("post_init") or "true"
        quick = {} if WAS_READY else {"no-sync": True}  # a later bootstrap is part of the test
        initdb = {"wal-segsize": self.wal_segment_mb, **quick, **configured["initdb"]}
        return {
            "dcs": self.dynamic,
            "initdb": as_flags(initdb),
            "post_bootstrap": shlex.join(
                ["sh", "-c", f'{user_command} "$0" && {schema_command} "$0" && sync']
            ),
        }

    def _postgresql(self) -> Tree:
        configured = merge(self.dynamic, self.member)["postgresql"]
        is_quick = not (self.config_files and WAS_READY)  # later copies are part of the test
        basebackup = {**(QUICK_COPY if is_quick else {}), **configured.get("basebackup", {})}
        replicator = get_path(configured, "authentication.replication.username", "replicator")
        return {
            "listen": f"0.0.0.0:{PORT}",
            "connect_address": f"{self._own_host('postgresql')}:{PORT}",
            "bin_dir": str(create_bin_dir() if is_quick else program("postgres").parent),
            "data_dir": str(DATA),
            "pgpass": str(NODE_DIR / "pgpass"),
            "basebackup": as_flags(basebackup),
            "pg_hba": list(HBA_LINES),
            "authentication": {"replication": {"username": replicator}},
            "parameters": {"unix_socket_directories": str(RUN_DIR)},
        }

    def _etcd_hosts(self) -> list[str]:
        running, listed = self._etcd_nodes(), self._listed_etcd_nodes
        if listed is None:
            return running
        return [node for node in listed or [NODE] if node in running] or running

    def _write_file(self) -> None:
        hosts = map(self._etcd_host, self._etcd_hosts())
        managed = {
            "name": self._name_of(NODE),
            "restapi": {
                "listen": f"0.0.0.0:{API_PORT}",
                "connect_address": f"{self._own_host('restapi')}:{API_PORT}",
            },
            "etcd3": {"hosts": [f"{host}:{etcd.CLIENT_PORT}" for host in hosts]},
            "watchdog": self._watchdog(),
            "bootstrap": self._bootstrap(),
            "postgresql": self._postgresql(),
        }
        write_lines(NODE_DIR / "patroni.yml", [yaml.safe_dump(merge(self.member, managed))])

    # ---- starting ----

    def check_options(self) -> None:
        if self.spare and KIND != "member":
            raise UsageError("invalid option spare=yes: only a member can have it")

        is_quorum = self.dynamic.get("synchronous_mode") == "quorum"
        if is_quorum and int(self._patroni_version().partition(".")[0]) < 4:
            raise UsageError("synchronous_mode `quorum` needs Patroni 4; this one treats it as off")

    def _run_patroni(self) -> int:
        if self.postgresql_conf and not WAS_READY:  # Patroni would skip unknown parameters
            check_parameters(self.postgresql_conf)

        self._write_file()
        remove_stale_lock()
        start_watchdog()
        config_error = f"{CONFIG_ERROR}|(psql:.*ERROR.+|initdb: (?:error|unrecognized).+)"
        return Server(self.command, config_error=config_error).run()

    def start(self) -> int:
        os.chdir(NODE_DIR)
        register_as("spare" if self.spare else KIND)
        if not (initial_members := self._etcd_nodes()):
            raise UsageError("etcd=apart needs a node such as --set kinds=D=witness")
        if KIND == "member":
            require_same_settings(self.dynamic_overrides)

        host = self._etcd_host(NODE)
        store = start_etcd(initial_members, host) if NODE in initial_members else None
        if not store and not WAS_READY:
            wait_until(lambda: all(map(etcd_serves, initial_members)))

        status = wait_for_shutdown() if KIND == "witness" else self._run_patroni()
        if store and status == 0:
            store.terminate()
            store.wait()
        return status

    def restart_manager(self) -> int:
        os.chdir(NODE_DIR)
        return run_manager(self.command, replaces_server=True)

    def restart_server(self) -> None:
        """Patroni starts PostgreSQL by itself, except in maintenance mode."""
        if get_path(wait_until(lambda: patroni_request("/cluster")), "pause"):
            self.restart()

    # ---- monitoring ----

    def role(self) -> Role:
        if KIND == "member":
            return super().role()

        status = etcd.gateway_request(NODE, "maintenance/status", timeout_s=1)
        if self.etcd_place != "apart":
            return Role("witness")
        leads = status.get("leader") == status["header"]["member_id"]
        return Role("store-leader" if leads else "store")

    def holds_data(self) -> bool:
        configured = merge(self.dynamic, self.member)
        return not seconds(get_path(configured, f"postgresql.recovery_conf.{APPLY_DELAY}"))

    def _needs_synchronous_standby(self, members: Sequence[Tree]) -> bool:
        mode = self.dynamic.get("synchronous_mode")
        excluded_tags = "nosync", "nofailover", "replicatefrom"
        roles = {member["role"] for member in members if not has_tag(member, *excluded_tags)}
        return (is_on(mode) or mode == "quorum") and roles - {"leader"} == {"replica"}

    def is_complete(self) -> bool:
        if self.role().name != "leader":
            return False

        initial_members = registered_as("member")
        query = "select state from pg_stat_replication"
        states = [state for node in initial_members for (state,) in self.connect(node).rows(query)]
        if states != ["streaming"] * (len(initial_members) - 1):
            return False

        members = patroni_request("/cluster", timeout_s=2).get("members", [])
        running = [member for member in members if member["state"] in ("running", "streaming")]
        return len(running) == len(initial_members) and not self._needs_synchronous_standby(members)

    def check_replication(self) -> None:
        super().check_replication()
        if NODE in self._etcd_nodes():
            http_request(NODE, etcd.CLIENT_PORT, "/health", timeout_s=2)  # raises without a quorum
        if (state := patroni_request("/patroni", timeout_s=2)["state"]) != "running":
            raise Failed(f"Patroni reports PostgreSQL as {state}")

        cluster = patroni_request("/cluster", timeout_s=2)
        members = cluster.get("members", [])
        host = self._own_host("postgresql").lower()
        entry = next((item for item in members if item.get("host") == host), None)
        if not entry or entry["state"] not in ("running", "streaming"):
            raise Failed("Patroni has not registered it as running")
        if (entry["role"] == "leader") != self.connect(NODE).is_primary():
            raise Failed(f"Patroni has registered it as a {entry['role']}")
        if cluster.get("pause"):
            raise Failed("Patroni's automatic failover is paused")
        if self._needs_synchronous_standby(members):
            raise Failed("there is no synchronous standby yet")

    def read_settings(self) -> Mapping[str, object]:
        """Reads the applied settings. GET /config only shows those stored in etcd."""
        if KIND == "witness":
            return {}

        wait_until(APPLIED_SETTINGS.exists, timeout_s=5)
        stored = json.loads(APPLIED_SETTINGS.read_text())
        names = [name for name in (*REPORTED, *self.overrides) if not name.startswith(PARAMETERS)]
        parameters = self.read_parameters(*with_prefix(self.overrides, PARAMETERS))
        if stored.get("synchronous_mode") not in (None, False, "off"):
            parameters.pop("synchronous_standby_names", None)  # Patroni keeps changing it

        return {
            **{
                name: get_path(stored, name) for name in names if get_path(stored, name) is not None
            },
            **parameters,
        }

    def configured_settings(self) -> Mapping[str, object]:
        """Includes defaults and local settings, which Patroni does not report."""
        if KIND == "witness":
            return {}

        configured = merge(TIMEOUTS, self.dynamic, {"postgresql": self.member["postgresql"]})
        names = *TIMEOUTS, "synchronous_mode", "postgresql.use_pg_rewind"
        parameters = get_path(configured, "postgresql.parameters")
        return {
            **{name: get_path(configured, name, False) for name in names},
            **pick(configured, REPORTED),
            **self.configured_parameters(parameters, *with_prefix(self.overrides, PARAMETERS)),
            "watchdog.mode": self._watchdog()["mode"] or "off",
        }

    # ---- actions ----

    @action
    def resign(self, target: str | None = None) -> str:
        """patronictl switchover"""
        return str(patroni_request("/switchover", {"leader": NODE, "candidate": target}))

    @action
    def promote(self) -> str:
        """patronictl failover, with this node as the candidate"""
        return str(patroni_request("/failover", {"candidate": NODE}))

    @action
    def restart(self) -> str:
        """patronictl restart"""
        return str(patroni_request("/restart", {}))

    @action
    def reinit(self) -> str:
        """patronictl reinit --force"""
        return str(patroni_request("/reinitialize", {"force": True}))

    @action
    def replace_etcd(self) -> str:
        """etcdctl member remove and member add, if this node's etcd has lost its disk

        See "Replace a failed machine" in etcd's guide to runtime reconfiguration."""
        initial_members = self._etcd_nodes()
        if NODE not in initial_members:
            return f"{NODE} runs no etcd, so nothing was done"

        wait_until(lambda: ETCD_FAILED or etcd_serves(NODE))
        if not ETCD_FAILED:
            return f"etcd runs on {NODE}, so nothing was done"

        others = [node for node in initial_members if node != NODE]
        write_lines(ETCD_JOIN_FLAGS, etcd.replace_etcd_member(others))
        wait_until(lambda: etcd_serves(NODE))
        return f"{NODE} is a new member of etcd"

    @action
    def maintenance_on(self) -> str:
        """patronictl pause"""
        patroni_request("/config", {"pause": True}, "PATCH")
        return "Patroni's automatic failover is paused"

    @action
    def maintenance_off(self) -> str:
        """patronictl resume"""
        patroni_request("/config", {"pause": None}, "PATCH")
        return "Patroni's automatic failover is resumed"

    @action
    def join(self) -> str:
        """Starts Patroni on this spare."""
        activate_spare()
        if not wait_until(lambda: patroni_request("/health"), timeout_s=120, every_s=0.3):
            raise Failed(f"PostgreSQL does not run on {NODE}")
        return f"{NODE} has joined the cluster"

    @action
    def leave(self) -> str:
        """Stops Patroni and PostgreSQL, and makes this node a spare."""
        if KIND != "member":
            raise Refused(f"{NODE} runs no Patroni")
        become_spare()
        return f"{NODE} has left the cluster"
