"""Adapter for ZooKeeper."""

import logging
import os
import re
import socket
import struct
import threading
from collections.abc import Iterable, Mapping, Sequence
from contextlib import closing
from pathlib import Path
from typing import Any

from ringleader import (
    Advice,
    Client,
    Cost,
    Failed,
    Library,
    Refused,
    Role,
    System,
    UsageError,
    action,
)
from ringleader.addresses import find_fixed
from ringleader.errors import attempt, register_failure, wait_until
from ringleader.formats.zookeeper import (
    FORCED,
    OBSERVER,
    SERVER_ID,
    ZOO_FILE,
    filter_settings,
    is_for_observer,
    quorum_lines,
)
from ringleader.membership import activate_spare, register_as, require_spare, spare_option
from ringleader.network import Reconnector
from ringleader.node import (
    CLIENT_HOSTS,
    IS_EXTERNAL_CLIENT,
    IS_SINGLE_NODE,
    NODE,
    NODE_DIR,
    NODES,
    NUMBER,
    PEERS,
    RUN_DIR,
    SHARED_DIR,
    USE_SHORT_TIMEOUTS,
    WAS_READY,
    Marker,
    write_lines,
)
from ringleader.process import require_program
from ringleader.server import Server
from ringleader.settings import merge, pick, seconds

kazoo = Library("kazoo.client", errors=("KazooException",))

CLIENT_PORT = 2181
QUORUM_PORT = 2888
ELECTION_PORT = 3888
INSTALLED_JARS = Path("/usr/share/java")
SERVER_JAR = "zookeeper-[0-9]*.jar"
ZOO_CFG = NODE_DIR / "zoo.cfg"
JAVA = [
    "java",
    "-Xms32m",
    "-XX:-UsePerfData",
    "-XX:+UseSerialGC",
    "-XX:TieredStopAtLevel=1",
    "-Djava.net.preferIPv4Stack=true",
    "-Dorg.slf4j.simpleLogger.showShortLogName=true",
    "-Dorg.slf4j.simpleLogger.showDateTime=true",
    "-Dorg.slf4j.simpleLogger.dateTimeFormat=yyyy-MM-dd HH:mm:ss,SSS",
    f"-Dlogback.configurationFile={RUN_DIR}/logback.xml",
    f"-Dlog4j.configuration=file:{RUN_DIR}/log4j.properties",
]
# A release logs with one of these. Unconfigured, Logback prints every packet, and Log4j nothing.
LOG_PATTERN = "%d [%t] %p %c{1} - %m%n"
LOG_CONFIGURATIONS = {
    "logback.xml": (
        '<configuration><appender name="out" class="ch.qos.logback.core.ConsoleAppender">',
        f"<encoder><pattern>{LOG_PATTERN.replace('{1}', '{0}')}</pattern></encoder></appender>",
        '<root level="INFO"><appender-ref ref="out"/></root></configuration>',
    ),
    "log4j.properties": (
        "log4j.rootLogger=INFO, out",
        "log4j.appender.out=org.apache.log4j.ConsoleAppender",
        "log4j.appender.out.layout=org.apache.log4j.PatternLayout",
        f"log4j.appender.out.layout.ConversionPattern={LOG_PATTERN}",
    ),
}
CONFIG_ERROR = r"(?s:.*)(?:Caused by: |\n)(?:\w+[.$])+(\w+Exception: .*)"  # the innermost cause

DEFAULTS = {"tickTime": 2000, "initLimit": 10, "syncLimit": 5}  # without a file
SERVER_TICK_MS = 3000
SHORT_SETTINGS = {
    "tickTime": 400,
    "cnxTimeout": 1000,
    "fastleader.maxNotificationInterval": 1000,
    "maxSessionTimeout": 40_000,  # defaults to 20 ticks; short ticks must not shorten sessions
}
REPORTED = (*DEFAULTS, "minSessionTimeout", "maxSessionTimeout", "forceSync")

