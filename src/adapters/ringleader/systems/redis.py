"""Adapter for Redis with Sentinel."""

import os
import re
import subprocess
import time
from collections import Counter
from collections.abc import Iterable, Iterator, Mapping, Sequence
from dataclasses import replace
from typing import Any

from ringleader import Client, Cost, Failed, Option, Refused, Role, UsageError, action
from ringleader.assignment import FileKind
from ringleader.client import Connection, PrimaryClient
from ringleader.config import ConfigFile, Reason, has_host_name, specific_host
from ringleader.errors import attempt, wait_until
from ringleader.formats.redis import (
    SENTINEL_FILE,
    SENTINEL_ID,
    SERVER_FILE,
    WITHOUT_SENTINEL,
    Directive,
    directives,
    filter_directives,
    known_hosts,
    master_address,
    named_hosts,
    value_of,
)
from ringleader.membership import (
    activate_spare,
    become_spare,
    register_as,
    registered_as,
    require_spare,
    spare_option,
)
from ringleader.network import is_listening
from ringleader.node import (
    HAS_MOVABLE_ADDRESSES,
    IP,
    IS_EXTERNAL_CLIENT,
    IS_SINGLE_NODE,
    KIND,
    MEMBERS,
    NODE,
    NODE_DIR,
    NODES,
    PEERS,
    RUN_DIR,
    SPARE,
    USE_SHORT_TIMEOUTS,
    WAS_READY,
    Marker,
    address_of,
    log_path,
    write_lines,
)
from ringleader.peers import host_key
from ringleader.process import Process
from ringleader.proxy import Proxy, proxies
from ringleader.server import Server, raise_config_error, run_manager
from ringleader.settings import seconds
from ringleader.shared.redis import (
    CONFIG_ERROR,
    PORT,
    USER,
    RedisBase,
    host_of,
    initial_id,
    ip_of,
    raise_startup_error,
    redis,
)

SENTINEL_PORT = 26379
SENTINEL_SETTINGS = ("quorum", "down-after-milliseconds", "failover-timeout", "parallel-syncs")
SHORT_SETTINGS = {"down-after-milliseconds": 1000, "failover-timeout": 2000}
SHORT_TILT_MS = 1000
ELECTION_S = 10  # Sentinel's election timeout

PING_PERIOD_MS = 1000
SYNC_DELAY, DEFAULT_SYNC_DELAY_S = "repl-diskless-sync-delay", 5

ANNOUNCING = {SERVER_FILE: "replica-announce-ip", SENTINEL_FILE: "sentinel announce-ip"}

SENTINEL_STARTED = Marker("sentinel-started", RUN_DIR)
SKIPS_SYNC_DELAY = Marker("skips-sync-delay", RUN_DIR)
VOTE_AT_START = RUN_DIR / "sentinel.vote"  # the leader-epoch that the running Sentinel began with


def has_sentinel(node: str) -> Marker:
    return Marker(f"has-sentinel-{node}")


def sentinel_nodes() -> list[str]:
    """Returns the nodes that run a Sentinel, this node first."""
    return [node for node in (NODE, *PEERS) if has_sentinel(node)]


def with_first_master(files: Sequence[ConfigFile]) -> list[Directive]:
    """Merges sentinel.conf layers. Puts `sentinel monitor` first, and drops other masters."""
    lines = [line for file in files for line in filter_directives(file)]
    monitors = [line for line in lines if line.name == "sentinel monitor"]
    file = next((item for item in files if {*monitors} & {*filter_directives(item)}), files[0])
    if not monitors or any(len(line.words) != 4 for line in monitors):
        raise file.error("expected a line `sentinel monitor NAME HOST PORT QUORUM`")

    others = {line.words[0] for line in monitors} - {monitors[0].words[0]}
    for name in sorted(others):
        file.mark_dropped(f"sentinel monitor {name}", Reason.BEHAVIOUR)

    def is_retained(line: Directive) -> bool:
        is_of_other = line.name.startswith("sentinel ") and line.words[0] in others
        return line.name != "sentinel monitor" and not is_of_other

    last = next(line for line in reversed(monitors) if line.words[0] not in others)
    owner = next(item for item in reversed(files) if last in filter_directives(item))
    owner.mark_replaced(last.name, Reason.PEERS)
    owner.addresses[last.name] = ":".join(last.words[1:3])
    return [last, *filter(is_retained, lines)]


