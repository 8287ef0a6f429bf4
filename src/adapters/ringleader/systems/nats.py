"""Adapter for NATS with JetStream."""

import base64
import itertools
import json
import os
import shutil
import signal
import socket
import time
from collections.abc import Iterable, Mapping, Sequence
from contextlib import closing
from pathlib import Path
from typing import Any
from urllib.parse import quote

from ringleader import (
    Advice,
    Client,
    Cost,
    Failed,
    Option,
    Refused,
    Role,
    System,
    UsageError,
    action,
)
from ringleader.addresses import find_fixed
from ringleader.config import Reason
from ringleader.errors import attempt, wait_until
from ringleader.formats.blocks import Bare
from ringleader.formats.nats import (
    SERVER_FILE,
    SERVER_NAME,
    Logins,
    filter_settings,
    render_lines,
    routes_of,
    with_setting_name,
)
from ringleader.membership import (
    activate_spare,
    become_spare,
    register_as,
    registered_as,
    relocate_seeds,
    spare_option,
)
from ringleader.network import Reconnector
from ringleader.node import (
    CLIENT_HOSTS,
    NODE,
    NODE_DIR,
    NODES,
    RUN_DIR,
    SHARED_DIR,
    Marker,
    log,
    write_lines,
)
from ringleader.process import run_program
from ringleader.server import Server, server_pid
from ringleader.settings import (
    Tree,
    flatten,
    merge,
    nested,
    parse_value,
    pick,
    seconds,
    with_prefix,
)
from ringleader.shared.http import http_request

PORT = 4222
ROUTE_PORT = 6222
MONITOR_PORT = 8222

STREAM = "writes"
SUBJECT = "ringleader.writes"
GET_MESSAGE = f"$JS.API.STREAM.MSG.GET.{STREAM}"
NO_SUCH_MESSAGE = 10037
MAX_ELECTION_TIMEOUT_S = 9
STEP_DOWNS_MAX = 20
READ_BATCH = 200
PLACEMENTS_MAX = 50
CONSUMER = {
    "ack_policy": "explicit",  # but nothing is acknowledged, so a work queue keeps its messages
    "max_ack_pending": -1,
    "mem_storage": True,
}
DURATIONS = ("ping_interval", "write_deadline", "jetstream.sync_interval")
REPORTED = ("ping_interval", "ping_max", "jetstream.sync_interval")
HAS_STREAM = Marker("has-stream")
LAST_CONSUMER = SHARED_DIR / "last-consumer"  # touched whenever read_local() has deleted one
CONFIG_ERROR = r"nats-server: (.*)|\[FTL\] (.*)"


class Session:
    """A minimal NATS request client, because Debian has no Python driver."""

    def __init__(self, host: str, login: Mapping[str, str], timeout_s: float) -> None:
        with socket.create_connection((host, PORT), timeout_s) as connection:
            self._stream = connection.makefile("rwb")

        inbox = f"_INBOX.{os.urandom(8).hex()}"
        self._inboxes = (f"{inbox}.{count}" for count in itertools.count())
        self._send(f"CONNECT {json.dumps({'verbose': False, **login})}", f"SUB {inbox}.* 1")

    def close(self) -> None:
        self._stream.close()

    def _send(self, *lines: str) -> None:
        self._stream.write("".join(f"{line}\r\n" for line in lines).encode())

    def _publish(self, subject: str, body: object) -> str:
        """Publishes a request, and returns its reply inbox."""
        inbox, text = next(self._inboxes), json.dumps(body)
        self._send(f"PUB {subject} {inbox} {len(text)}", text)
        return inbox

    def _next_message(self) -> tuple[str, Any]:
        while True:
            self._stream.flush()
            line = self._stream.readline().decode(errors="replace")
            if line.startswith("-ERR") or not line.endswith("\n"):
                raise Failed(line or "the server has closed the connection")
            if line.startswith("PING"):
                self._send("PONG")
            if line.startswith("MSG"):
                _, inbox, *_, size = line.split()
                try:
                    return inbox, json.loads(self._stream.read(int(size) + 2))
                except ValueError:
                    raise Failed("a reply is truncated") from None

    def request_all(self, subject: str, bodies: Iterable[object]) -> list[Tree]:
        """Pipelines one request per body. Raises Failed for any error except a missing message."""
        awaited = {self._publish(subject, body) for body in bodies}
        replies = []
        while awaited:
            inbox, reply = self._next_message()
            if inbox not in awaited:
                raise Failed("two servers answer as the leader")
            if "error" in reply and reply["error"].get("err_code") != NO_SUCH_MESSAGE:
                raise Failed(reply["error"].get("description"))
            awaited.remove(inbox)
            replies.append(reply)
        return replies

    def request(self, subject: str, body: object) -> Tree:
        return self.request_all(subject, [body])[0]

    def pull(self, consumer: str, count: int) -> list[object]:
        """Returns the next `count` messages of a consumer."""
        self._publish(f"$JS.API.CONSUMER.MSG.NEXT.{STREAM}.{consumer}", {"batch": count})
        return [self._next_message()[1] for _ in range(count)]