MEMBERS_HAVE_CHANGED = Marker("members-have-changed")


def version_in(text: str) -> str:
    if not (number := re.search(r"\d+(\.\d+)+", text)):
        raise Failed("ZooKeeper names no version")
    return f"ZooKeeper {number[0]}"


def release_jars(directory: Path) -> list[Path]:
    """Returns the jars of a release, given its directory, its lib or its bin. The server's comes
    last, because its manifest may name installed jars, which must not replace the release's."""
    for root in directory, directory.parent:
        jars = sorted([*root.glob("*.jar"), *root.glob("lib/*.jar")])
        versions = {version_in(jar.name) for jar in jars if jar.match(SERVER_JAR)}
        if len(versions) > 1:
            raise UsageError(f"{root} has the jars of several releases of ZooKeeper")
        if versions:
            return sorted(jars, key=lambda jar: jar.match(SERVER_JAR))
    raise UsageError(f"there is no lib/zookeeper-VERSION.jar in {directory} or beside it")


def entry_path(node: str) -> Path:
    """Returns the shared file that holds a node's line of the server list."""
    return SHARED_DIR / f"server-{node}"


def four_letter_word(word: str, separator: str) -> dict[str, str]:
    """Sends a four-letter word to this node's server."""
    with socket.create_connection(("127.0.0.1", CLIENT_PORT), timeout=2) as server:
        server.sendall(word.encode())
        return dict(line.strip().partition(separator)[::2] for line in server.makefile())


def current_leader() -> str | None:
    """Returns the leader's address from the quorum connection, since no status reports it."""
    for line in Path("/proc/net/tcp").read_text().splitlines():
        remote, tcp_state = line.split()[2:4]
        if remote.endswith(f":{QUORUM_PORT:04X}") and tcp_state == "01":
            return socket.inet_ntoa(struct.pack("I", int(remote[:8], 16)))
    return None


def voters() -> list[str]:
    settings = four_letter_word("conf", "=") if MEMBERS_HAVE_CHANGED else {}
    entries = {node: settings.get(f"server.{i}", "") for i, node in enumerate(NODES, 1)}
    return [node for node in NODES if ":participant" in entries[node]]


def new_session(hosts: Sequence[str]) -> Any:
    logging.disable()
    retry = {"max_tries": -1, "max_delay": 0.5}
    session = kazoo.KazooClient(
        ",".join(hosts), 3 if USE_SHORT_TIMEOUTS else 10, connection_retry=retry
    )
    register_failure(session.handler.timeout_exception)
    return session


class Session:
    """A session with one server."""

    def __init__(self, host: str, timeout_s: float) -> None:
        self._timeout_s = timeout_s
        self.driver = new_session([host])
        if not self.driver.start_async().wait(timeout_s):
            self.close()
            raise TimeoutError("it opens no session")

    def result_of(self, request: Any) -> Any:
        return request.get(timeout=self._timeout_s)

    def numbers(self) -> Iterable[int]:
        """Returns the numbers from the server's local copy."""
        return map(int, self.driver.get_children_async("/writes").get(timeout=10))

    def close(self) -> None:
        """Closes in a thread, because the driver waits for the server."""

        def end() -> None:
            self.driver.stop()
            self.driver.close()

        threading.Thread(target=attempt, args=[end], daemon=True).start()


class LastingDriver:
    """One driver for all servers, which reconnects by itself, as in an application. Unlike a new
    session, it remembers the latest zxid that it has seen. It is used like a Reconnector.

    Like a synchronous application, it has one request at a time. kazoo checks its connection only
    while it has nothing to send, so more requests would keep it waiting for a dead server."""

    host = None  # the driver does not say which server it uses

    def __init__(self, timeout_s: float) -> None:
        self._timeout_s = timeout_s
        self.driver = new_session(CLIENT_HOSTS)
        self._is_connected = self.driver.start_async()
        self._request: Any = None

    def __enter__(self) -> "LastingDriver":
        if not self._is_connected.wait(self._timeout_s):
            raise Refused(f"kazoo has no connection, and is in the state {self.driver.state}")
        if self._request and not self._request.wait(self._timeout_s):
            raise Refused(f"kazoo awaits an earlier reply, and is in the state {self.driver.state}")
        return self

    def result_of(self, request: Any) -> Any:
        self._request = request
        return request.get(timeout=self._timeout_s)

    def __exit__(self, *_: object) -> None:
        return