def stored_epoch(name: str) -> int:
    """Returns an epoch that this node's Sentinel has written to its file, or 0."""
    text = (NODE_DIR / "sentinel.conf").read_text(errors="replace")
    match = re.search(rf"^sentinel {name} \S+ (\d+)$", text, re.MULTILINE)
    return int(match[1]) if match else 0


def is_responsive(instance: Mapping[str, Any]) -> bool:
    """Returns true if a Sentinel has a working link to an instance, and no failover involves it."""
    flags = set(instance["flags"].split(",")) - {"master", "slave", "sentinel", "master_down"}
    return not flags and instance["last-ping-sent"] < PING_PERIOD_MS


def raise_sentinel_error(output: str) -> None:
    """Raises UsageError if a Sentinel's output shows that it rejected its configuration."""
    if re.search(r"Can't resolve (master )?instance hostname", output):
        raise UsageError(
            "Sentinel refuses a host name, in its file or from a peer that announces one, without "
            "`sentinel resolve-hostnames yes`"
        )
    raise_config_error(CONFIG_ERROR, output)


def wait_for_listener(process: Process, port: int) -> bool:
    """Waits until `process` listens on `port`. Returns false if it exits first."""
    wait_until(lambda: process.poll() is not None or is_listening(NODE, port), every_s=0.03)
    return process.returncode is None