def jetstream_report() -> Any:
    return http_request(NODE, MONITOR_PORT, "/jsz?accounts=1&streams=1&config=1", timeout_s=2)


def meta_leader() -> str | None:
    return jetstream_report().get("meta_cluster", {}).get("leader") or None


def role_under(leader: str | None) -> Role:
    if not leader:
        return Role("leaderless")
    return Role("leader") if leader == NODE else Role("follower", leader=leader)


class Nats(System):
    """JetStream with one stream, `writes`, on up to five servers. Its election timeout is fixed.

    The leader is that of the stream, as /jsz names it; the meta group often has another. A
    partitioned leader claims to lead for many seconds more, but acknowledges no write. Each of our
    clients publishes through the server on its own node, and waits for the stream's
    acknowledgement. The external client uses one server until a request fails.

        ringleader survey nats --config nats-server.conf
        ringleader -- nats ping_interval=2s jetstream.max_file_store=1G stream.num_replicas=2

    --config takes one file for a node, and those that it includes. Files that differ in server_name
    or an address go to one node each. `routes` are only seeds, so -n decides the number of nodes.
    JetStream is enabled if the file does not mention it. Where there are users, our clients get
    their own, and an application gets the first whose password is not hashed. The command line
    takes any setting of that file, and after `stream.` those of the stream. A directory of
    `programs` needs `nats-server`.

    Each replica is compared with the leader through a temporary consumer on its server, because
    NATS can report a replica as current although it holds other messages. The servers' metadata is
    synced after each such consumer, so that a power loss does not show the effects of our probe.

    NATS 2.10.27 has a race at its start, which 2.15 does not have: now and then, and more often on
    a busy machine, a server sends no Raft message until it is restarted. It logs no error, but
    never catches up, and a new stream finds "no suitable peers for placement".

    Roles: leader, follower, observer (no replica of the stream is assigned to it), leaderless,
    recovering (its replica is missing), exited, and spare.
    """

    title = "NATS JetStream"
    install = "sudo apt install nats-server python3"
    program_names = ("nats-server",)
    config_kinds = (SERVER_FILE,)
    has_short_timeouts = False
    ports = {PORT: "nats", ROUTE_PORT: "route"}
    server_pattern = "nats-server --config"
    driver = "our own NATS client"
    has_lookup = True
    is_thread_safe = True
    cost = Cost(millicores=35, memory_mib=45, disk_mib=1)
    advice = Advice(
        lost_writes="see the stream's `num_replicas` [stream.num_replicas=1|2]; "
        "see the stream's `storage` [stream.storage!=file]",
        lost_on_restart="see the stream's `storage` [stream.storage!=file]; "
        "set `sync_interval: always` [jetstream.sync_interval!=always|]; "
        "set `sync_interval: always`, which needs NATS 2.10 or later [jetstream.sync_interval=]",
        lost_on_wipe="see the stream's `num_replicas` [stream.num_replicas=1|2]",
        no_majority="add a server, and give the stream an odd `num_replicas`",
        app_blocked="Shorten the client's ping interval, which detects a failed server. It is "
        "usually two minutes.",
        app_silent_node="Give the client all servers.",
    )

    leader = Option("stream", "the group whose roles are shown", choices=("meta",))
    spare = spare_option()

    def __init__(self, words: Sequence[str] = ()) -> None:
        super().__init__(words)
        self.stream_overrides = with_prefix(self.overrides, "stream.")
        overrides = (
            nested(name, Bare(value or "true"))
            for name, value in self.overrides.items()
            if not name.startswith("stream.")
        )
        trees = {file: filter_settings(file) for file in self.config.all_files(SERVER_FILE)}
        for file, tree in trees.items():
            if len(trees) == 1 and tree["jetstream"].pop("unique_tag", None):
                # All nodes have the same tags.
                file.mark_dropped("jetstream.unique_tag", Reason.BEHAVIOUR)

        # A node without a file has to be in the cluster of the others.
        names = (tree.get("cluster", {}).get("name") for tree in trees.values())
        cluster = {"name": next(filter(None, names), "ringleader")}
        user_config = merge(*(trees[file] for file in self.config.files(SERVER_FILE)))
        self.logins = Logins(user_config)
        self.configuration = merge({"cluster": cluster}, user_config, *overrides)
        self._logged_errors: set[str] = set()
        self._last_consumer_ns = 0
        self._syncs_until_s = 0.0

        # By default, one route leads to this server itself: the first election counts the routes.
        self.seeds = relocate_seeds(self.config, SERVER_FILE, "cluster.routes", routes_of)
        for file, tree in trees.items():
            if "name" not in tree.get("cluster", {}):
                file.mark_replaced("cluster.name" if "cluster" in tree else "cluster", Reason.UNSET)

    def version(self) -> str:
        return "NATS " + run_program("nats-server", "-v").split()[-1].lstrip("v")

    def failover_s(self) -> float:
        return MAX_ELECTION_TIMEOUT_S + 1

    def fixed_addresses(self) -> str:
        return find_fixed(self.config_files)

    def variables(self) -> Mapping[str, str]:
        names = {"user": "NATS_USER", "pass": "NATS_PASSWORD", "auth_token": "NATS_TOKEN"}
        login = {names[field]: str(value) for field, value in self.logins.application.items()}
        user = ":".join(quote(os.fsencode(value), safe="") for value in login.values())
        return {
            "NATS_URL": f"nats://{user and user + '@'}{{host}}:{PORT}",
            "NATS_SERVERS": f"{{hosts:{PORT}}}",
            **login,
        }

    def start(self) -> int:
        os.chdir(NODE_DIR)
        register_as("spare" if self.spare else "member")
        seeds = (node for node in registered_as("member") if node in self.seeds)
        routes = [f"nats://{node}:{ROUTE_PORT}" for node in seeds]
        managed = {
            SERVER_NAME: self.config.identity_owner(SERVER_NAME),
            "http_port": MONITOR_PORT,
            "jetstream": {"store_dir": "."},
            "cluster": {"port": ROUTE_PORT, "routes": routes},
        }

        path = RUN_DIR / "nats-server.conf"
        settings = merge(self.configuration, managed)
        write_lines(path, render_lines(settings))
        command = ["nats-server", "--config", str(path)]
        try:
            return Server(command, config_error=CONFIG_ERROR, settings=self.configuration).run()
        except UsageError as error:
            raise UsageError(with_setting_name(str(error), settings)) from None

    # ---- monitoring ----

    def stream_request(self, verb: str, timeout_s: float = 5, **body: object) -> Tree:
        with closing(Session(NODE, self.logins.client, timeout_s)) as session:
            return session.request(f"$JS.API.STREAM.{verb}.{STREAM}", body)

    def system_request(self, verb: str, **body: object) -> Tree:
        if not self.logins.operator:
            raise Refused("this needs a system account, and the configuration has none")
        with closing(Session(NODE, self.logins.operator, timeout_s=5)) as session:
            return session.request(f"$JS.API.{verb}", body)

    def _create_stream(self) -> None:
        settings: Tree = {"num_replicas": min(len(registered_as("member")), 5)}
        settings |= {name: parse_value(value) for name, value in self.stream_overrides.items()}
        settings |= {"name": STREAM, "subjects": [f"{SUBJECT}.*"]}
        try:
            self.stream_request("CREATE", timeout_s=1, **settings)
            HAS_STREAM.set()
        except Failed as error:
            if str(error) not in self._logged_errors:
                self._logged_errors.add(str(error))
                log(f"client: the stream is not created: {error}")

    def can_fail_over(self) -> bool:
        if not HAS_STREAM and meta_leader() == NODE:
            self._create_stream()
        return bool(HAS_STREAM) and self._stream_role().name in ("leader", "follower", "observer")

    def _stream_role(self) -> Role:
        accounts = jetstream_report().get("account_details", [])
        streams = (stream for account in accounts for stream in account.get("stream_detail", []))
        if local := next((stream for stream in streams if stream["name"] == STREAM), None):
            # After a restart, each server names itself until the stream has its replicas again.
            group = local.get("cluster", {})
            is_complete = "replicas" in group or local["config"]["num_replicas"] == 1
            return role_under(group.get("leader") if is_complete else None)

        holders = self._holders()
        return Role("recovering") if NODE in holders else Role("observer", leader=holders[0])

    def _holders(self) -> list[str]:
        """Returns the servers to which the stream is assigned, up or not, with its leader first."""
        group = self.stream_request("INFO", timeout_s=1).get("cluster", {})
        holders = [group.get("leader"), *(item["name"] for item in group.get("replicas", []))]
        if not set(holders) <= set(NODES):
            raise Failed("the stream has no leader that knows all its replicas")
        return holders

    def _sync_our_consumers(self) -> None:
        """Syncs the metadata for a second after our consumers have changed it. They make NATS 2.9
        replace it with an unsynced snapshot, and a power loss would then take the whole stream."""
        if (changed_ns := LAST_CONSUMER.stat().st_mtime_ns) != self._last_consumer_ns:
            self._last_consumer_ns, self._syncs_until_s = changed_ns, time.monotonic() + 1
        if time.monotonic() < self._syncs_until_s:
            for path in filter(Path.is_file, NODE_DIR.glob("jetstream/*/_js_/_meta_/**/*")):
                with path.open("rb") as file:
                    os.fsync(file.fileno())

    def role(self) -> Role:
        attempt(self._sync_our_consumers)
        return role_under(meta_leader()) if self.leader == "meta" else self._stream_role()

    def holds_data(self) -> bool:
        return NODE in self._holders()

    def read_local(self) -> Iterable[int]:
        """A consumer reads the replica of the server that runs it. NATS picks that server at
        random, so consumers are created until one is placed here. While a server is down, some of
        these requests get no reply."""
        request = {"stream_name": STREAM, "config": CONSUMER}
        for _ in range(PLACEMENTS_MAX):
            with closing(Session(NODE, self.logins.client, timeout_s=3)) as session:
                try:
                    consumer = session.request(f"$JS.API.CONSUMER.CREATE.{STREAM}", request)
                except TimeoutError:
                    continue
                name, count = consumer["name"], consumer["num_pending"]
                is_here = consumer.get("cluster", {}).get("leader") == NODE
                messages = session.pull(name, count) if is_here and count else []
                session.request(f"$JS.API.CONSUMER.DELETE.{STREAM}.{name}", {})
                LAST_CONSUMER.touch()
                if is_here:
                    return [message for message in messages if isinstance(message, int)]
        raise Failed("NATS places no consumer on this server")

    def running_version(self) -> str:
        return f"NATS {http_request(NODE, MONITOR_PORT, '/varz', timeout_s=5)['version']}"

    def read_settings(self) -> Mapping[str, object]:
        server = http_request(NODE, MONITOR_PORT, "/varz", timeout_s=5)
        for name in "ping_interval", "write_deadline":
            server[name] = f"{server[name] / 1e9:g}s"
        if sync_ns := server["jetstream"]["config"].get("sync_interval"):
            is_always = server["jetstream"]["config"].get("sync_always")
            server["jetstream.sync_interval"] = "always" if is_always else f"{sync_ns / 1e9:g}s"

        stream = (attempt(self.stream_request, "INFO", timeout_s=2) or {}).get("config", {})
        known = server | {f"stream.{name}": value for name, value in stream.items()}
        return pick(known, [*REPORTED, "stream.num_replicas", "stream.storage", *self.overrides])

    def configured_settings(self) -> Mapping[str, object]:
        configured = pick(flatten(self.configuration), REPORTED) | self.overrides
        durations_s = {name: seconds(value) for name, value in pick(configured, DURATIONS).items()}
        return configured | {name: f"{time_s:g}s" for name, time_s in durations_s.items() if time_s}

    def client(self) -> Client:
        return StreamClient(self.logins.client, self.client_timeout_s)

    # ---- actions ----

    def _step_down(self) -> None:
        if self.leader == "meta":
            self.system_request("META.LEADER.STEPDOWN")
        else:
            self.stream_request("LEADER.STEPDOWN")

    def _next_leader(self, old: str) -> str:
        """Waits for a new leader, and returns `old` on a timeout."""

        def other() -> str | None:
            role = self.role()
            leader = NODE if role.name == "leader" else role.leader
            return None if leader == old else leader

        return wait_until(other, timeout_s=10, every_s=0.3) or old

    @action
    def resign(self, target: str | None = None) -> str:
        """`nats stream cluster step-down`, or the same for the meta group. Not every version
        accepts a successor, so it is repeated until the target leads."""
        if self.role().name != "leader":
            raise Refused(f"{NODE} is not the leader")
        self._step_down()
        if not target:
            return f"{NODE} has stepped down"

        leader = NODE
        for _ in range(STEP_DOWNS_MAX):
            if (leader := self._next_leader(leader)) == target:
                return f"{target} leads"
            attempt(self._step_down)
        raise Failed(f"{target} does not lead after {STEP_DOWNS_MAX} step-downs")

    @action
    def lame_duck(self) -> str:
        """`nats-server --signal ldm`: this server sends its clients away, and exits."""
        os.kill(server_pid(), signal.SIGUSR2)
        return f"{NODE} is in lame duck mode"

    @action
    def evict(self, target: str) -> str:
        """`nats stream cluster peer-remove`: another server takes the target's replica."""
        self.stream_request("PEER.REMOVE", peer=target)
        return f"{target} was removed from the stream"

    @action
    def join(self) -> str:
        """Starts this spare, which has no replica at first."""
        activate_spare()
        return f"{NODE} starts"

    @action
    def remove(self, target: str) -> str:
        """`nats server cluster peer-remove`"""
        self.system_request("SERVER.REMOVE", peer=target)
        return f"{target} is being removed from the meta group"

    @action
    def leave(self) -> str:
        """Removes this server, stops it, deletes its data, and makes it a spare."""
        done = self.remove(NODE)
        wait_until(lambda: jetstream_report().get("disabled"), timeout_s=5)
        become_spare()
        shutil.rmtree(NODE_DIR / "jetstream", ignore_errors=True)
        return done