class ZnodeClient(Client):
    def __init__(self, timeout_s: float) -> None:
        self._local = Reconnector(lambda host: Session(host, timeout_s), CLIENT_HOSTS)
        self._link = LastingDriver(timeout_s) if IS_EXTERNAL_CLIENT else self._local

    def write(self, number: int) -> None:
        """Creates a znode. The server forwards the write, so the leader is unknown."""
        with self._link as session:
            session.result_of(session.driver.create_async(f"/writes/{number}", makepath=True))

    def lookup(self, number: int) -> tuple[bool, str | None]:
        with self._link as session:
            status = session.result_of(session.driver.exists_async(f"/writes/{number}"))
        return status is not None, self._link.host

    def read(self) -> Iterable[int]:
        """Writes first, so the session sees all earlier writes. `sync` does not consult a
        majority."""
        with self._local as session:
            session.driver.set_async("/writes", b"").get(timeout=5)
            return session.numbers()


class ZooKeeper(System):
    """A ZooKeeper ensemble. It has no switchover. A store of one node is a standalone server.

    A node counts as the leader if `srvr` says so. A partitioned leader says so for another
    syncLimit ticks, but acknowledges no write.

    Our client creates a znode for each write. It uses its local server, and opens a new session
    after each failure. The external client keeps one driver, which knows all servers and reconnects
    by itself. A lookup is a plain read, which any node serves from its own copy.

        ringleader survey zookeeper --config zoo.cfg
        ringleader -n 4 -- zookeeper tickTime=1000 syncLimit=2 D:peerType=observer

    The lines `server.N` decide the number of nodes and the observers, also from the dynamic file
    that zoo.cfg names. As in ZooKeeper, they win over a file's peerType. A node has one zoo.cfg. Of
    several, each goes to the server whose entry is 0.0.0.0. A directory of `programs` is an
    unpacked release, or its bin or lib, and needs only Java. `myid` counts as configuration: it is
    deployed with zoo.cfg, also after a `wipe`.

    A name that ZooKeeper does not know is not an error: it becomes a system property. With
    reconfigEnabled=true, `join` and `remove` use `reconfig`. Otherwise they change only the list in
    zoo.cfg, which each server reads when it is next started.

    Roles: leader, follower, observer, and candidate, which serves no clients.
    """

    title = "ZooKeeper"
    install = "sudo apt install zookeeper python3-kazoo"
    libraries = (kazoo,)
    program_names = ("zkServer.sh", SERVER_JAR, f"lib/{SERVER_JAR}")
    config_kinds = (ZOO_FILE,)
    store_nodes = "1 3 5"
    ports = {CLIENT_PORT: "client", ELECTION_PORT: "election", QUORUM_PORT: "quorum"}
    server_pattern = "QuorumPeerMain"
    driver = Library("kazoo.version")
    client_timeout_s = 2
    has_lookup = True
    cost = Cost(millicores=110, memory_mib=115, disk_mib=1)
    detector_timeout = "tickTime syncLimit"
    advice = Advice(
        lost_on_restart="turn on `forceSync` [forceSync=no]",
        downtime="for a quicker failover, see `tickTime` and `syncLimit`",
        no_majority="add a member",
        app_blocked="Give the client a shorter session timeout.",
        app_silent_node="Give the client all servers.",
    )

    spare = spare_option()

    def __init__(self, words: Sequence[str] = ()) -> None:
        super().__init__(words)
        user_config = merge(*self.config.parse(ZOO_FILE, filter_settings))
        self.zoo_cfg: dict[str, object] = {
            **({} if user_config else DEFAULTS),
            **(SHORT_SETTINGS if USE_SHORT_TIMEOUTS and not IS_SINGLE_NODE else {}),
            **user_config,
            **self.overrides,
        }

        # A shared file may come from an observer, but must not make every node an observer.
        is_template = len(self.config.layers(ZOO_FILE)) == 1
        local_files = [
            file for file in self.config.files(ZOO_FILE) if file.nodes or not is_template
        ]
        self.is_configured_as_observer = any(map(is_for_observer, local_files))
        member = self.config.member()
        observes = member.kind == OBSERVER if member.names else self.is_configured_as_observer
        if observes and not IS_SINGLE_NODE:
            self.zoo_cfg.setdefault("peerType", OBSERVER)

        self.observes = self.zoo_cfg.get("peerType") == OBSERVER
        self.is_dynamic = self.zoo_cfg.get("reconfigEnabled") == "true"
        self.list_defaults(["skipACL"] if self.is_dynamic else [], self.zoo_cfg)

        files = self.config.files(ZOO_FILE)
        self.is_standalone = bool(self.config.members and files) and not ZOO_FILE.members(files[0])
        if not self.config.members and not IS_SINGLE_NODE:
            self.list_defaults(["server.N"])

    def jars(self) -> list[Path]:
        """Returns the class path, which ends in the server's jar."""
        if releases := [release_jars(directory) for directory in self.program_dirs]:
            return releases[0]

        for server in INSTALLED_JARS.glob(SERVER_JAR):
            return [INSTALLED_JARS / "slf4j-simple.jar", server]
        raise Failed("ZooKeeper is missing")

    def version(self) -> str:
        require_program("java")
        return version_in(self.jars()[-1].name)

    def failover_s(self) -> float:
        if self.effective_settings and self.observes:
            return 0

        settings = {**self.zoo_cfg, **self.effective_settings}
        tick_s = seconds(settings.get("tickTime", SERVER_TICK_MS), unit_s=0.001)
        return seconds(settings.get("syncLimit"), unit_s=tick_s) + 2

    def fixed_addresses(self) -> str:
        return find_fixed(self.config_files)

    def variables(self) -> Mapping[str, str]:
        names = "ZOOKEEPER_HOSTS", "ZOOKEEPER_CONNECT", "ZK_HOSTS"
        return dict.fromkeys(names, f"{{hosts:{CLIENT_PORT}}}")

    # ---- starting ----

    def _local_entry(self) -> str:
        kind = f":{OBSERVER}" if self.observes else ""
        client_port = f";{CLIENT_PORT}" if self.is_dynamic else ""
        return f"server.{NUMBER}={NODE}:{QUORUM_PORT}:{ELECTION_PORT}{kind}{client_port}"

    def _server_lines(self) -> list[str]:
        """Returns the server list, or the reference to ZooKeeper's dynamic configuration file."""
        for line in (attempt(ZOO_CFG.read_text) or "").splitlines():
            if self.is_dynamic and line.startswith("dynamicConfigFile="):
                return [line]

        others = (attempt(entry_path(node).read_text) for node in PEERS)
        entries = sorted([self._local_entry(), *(entry.strip() for entry in others if entry)])
        files = self.config.files(ZOO_FILE)
        return entries + (quorum_lines(files[0]) if files else [])

    def _write_files(self) -> None:
        settings = {
            # Otherwise only a superuser may reconfigure.
            **({"skipACL": "yes"} if self.is_dynamic else {}),
            **({} if self.config_files or IS_SINGLE_NODE else {"standaloneEnabled": "false"}),
            **self.zoo_cfg,
            "dataDir": NODE_DIR,
            "clientPort": CLIENT_PORT,
            **FORCED,
        }
        lines = [f"{name}={value}" for name, value in settings.items()]
        owner = self.config.identity_owner(SERVER_ID)
        if not IS_SINGLE_NODE and not self.is_standalone:
            entries = self._server_lines()
            if owner != NODE:  # reproduce a file that claims another server's entry
                entries = [entry.replace(f"={owner}:", "=0.0.0.0:") for entry in entries]
            lines += entries

        write_lines(ZOO_CFG, lines)
        write_lines(NODE_DIR / "myid", [NODES.index(owner) + 1])
        for name, configuration in LOG_CONFIGURATIONS.items():
            write_lines(RUN_DIR / name, configuration)

    def check_options(self) -> None:
        for name, value in self.overrides.items():
            if not value:
                raise UsageError(f"invalid option {name}: write NAME=VALUE, as in zoo.cfg")

    def start(self) -> int:
        os.chdir(NODE_DIR)
        if not self.spare and not WAS_READY:
            write_lines(entry_path(NODE), [self._local_entry()])
        register_as("spare" if self.spare else "member")

        self._write_files()
        java = [*JAVA, "-cp", ":".join(map(str, self.jars()))]
        command = [*java, "org.apache.zookeeper.server.quorum.QuorumPeerMain", "./zoo.cfg"]
        return Server(command, config_error=CONFIG_ERROR, settings=self.zoo_cfg).run()

    # ---- monitoring ----

    def can_fail_over(self) -> bool:
        return "Mode" in four_letter_word("srvr", ": ")

    def role(self) -> Role | None:
        status = four_letter_word("srvr", ": ")
        mode = status.get("Mode")
        if IS_SINGLE_NODE or self.is_standalone:
            return Role("leader") if mode else None

        epoch = (NODE_DIR / "version-2/currentEpoch").read_text()  # Zxid may show an old epoch
        if mode == "leader":
            return Role(mode, epoch, voters=voters())
        if mode in ("follower", "observer"):
            return Role(mode, epoch, current_leader(), voters())
        return None if self.observes else Role("candidate", epoch)

    def read_local(self) -> Iterable[int]:
        with closing(Session(NODE, timeout_s=5)) as session:
            if not session.driver.exists_async("/writes").get(timeout=5):
                return []
            return session.numbers()

    def running_version(self) -> str:
        return version_in(four_letter_word("srvr", ": ").get("Zookeeper version", ""))

    def read_settings(self) -> Mapping[str, object]:
        settings = four_letter_word("conf", "=")
        if "peerType" in settings:
            settings["peerType"] = OBSERVER if settings["peerType"] == "1" else "participant"
        return pick(settings, [*REPORTED, *self.configured_settings()])

    def configured_settings(self) -> Mapping[str, object]:
        """Includes peerType only where the server list overrides it."""
        names = (name for name in (*REPORTED, *self.overrides) if name != "peerType")
        configured = pick(self.zoo_cfg, names)
        if self.is_configured_as_observer and not self.observes:
            configured["peerType"] = OBSERVER
        return {name: value for name, value in configured.items() if value != "-1"}  # the default

    def client(self) -> Client:
        return ZnodeClient(self.client_timeout_s)

    # ---- actions ----

    def _reconfigure(self, node: str, joining: str | None, leaving: str | None) -> None:
        MEMBERS_HAVE_CHANGED.set()
        if self.is_dynamic:
            session = new_session([other for other in NODES if other != node])
            session.start(timeout=20)
            session.reconfig(joining, leaving, new_members=None)

    @action
    def join(self) -> str:
        """Adds this spare to the list of servers, and starts it."""
        require_spare()
        write_lines(entry_path(NODE), [self._local_entry()])
        activate_spare()
        if self.is_dynamic:
            wait_until(self.can_fail_over, timeout_s=30)

        self._reconfigure(NODE, joining=self._local_entry(), leaving=None)
        return f"{NODE} is in the list of servers"

    @action
    def remove(self, target: str) -> str:
        """Removes the target from the list of servers."""
        self._reconfigure(target, joining=None, leaving=str(NODES.index(target) + 1))
        entry_path(target).unlink(missing_ok=True)
        return f"{target} is no longer in the list of servers"