class Redis(RedisBase):
    """Each member runs a Redis and a Sentinel, and a monitor only a Sentinel. The first member
    begins as the master, unless only some files have `replicaof`: then those without it do. A Redis
    that exits is restarted, as by Debian's unit. A proxy runs HAProxy, which looks for
    `role:master`. A store of one node is a standalone Redis.

    Our client asks the Sentinels for the master, and stays with it until a request fails. The
    master is named `mymaster`, unless a sentinel.conf says otherwise.

        ringleader survey redis --config redis.conf --config sentinel.conf
        ringleader -- redis --min-replicas-to-write 1 --down-after-milliseconds 5000

    Of several masters in a sentinel.conf, the first is tested. If Sentinel has recorded its
    `known-replica` and `known-sentinel` lines there, they decide how many of each run. Files of one
    kind are layered, unless they differ in their address, port, `sentinel myid` or role. A file
    that `include` or `aclfile` names is used if you pass it with --config, too. Where there are
    passwords, our clients get a user of their own. The command line takes any setting of
    redis.conf, and Sentinel's quorum, down-after-milliseconds, failover-timeout and parallel-syncs.

    Where a file has a host name, the node's name replaces it, and where it has an address, the
    node's address. If only one of the two files is given, the other follows it. Without files, the
    nodes use addresses, but for `reschedule` they announce and resolve names, as is usual in
    containers. Files with addresses can be rescheduled only with files=ask.

    Roles:
        leader      accepts a write
        refusing    is a master, but refuses writes
        follower    is a replica whose link is up; otherwise `syncing` or `disconnected`
        backoff     Sentinel waits for failover-timeout, to vote again or repoint it
        monitor     runs only a Sentinel
    """

    title = "Redis with Sentinel"
    store_nodes = "1 3 5"
    kinds = ("monitor",)
    ports = {PORT: "redis", SENTINEL_PORT: "sentinel"}
    server_pattern = f":{PORT}"
    manager_pattern = "[sentinel]"
    detector = "Sentinel"
    detector_timeout = "down-after-milliseconds"
    reported = (*RedisBase.reported, "replica-priority")
    proxy = Proxy(
        PORT,
        check=[
            "option tcp-check",
            rf'tcp-check send "AUTH {USER} -\r\nINFO replication\r\n"',
            "tcp-check expect string role:master",
        ],
        check_pattern=r"redis-check|send (ping|role|info replication)",
        sentinel_port=SENTINEL_PORT,
    )
    is_thread_safe = True
    cost = Cost(millicores=30, memory_mib=60, disk_mib=1)
    advice = replace(
        RedisBase.advice,
        downtime="for a quicker failover, see `down-after-milliseconds`",
        no_majority="add a Sentinel on another machine, as a node of the kind `monitor`",
        app_blocked="Set timeouts for connecting and for each response, also for the Sentinels.",
        app_old_primary="Ask the Sentinels for the master after each failure, also after READONLY.",
    )

    sentinel = Option(True, "whether members run a Sentinel; monitors always do")
    files = Option(
        "keep",
        "`fresh` rewrites both files whenever a node starts, as in a container, and they name "
        "the first member as the master. With `ask` they name the master of another Sentinel.",
        choices=("fresh", "ask"),
    )
    spare = spare_option()

    def __init__(self, words: Sequence[str] = ()) -> None:
        super().__init__(words)
        if value_of(self.user_config, "cluster-enabled").lower() == "yes":
            system = f"{self.product.lower()}-cluster"
            raise UsageError(f"a file with `cluster-enabled yes` is for the system {system}")

        self.sentinel_files = list(map(with_first_master, self.config.layers(SENTINEL_FILE)))
        if len({lines[0].words[0] for lines in self.sentinel_files}) > 1:
            raise UsageError("the files of the Sentinels begin with masters of different names")

        proxy_configs = self.user_proxy.configs if self.user_proxy else []
        names = [lines[0].words[0] for lines in self.sentinel_files]
        names += [item.master_name() for item in proxy_configs]
        name = next(filter(None, names), "mymaster")
        local_files = self.config.files(SENTINEL_FILE)
        default_lines = [Directive("sentinel monitor", f"{name} - - ''")]
        monitor, *self.user_sentinel_config = (
            with_first_master(local_files) if local_files else default_lines
        )
        self.master_name = monitor.words[0]
        self._monitored = ":".join(monitor.words[1:3])
        self.quorum = self.overrides.pop("quorum", monitor.words[-1])
        self.sentinel_overrides = {
            name: self.overrides.pop(name) for name in SENTINEL_SETTINGS if name in self.overrides
        }
        wants_sentinel = self.sentinel and self.config.member().kind != WITHOUT_SENTINEL
        self.runs_sentinel = not IS_SINGLE_NODE and (wants_sentinel or NODE not in MEMBERS)
        self._voters_differ = MEMBERS != NODES
        self._sentinel_checked_s = time.monotonic()
        self._sentinel_waited_s = 0
        self._complete_login()
        self._has_replicaof = any(map(master_address, self.config.layers(SERVER_FILE)))
        addresses = map(SERVER_FILE.address, self.config.all_files(SERVER_FILE))
        if sum("role" in address for address in addresses) > 1:  # one file is a template
            self.list_defaults([] if self._has_replicaof else ["replicaof"])
        for config in proxy_configs:
            config.ports_without_login = self._ports_without_login()

        layers = (files for kind in self.config_kinds for files in self.config.layers(kind))
        named = [item for files in layers for item in named_hosts(files).items()]
        named += [("", host) for item in proxy_configs for host in item.expected_masters()]
        self._complete_hosts(named)

    def _complete_hosts(self, named: Sequence[tuple[str, str]]) -> None:
        """Chooses host names or addresses for what is in no file, to match the directives and
        hosts that are."""
        forms = [has_host_name(host) for _, host in named]
        masters = [has_host_name(host) for name, host in named if "announce" not in name]
        by_name = [*masters, *forms, HAS_MOVABLE_ADDRESSES and not self.config_files][0]
        self._has_host_names = any(forms)
        self._names_master_by_name = by_name

        # Sentinel's manual asks for names everywhere if they are announced.
        switches = (value_of(lines, "sentinel announce-hostnames") for lines in self.sentinel_files)
        self._announces_by_default = by_name and all(item.lower() == "yes" for item in switches)
        # A replica that Sentinel has recorded by address announces no name.
        for files in self.config.layers(SENTINEL_FILE):
            recorded = known_hosts(files, self.master_name, "known-replica")
            self._announces_by_default &= all(map(has_host_name, recorded))
        if not self.config.files(SENTINEL_FILE):
            wanted = {"resolve": by_name or any(forms), "announce": self._announces_by_default}
            names = (f"sentinel {verb}-hostnames" for verb in wanted if wanted[verb])
            self.user_sentinel_config += directives(dict.fromkeys(names, "yes"))
        if self._announces_by_default:
            kinds = (kind for kind in ANNOUNCING if not self.config.layers(kind))
            self.list_defaults(ANNOUNCING[kind] for kind in kinds)

    def _ports_without_login(self) -> set[int]:
        """Returns the ports of servers without a user file, which have no password."""
        has_file = {
            PORT: self.config.layers(SERVER_FILE) or self.is_restricted and self.user_config,
            SENTINEL_PORT: self.sentinel_files,
        }
        return {port for port in has_file if not has_file[port]}

    def _complete_login(self) -> None:
        """If the user supplied only one of the two files, matches the other to its passwords."""
        password = value_of(self.user_sentinel_config, "sentinel auth-pass")
        user = value_of(self.user_sentinel_config, "sentinel auth-user")
        if not self.config.files(SERVER_FILE) and password:
            self.user_config = directives(
                {"requirepass": f"'{password}'", "masterauth": f"'{password}'"}
            )
            if user not in ("", "default"):
                self.user_config.append(Directive("user", f"{user} on '>{password}' ~* &* +@all"))

        if not self.config.files(SENTINEL_FILE) and self.is_restricted:
            self.user_sentinel_config = self._for_master({"auth-user": USER, "auth-pass": "-"})

    def failover_s(self) -> float:
        if self.effective_settings and not self.runs_sentinel and not IS_SINGLE_NODE:
            return 0  # this node takes no part in failovers

        configured = value_of(self.sentinel_lines(), "sentinel down-after-milliseconds")
        down_after = self.effective_settings.get("down-after-milliseconds") or configured or 30_000
        return 1.1 * seconds(down_after, unit_s=0.001) + 1.8

    def retry_s(self) -> float:
        """After a split vote, each Sentinel waits for twice its failover-timeout."""
        timeout = value_of(self.sentinel_lines(), "sentinel failover-timeout") or 180_000
        return 2 * seconds(timeout, unit_s=0.001)

    def cluster_variables(self) -> Mapping[str, str]:
        password = value_of(self.user_sentinel_config, "requirepass")
        return {
            "REDIS_SENTINELS": f"{{hosts:{SENTINEL_PORT}}}",
            "REDIS_SENTINEL_MASTER": self.master_name,
            "REDIS_MASTER": self.master_name,
            **({"REDIS_SENTINEL_PASSWORD": password} if password else {}),
        }

    def fixed_addresses(self) -> str:
        if self.files == "ask":  # a script writes the current addresses at each start
            return ""
        if reason := super().fixed_addresses():
            return reason
        has_names = self._has_host_names or not self.config_files
        return "" if has_names else "the files name no host, so the nodes know only addresses"

    def cli_flags(self) -> Sequence[str]:
        return "-p", str(PORT if NODE in MEMBERS else SENTINEL_PORT)

    # ---- configuration ----

    def _for_master(self, settings: Mapping[str, object]) -> list[Directive]:
        return [
            Directive(f"sentinel {name}", f"{self.master_name} {value}")
            for name, value in settings.items()
        ]

    def sentinel_lines(self) -> list[Directive]:
        """Returns sentinel.conf without node-specific settings."""
        return [
            *self._for_master(SHORT_SETTINGS if USE_SHORT_TIMEOUTS else {}),
            *self.user_sentinel_config,
            *self._for_master(self.sentinel_overrides),
        ]

    def host_forms(self, kind: FileKind, node: str = NODE) -> dict[str, bool]:
        forms = dict.fromkeys(("replicaof", "sentinel monitor"), self._names_master_by_name)
        if self._announces_by_default and not self.config.files(kind, node):
            forms[ANNOUNCING[kind]] = True
        return forms | super().host_forms(kind, node)

    def _sentinels_by_id(self) -> dict[str, str]:
        """Returns the Sentinels by ID. Among duplicates only one can be known; this node wins."""
        nodes = reversed(sentinel_nodes())
        return {initial_id(self.config.identity_owner(SENTINEL_ID, node)): node for node in nodes}

    def _node_at(self, address: str, nodes: Iterable[str]) -> str | None:
        """Returns the only one of `nodes` whose own files have the host of HOST:PORT, or the port
        if that is a loopback address."""
        name = host_key(address) if specific_host(address) else address.rpartition(":")[2]
        found = [node for node in nodes if name in map(host_key, self.config.names_of(node))]
        return found[0] if len(found) == 1 else None

    def initial_masters(self, members: Sequence[str]) -> dict[str, str]:
        """Returns the node that each member's file follows, or the member itself for a master."""
        files = {node: self.config.files(SERVER_FILE, node) for node in members}
        addresses = {node: master_address(files[node]) for node in members}
        copies = self.config.nodes_without_file.get(SERVER_FILE, ())
        candidates = [node for node in members if not addresses[node]]
        masters = [node for node in candidates if files[node] and NODES.index(node) not in copies]
        if not self._has_replicaof or not masters:
            masters = [*candidates, *members][:1]

        def followed(node: str) -> str:
            others = [other for other in members if other != node]
            return addresses[node] and self._node_at(addresses[node], others) or masters[0]

        return {node: node if node in masters else followed(node) for node in members}

    def _initial_master(self) -> str:
        """Returns the node that this node's sentinel.conf names."""
        masters = self.initial_masters(registered_as("member"))
        first = next(node for node in masters if masters[node] == node)
        return self._node_at(self._monitored, masters) or first

    def _initial_replicas(self) -> list[str]:
        """Returns the replicas that Sentinel finds at that node."""
        master, masters = self._initial_master(), self.initial_masters(registered_as("member"))
        return [node for node in masters if masters[node] == master != node]

    def _known_peer(self, directive: str, node: str, kind: FileKind) -> str:
        """Returns the start of a peer's line. Its host has the form of those that the user's
        Sentinel has recorded, or else the one that the peer announces."""
        recorded = known_hosts(self.config.files(SENTINEL_FILE), self.master_name, directive)
        forms = set(map(has_host_name, recorded))
        announces_name = self.host_forms(kind, node).get(ANNOUNCING[kind], False)
        host = host_of(node, forms.pop() if len(forms) == 1 else announces_name)
        return f"{directive} {self.master_name} {host}"

    def _known_peer_lines(self) -> Iterator[str]:
        """Yields the known peers, which Sentinel would take up to ten seconds to discover."""
        for node in self._initial_replicas():
            yield f"sentinel {self._known_peer('known-replica', node, SERVER_FILE)} {PORT}"

        for identity, node in self._sentinels_by_id().items():
            other = f"{self._known_peer('known-sentinel', node, SENTINEL_FILE)} {SENTINEL_PORT}"
            yield f"sentinel {'myid' if node == NODE else other} {identity}"

    def _followed_host(self, node: str) -> str:
        """Returns the host with which this node's `replicaof` names a node."""
        return host_of(node, self.host_forms(SERVER_FILE)["replicaof"])

    def _write_files(self, current_master: str | None = None) -> None:
        """Writes the files for the master at this host, or else as they were first deployed.
        Only the first start gets a Sentinel's ID and peers, which are state."""
        by_name = self.host_forms(SENTINEL_FILE)["sentinel monitor"]
        master = current_master or host_of(self._initial_master(), by_name)
        initial = self.initial_masters(registered_as("member")).get(NODE)
        followed = self._followed_host(initial) if initial and not current_master else master
        server = [
            *self.announcing_lines(SERVER_FILE),
            *self.server_lines(),
            *self.listening_lines(PORT),
            *([] if ip_of(followed) == IP else [f"replicaof {followed} {PORT}"]),
        ]
        write_lines(NODE_DIR / "redis.conf", server)

        quorum = self.quorum or len(sentinel_nodes()) // 2 + 1
        sentinel = [
            f"sentinel monitor {self.master_name} {master} {PORT} {quorum}",
            *(() if WAS_READY else self._known_peer_lines()),
            *self.announcing_lines(SENTINEL_FILE),
            *self.sentinel_lines(),
            *self.listening_lines(SENTINEL_PORT),
        ]
        write_lines(NODE_DIR / "sentinel.conf", sentinel)

    def _prepare_files(self) -> None:
        """Writes the files if needed. Existing files record the current master."""
        if self.files != "keep" or not (NODE_DIR / "sentinel.conf").exists():
            asks = WAS_READY and self.files == "ask"
            self._write_files(next(self.masters(), None) if asks else None)

        first = self._initial_master()
        if not WAS_READY and first != NODE:  # a replica that starts too early loses a second
            wait_until(lambda: is_listening(first, PORT), timeout_s=3, every_s=0.03)

    # ---- starting ----

    def check_options(self) -> None:
        if IS_SINGLE_NODE and (self.quorum or self.sentinel_overrides):
            raise UsageError("a store of one node has no Sentinel: add --store-nodes 3")
        if self.quorum.isdecimal() and int(self.quorum) > len(NODES):
            raise UsageError(
                f"a quorum of {self.quorum} needs more than {len(NODES)} nodes: see -n"
            )
        if self.initial_masters(MEMBERS).get(NODE, NODE) != NODE:
            self.check_replica_login()

        can_log_in = value_of(self.user_sentinel_config, "sentinel auth-pass")
        if value_of(self.user_config, "requirepass") and not can_log_in:
            raise UsageError("Redis has requirepass, but Sentinel has no auth-pass to log in with")

    def start(self) -> int:
        os.chdir(NODE_DIR)
        if self.runs_sentinel and not (SPARE if WAS_READY else self.spare):
            has_sentinel(NODE).set()
        register_as("spare" if self.spare else KIND)
        if not IS_SINGLE_NODE and not sentinel_nodes():
            raise UsageError("no node runs a Sentinel: add monitors, as in --set kinds=D=monitor")
        self._prepare_files()

        if NODE not in MEMBERS:
            return Server(
                self._sentinel_command(), config_error=raise_sentinel_error, on_start=self._tune
            ).run()
        self.check_directives()
        return Server(
            self._server_command,
            "always",
            config_error=raise_startup_error,
            on_start=self._add_sentinel,
            on_line=self.watch_log,
        ).run()

    def _server_command(self) -> list[str]:
        """A master waits 5 s for further replicas before a full sync. Unless the user has chosen
        that delay, it is skipped for the first sync. can_fail_over() restores it."""
        is_default = not (USE_SHORT_TIMEOUTS or self.user_config or SYNC_DELAY in self.overrides)
        if WAS_READY or not is_default or not self.runs_sentinel:
            return [self.program, "redis.conf"]

        SKIPS_SYNC_DELAY.set()
        return [self.program, "redis.conf", f"--{SYNC_DELAY}", "0"]

    def _sentinel_command(self) -> list[str]:
        """Returns Sentinel's command. It logs separately, so that a silent Redis is noticeable."""
        log_file = ["--logfile", path] if (path := log_path("sentinel")) else []
        return [self.program, "sentinel.conf", "--sentinel", *log_file]

    def _add_sentinel(self, server: Process) -> None:
        if not wait_for_listener(server, PORT) or not self.runs_sentinel or SENTINEL_STARTED:
            return

        SENTINEL_STARTED.set()
        errors = RUN_DIR / "sentinel.errors"
        with errors.open("w") as stderr:
            sentinel = subprocess.Popen(self._sentinel_command(), stderr=stderr, text=True)
        self._tune(sentinel)

        if sentinel.returncode and not WAS_READY:
            server.kill()
            server.wait()
            raise_sentinel_error(errors.read_text(errors="replace"))
            raise UsageError("Sentinel exits")

    def _tune(self, sentinel: Process) -> None:
        """Shortens the 30 s TILT period that follows a pause. Redis 6 cannot change it."""
        write_lines(VOTE_AT_START, [stored_epoch("leader-epoch")])
        if wait_for_listener(sentinel, SENTINEL_PORT) and USE_SHORT_TIMEOUTS:
            attempt(self.sentinel_request, NODE, "DEBUG", "tilt-period", SHORT_TILT_MS)

    def restart_manager(self) -> int:
        if not self.runs_sentinel:
            raise Refused(f"{NODE} has no Sentinel")
        os.chdir(NODE_DIR)
        return run_manager(self._sentinel_command(), self._tune, NODE not in MEMBERS)

    def restart_server(self) -> None:
        """Does nothing, because start() restarts Redis within a second."""

    # ---- monitoring ----

    def sentinel_request(self, node: str, *words: object) -> object:
        return self.admin_connection(node, SENTINEL_PORT).execute_command("SENTINEL", *words)

    def named_master(self, node: str) -> str:
        """Returns the master's address or host name according to this node's Sentinel."""
        # In redis-py 6.4, sentinel_master() and sentinel_sentinels() raise TypeError.
        reply = self.connection(node, SENTINEL_PORT).execute_command(
            "SENTINEL MASTER", self.master_name
        )
        return str(reply["ip"])

    def masters(self) -> Iterator[str]:
        """Yields the master according to each responding Sentinel."""
        return filter(None, (attempt(self.named_master, node) for node in sentinel_nodes()))

    def can_fail_over(self) -> bool:
        if not self.runs_sentinel:
            return True

        replicas = len(self._initial_replicas())
        sentinel = self.connection(port=SENTINEL_PORT)
        known = sentinel.sentinel_slaves(self.master_name)
        known += sentinel.execute_command("SENTINEL SENTINELS", self.master_name)
        info = self.connection(self.named_master(NODE)).info("replication")
        states = [item["state"] for item in info.values() if isinstance(item, dict)]
        is_complete = (
            len(known) >= replicas + len(self._sentinels_by_id()) - 1
            and all(item["flags"] in ("slave", "sentinel") for item in known)
            and states.count("online") == replicas
        )
        if is_complete and SKIPS_SYNC_DELAY:
            self.admin_connection().config_set(SYNC_DELAY, DEFAULT_SYNC_DELAY_S)
        return is_complete

    def _check_sentinel(self, node: str, master_ip: str) -> None:
        """Raises Failed unless a node's Sentinel is ready to replace the master."""
        sentinel, name = self.connection(node, SENTINEL_PORT), f"the Sentinel on {node}"
        master = sentinel.execute_command("SENTINEL MASTER", self.master_name)
        if ip_of(master["ip"]) != master_ip:
            raise Failed(f"{name} names {master['ip']} as the master")
        if not is_responsive(master):
            raise Failed(f"{name} awaits a reply or a failover of the master ({master['flags']})")
        if sentinel.info("sentinel")["sentinel_tilt"]:
            raise Failed(f"{name} is in TILT mode")

        known = sentinel.sentinel_slaves(self.master_name)
        known += sentinel.execute_command("SENTINEL SENTINELS", self.master_name)
        linked = {(ip_of(item["ip"]), item["port"]) for item in known if is_responsive(item)}
        linked |= {(master_ip, PORT), (address_of(node), SENTINEL_PORT)}
        expected = [(peer, PORT) for peer in MEMBERS]
        expected += [(peer, SENTINEL_PORT) for peer in self._sentinels_by_id().values()]
        for peer, port in expected:
            if (endpoint := (address_of(peer), port)) not in linked and is_listening(*endpoint):
                raise Failed(f"{name} has no link to {peer}:{port}")

    def _check_backoff(self) -> None:
        """After a vote that led to no new master, a Sentinel starts no failover for a while. No
        command shows that, but it rewrites its file when it votes. A restart ends the wait."""
        settled = max(stored_epoch("config-epoch"), int(VOTE_AT_START.read_text()))
        if stored_epoch("leader-epoch") <= settled:
            return

        VOTE_AT_START.touch()  # file times are not affected by a step of the node's clock
        age_s = VOTE_AT_START.stat().st_mtime - (NODE_DIR / "sentinel.conf").stat().st_mtime
        if (left_s := self.retry_s() + 1 - age_s) > 0:  # Sentinel adds up to 1 s at random
            raise Failed(f"its Sentinel starts no failover for {left_s:.0f} s, after a failed one")

    def check_replication(self) -> None:
        super().check_replication()
        master_ip = ip_of(self.connection().info("replication").get("master_host", IP))
        if self.runs_sentinel:
            self._check_sentinel(NODE, master_ip)
            self._check_backoff()

        # Only members are checked, so the master answers for the monitors.
        for node in sentinel_nodes() if master_ip == IP else ():
            if node not in MEMBERS and is_listening(address_of(node), SENTINEL_PORT):
                self._check_sentinel(node, master_ip)

    def _voters(self) -> list[str]:
        """Returns the nodes with a Sentinel, including monitors, or [] if that was always all
        nodes."""
        voters = sorted(sentinel_nodes())
        self._voters_differ |= voters != NODES
        return voters if self._voters_differ else []

    def _server_role(self) -> Role:
        kind, *details = self.connection().execute_command("ROLE")
        if kind == "master":
            return Role(self.master_role(), voters=self._voters(), position=details[0])

        master, _, link, offset = details
        if link == "connected":
            return Role("follower", leader=master, voters=self._voters(), position=offset)
        return replace(self.replica_role(), leader=master, voters=self._voters())

    def _local_role(self) -> Role:
        if NODE not in MEMBERS:
            return Role("monitor", leader=self.named_master(NODE), voters=self._voters())
        try:
            return self._server_role()
        except redis.ConnectionError:  # Sentinel drops all clients when it changes a role
            return self._server_role()

    def _is_known_to(self, node: str) -> bool:
        """Returns true if a node's Sentinel lists this replica. Sentinel learns of replicas from
        the master, so it never finds or reconfigures the replica of a replica."""
        sentinel = self.connection(node, SENTINEL_PORT, timeout_s=0.3)
        return any(ip_of(item["ip"]) == IP for item in sentinel.sentinel_slaves(self.master_name))

    def _sentinel_has_work(self, followed: str) -> bool:
        """Returns true if a failover is due and possible, or this replica has missed one."""
        sentinel = self.connection(port=SENTINEL_PORT, timeout_s=0.3)
        master = sentinel.execute_command("SENTINEL MASTER", self.master_name)
        if not master["is_odown"]:
            is_astray = ip_of(master["ip"]) != ip_of(followed) and not master["is_sdown"]
            return is_astray and any(attempt(self._is_known_to, node) for node in sentinel_nodes())

        # Raises without a quorum.
        sentinel.execute_command("SENTINEL", "CKQUORUM", self.master_name)
        replicas = sentinel.sentinel_slaves(self.master_name)
        return any(item["slave-priority"] and not item["is_sdown"] for item in replicas)

    def role(self) -> Role:
        role, now_s = self._local_role(), time.monotonic()
        if now_s > self._sentinel_checked_s + 1:
            self._sentinel_checked_s = now_s
            followed = role.leader if self.runs_sentinel else None
            has_work = followed and attempt(self._sentinel_has_work, followed)
            self._sentinel_waited_s = self._sentinel_waited_s + 1 if has_work else 0

        waits = role.leader and self._sentinel_waited_s > ELECTION_S
        return replace(role, name="backoff") if waits else role

    def running_version(self) -> str:
        return self.version_at(PORT if NODE in MEMBERS else SENTINEL_PORT)

    def read_settings(self) -> Mapping[str, object]:
        settings = {}
        if self.runs_sentinel:
            sentinel = self.admin_connection(port=SENTINEL_PORT)
            master = sentinel.execute_command("SENTINEL MASTER", self.master_name)
            settings = {"master": master["name"]} | {key: master[key] for key in SENTINEL_SETTINGS}
        return {**settings, **(super().read_settings() if NODE in MEMBERS else {})}

    def configured_settings(self) -> Mapping[str, object]:
        tilt = {"tilt-period": SHORT_TILT_MS} if USE_SHORT_TIMEOUTS and self.runs_sentinel else {}
        return {**(super().configured_settings() if NODE in MEMBERS else {}), **tilt}

    def client(self) -> Client:
        return PrimaryClient(self.connect, NODES) if IS_SINGLE_NODE else SentinelClient(self)

    # ---- actions ----

    def fail_over(self, *options: str) -> str:
        for node in sentinel_nodes():
            if attempt(self.named_master, node) in (NODE, IP):
                self.sentinel_request(node, "FAILOVER", self.master_name, *options)
                return f"the Sentinel on {node} has begun a failover"
        raise Refused(f"no Sentinel names {NODE} as the master")

    @action
    def resign(self) -> str:
        """SENTINEL FAILOVER"""
        return self.fail_over()

    @action
    def promote(self) -> str:
        """REPLICAOF NO ONE"""
        self.admin_connection().execute_command("REPLICAOF", "NO", "ONE")
        return f"{NODE} is a master"

    @action
    def follow(self, target: str) -> str:
        """REPLICAOF TARGET"""
        self.admin_connection().execute_command("REPLICAOF", self._followed_host(target), PORT)
        return f"{NODE} is a replica of {target}"

    @action
    def join(self) -> str:
        """Starts this spare, with the master that a Sentinel names."""
        require_spare()
        if not (master := next(self.masters(), None)):
            raise Refused("no Sentinel answers")

        self._write_files(master)
        if self.runs_sentinel:
            has_sentinel(NODE).set()
        activate_spare()
        return f"{NODE} starts"

    @action
    def remove(self, target: str) -> str:
        """SENTINEL RESET on all others, so that they forget the target, which has to be down."""
        if any(is_listening(address_of(target), port) for port in (PORT, SENTINEL_PORT)):
            raise Refused(f"{target} still runs, and would be found again")

        has_sentinel(target).clear()
        nodes = sorted(sentinel_nodes())
        done = [
            item
            for item in nodes
            if attempt(self.sentinel_request, item, "RESET", self.master_name)
        ]
        return f"these Sentinels were reset: {', '.join(done) or 'none'}"

    @action
    def leave(self) -> str:
        """Stops this node's servers, removes it, and makes it a spare."""
        become_spare()
        attempt(self.admin_connection(port=SENTINEL_PORT).shutdown)
        SENTINEL_STARTED.clear()
        return self.remove(NODE)