class StreamClient(Client):
    """Publishes each number on its own subject, for lookups."""

    def __init__(self, login: Mapping[str, str], timeout_s: float) -> None:
        self._server = Reconnector(lambda host: Session(host, login, timeout_s), CLIENT_HOSTS)
        self._reader = Reconnector(lambda host: Session(host, login, 3 * timeout_s), CLIENT_HOSTS)

    def write(self, number: int) -> None:
        with self._server as session:
            session.request(f"{SUBJECT}.{number}", number)

    def lookup(self, number: int) -> tuple[bool, None]:
        with self._server as session:
            reply = session.request(GET_MESSAGE, {"last_by_subj": f"{SUBJECT}.{number}"})
        return "message" in reply, None

    def read(self) -> Iterable[int]:
        """Fetches each message from the leader, since a lagging replica may serve a consumer."""
        replies = []
        with self._reader as session:
            # All acknowledged writes precede this marker.
            end = session.request(f"{SUBJECT}.end", "end")["seq"]
            for first in range(1, end, READ_BATCH):
                batch = range(first, min(first + READ_BATCH, end))
                replies += session.request_all(GET_MESSAGE, ({"seq": seq} for seq in batch))

        texts = (base64.b64decode(item.get("message", {}).get("data", "")) for item in replies)
        return [int(text) for text in texts if text.isdigit()]