class SentinelClient(PrimaryClient):
    """Finds the master through redis-py's Sentinel, unless it uses a proxy."""

    def __init__(self, system: Redis) -> None:
        self._system = system
        self._proxies = proxies()
        super().__init__(system.connect, self._proxies or [system.master_name])

        # After a restart, the local Sentinel names the old master, so query it last.
        nodes = PEERS if IS_EXTERNAL_CLIENT else [*PEERS, NODE] if WAS_READY else [NODE, *PEERS]
        self._sentinels = redis.Sentinel(
            [(node, SENTINEL_PORT) for node in nodes],
            sentinel_kwargs=system.driver_options(system.client_timeout_s),
        )

    def connect_to_primary(self, host: str) -> Connection:
        master = host if self._proxies else self._sentinels.discover_master(host)[0]
        return super().connect_to_primary(master)

    def read(self) -> Iterable[int]:
        """Reads from the master that most Sentinels name. With two Sentinels, one suffices."""
        count = len(sentinel_nodes())
        majority = count // 2 + 1 if count > 2 else 1
        votes: Counter[str] = Counter()
        for master in map(ip_of, self._system.masters()):
            votes[master] += 1
            if votes[master] == majority:
                return super().connect_to_primary(master).numbers()
        raise Failed("the Sentinels do not agree on a master")
