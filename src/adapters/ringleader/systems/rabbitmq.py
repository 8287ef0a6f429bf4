"""Adapter for RabbitMQ with a quorum queue."""

import contextlib
import gc
import os
import shutil
import socket
import time
from collections.abc import Iterable, Mapping, Sequence
from typing import Any
from urllib.parse import quote

from ringleader import (
    Advice,
    Client,
    Cost,
    Failed,
    Library,
    Option,
    Refused,
    Role,
    System,
    action,
)
from ringleader.addresses import find_fixed
from ringleader.errors import error_message, failures, time_limit, wait_until
from ringleader.formats.rabbitmq import RABBITMQ_FILE, filter_settings, seeds_of
from ringleader.membership import (
    activate_spare,
    choose_successor,
    register_as,
    registered_as,
    relocate_seeds,
    require_spare,
    spare_option,
)
from ringleader.network import Reconnector
from ringleader.node import (
    KIND,
    MEMBERS_LOCAL_FIRST,
    NODE,
    NODE_DIR,
    PEERS,
    RUN_DIR,
    SHARED_DIR,
    USE_SHORT_TIMEOUTS,
    WAS_READY,
    Marker,
    log,
    write_lines,
)
from ringleader.process import require_program, run_program
from ringleader.proxy import Proxy, port_of, proxies
from ringleader.server import Server, server_pid, start_server, stop_server
from ringleader.settings import merge, pick, seconds

pika = Library("pika", errors=("exceptions.AMQPError",))

PORT = 5672
QUEUE = "writes"
COOKIE = "ring"
HAS_QUEUE = Marker("has-queue")
IS_JOINING = Marker("joining", RUN_DIR)  # an action stands in for `rabbitmqctl join_cluster`
STUCK_S = 2

POLL_INTERVAL = "raft.adaptive_failure_detector.poll_interval"
SHORT_SETTINGS = {POLL_INTERVAL: 1000, "net_ticktime": 8}
CONFIG_ERROR = r"\[error\] <[\d.]+> +((?:You've tried to set|- ).*)"

# Like `rabbitmqctl eval`, without starting an Erlang VM per query. Like every node port, it is
# reachable only from the run's own network.
EVALUATOR_PORT = 5600
EVALUATOR = """spawn(fun() ->
    {ok, Socket} = gen_udp:open(PORT),
    Answer = fun(Host, Port, Text) ->
        {ok, Code} = erl_parse:parse_exprs(element(2, erl_scan:string(Text))),
        Words = try element(2, erl_eval:exprs(Code, [])) catch _:_ -> [] end,
        gen_udp:send(Socket, Host, Port, [io_lib:format("~w ", [Word]) || Word <- Words]) end,
    (fun Loop() -> receive {udp, _, H, P, T} -> spawn(fun() -> Answer(H, P, T) end) end, Loop()
     end)() end)""".replace("PORT", str(EVALUATOR_PORT))

# Queries. Queue queries start with NAMES, which binds Name and the Raft name Queue.
NAMES = f"""{{ok, Vhost}} = application:get_env(rabbit, default_vhost),
    Name = rabbit_misc:r(Vhost, queue, <<"{QUEUE}">>),
    {{ok, Queue}} = rabbit_queue_type_util:qname_to_internal_name(Name), """
STATE = """Role = ets:lookup_element(ra_state, Queue, 2),
    #{term := Term, commit_index := Committed, last_index := Last} =
        ra_counters:counters({Queue, node()}, [term, commit_index, last_index]),
    Leader = case ra_leaderboard:lookup_leader(Queue) of {_, Node} -> Node; _ -> none end,
    [Role, Term, Leader, Committed, Last]"""
MESSAGES = """{ok, Count, _} =
    ra:consistent_query({Queue, node()}, fun rabbit_fifo:query_messages_total/1, 1000), [Count]"""
OBSERVES = """ready = rabbit_boot_state:get(), {ok, Record} = rabbit_amqqueue:lookup(Name),
    false = lists:member(node(), rabbit_amqqueue:get_quorum_nodes(Record)), [true]"""
APPLIED = "maps:values(ra_counters:counters({Queue, node()}, [last_applied]))"
TRANSFER = "[ra:transfer_leadership({Queue, node()}, {Queue, 'rabbit@%s'})]"
SERVING = "rabbit_nodes:list_serving()"
SETTINGS = {
    POLL_INTERVAL: "[application:get_env(aten, poll_interval, 0)]",
    "net_ticktime": "[case net_kernel:get_net_ticktime() of {_, Next} -> Next; Now -> Now end]",
    "heartbeat": "[element(2, application:get_env(rabbit, heartbeat))]",
}


def evaluate(code: str, timeout_s: float = 2, host: str = "127.0.0.1") -> list[str]:
    """Evaluates Erlang code on `host`. Returns the resulting list, or [] on an error."""
    with socket.socket(type=socket.SOCK_DGRAM) as evaluator, contextlib.suppress(OSError):
        evaluator.settimeout(timeout_s)
        evaluator.connect((host, EVALUATOR_PORT))
        evaluator.send(f"{code}.".encode())
        return evaluator.recv(4096).decode().split()
    return []


def evaluate_ok(code: str) -> None:
    if (reply := evaluate(code, timeout_s=30)) != ["ok"]:
        raise Failed(f"RabbitMQ answers: {' '.join(reply) or 'nothing'}")


def applied_index() -> int:
    if not (reply := evaluate(NAMES + APPLIED)):
        raise Failed("its replica of the queue does not answer")
    return int(reply[0])


def queue_is_empty() -> bool:
    """On a proxy, queries the members, since a proxy runs no Erlang."""
    hosts = MEMBERS_LOCAL_FIRST if KIND == "proxy" else [NODE]
    return any(evaluate(NAMES + MESSAGES, host=host) == ["0"] for host in hosts)


class RabbitMQ(System):
    """RabbitMQ with one quorum queue, and no plugins. A proxy runs HAProxy, which only connects.

    The leader is the Raft leader of that queue. A partitioned leader never steps down, and
    rabbitmqctl keeps calling it the leader. Here it is `stuck` once it has not committed for 2 s.

    Our client tries its own node first, and waits for the publisher confirm of each message. An
    acknowledged message is lost if no consumer ever receives it.

        ringleader survey rabbitmq --config rabbitmq.conf
        ringleader -- rabbitmq raft.adaptive_failure_detector.poll_interval=3000 net_ticktime=10

    There are as many nodes as cluster_formation.classic_config.nodes lists. Several files are
    joined, as those in conf.d are, unless their listeners.tcp differ: then each is for one node.
    `programs` and `upgrade-to` need the rabbitmq-server of a whole release, and use the Erlang
    beside it, if there is one. An upgrade enables no feature flags.

    Only the leader delivers messages, so a replica is checked by the Raft index that it has
    applied.

    An empty node must be forgotten (`remove`) before it starts under its old name. Otherwise, with
    RabbitMQ 4.2.5, healthy nodes may delete the messages of their classic queues. Our quorum queue
    does not show that loss, but their logs do. After `wipe` and `revive`, call `replace` at once.

    Roles: leader, stuck, follower, candidate, waiting and the other states of Ra; observer, which
    serves clients but has no replica of the queue; and stopped, where only Erlang runs.
    """

    title = "RabbitMQ quorum queue"
    install = (
        "micromamba create -y -p ~/.local/share/ringleader/rabbitmq -c conda-forge "
        "rabbitmq-server pika"
    )
    libraries = (pika,)
    program_names = ("rabbitmq-server",)
    config_kinds = (RABBITMQ_FILE,)
    proxy = Proxy(PORT)
    ports = {PORT: "amqp", 25672: "erlang", 4369: "epmd"}
    server_pattern = "-s rabbit boot"
    driver = pika
    client_timeout_s = 2
    procedures = {"wipe": "replace"}
    cost = Cost(millicores=180, memory_mib=195, disk_mib=1)
    detector_timeout = f"{POLL_INTERVAL} net_ticktime"
    advice = Advice(
        downtime=f"for a quicker failover, see `{POLL_INTERVAL}` and `net_ticktime`",
        no_majority="add a member",
        app_blocked="Set a shorter heartbeat and a timeout for connecting.",
        app_silent_node="Give the client all nodes, and connect to another one after a failure.",
    )

    metadata = Option(
        "default",
        "`mnesia` keeps Khepri off, so that cluster_partition_handling counts",
        choices=("mnesia",),
    )
    spare = spare_option()

    def __init__(self, words: Sequence[str] = ()) -> None:
        super().__init__(words)
        user_config = self.config.parse(RABBITMQ_FILE, filter_settings)
        self.conf = merge(
            SHORT_SETTINGS if USE_SHORT_TIMEOUTS else {}, *user_config, self.overrides
        )
        self.seeds = relocate_seeds(self.config, RABBITMQ_FILE, "cluster_formation", seeds_of)
        self._leaderless_s = self._progress_s = time.monotonic()
        self._committed = ""

    def version(self) -> str:
        home = require_program("rabbitmq-server").parent.parent
        for plugin in home.glob("plugins/rabbit-*"):
            return f"RabbitMQ {plugin.name.removeprefix('rabbit-').removesuffix('.ez')}"
        raise Failed(f"RabbitMQ's plugins are not in {home}")

    def running_version(self) -> str:
        for number in evaluate("[list_to_atom(rabbit_misc:version())]"):
            return "RabbitMQ " + number.strip("'")
        raise Failed("RabbitMQ does not answer")

    def failover_s(self) -> float:
        poll_ms = {**self.conf, **self.effective_settings}.get(POLL_INTERVAL, 5000)
        return 2 * seconds(poll_ms, unit_s=0.001) + 2

    def url(self, host: str, port: int) -> str:
        def part(name: str, default: str) -> str:
            return quote(self.conf.get(f"default_{name}", default).strip("'"), safe="")

        login = f"{part('user', 'guest')}:{part('pass', 'guest')}"
        return f"amqp://{login}@{host}:{port}/{part('vhost', '/')}"

    def fixed_addresses(self) -> str:
        return find_fixed(self.config_files)

    def variables(self) -> Mapping[str, str]:
        port = self.entry_port(PORT)
        return {
            "AMQP_URL": self.url("{host}", port),
            "RABBITMQ_URL": self.url("{host}", port),
            "RABBITMQ_HOST": "{host}",
            "RABBITMQ_HOSTS": f"{{hosts:{PORT}}}",
            "RABBITMQ_PORT": str(port),
        }

    def exec_variables(self) -> Mapping[str, str | None]:
        return {"RABBITMQ_CTL_ERL_ARGS": f"-setcookie {COOKIE}"}

    # ---- starting ----

    def _environment(self) -> dict[str, str]:
        return {
            **os.environ,
            "HOME": str(NODE_DIR),
            "RABBITMQ_NODENAME": f"rabbit@{NODE}",
            "RABBITMQ_LOGS": "-",
            "RABBITMQ_LOG_BASE": str(NODE_DIR),
            "RABBITMQ_PID_FILE": f"{RUN_DIR}/rabbitmq.pid",
            "RABBITMQ_CONFIG_FILE": f"{NODE_DIR}/rabbitmq.conf",
            # Otherwise it would use our CONFIG_FILES.
            "RABBITMQ_CONFIG_FILES": f"{NODE_DIR}/conf.d",
            "RABBITMQ_MNESIA_BASE": f"{NODE_DIR}/data",
            "RABBITMQ_ENABLED_PLUGINS_FILE": f"{NODE_DIR}/plugins",
            "RABBITMQ_SCHEDULER_BIND_TYPE": "u",  # the nodes share the cores
            "ERL_FLAGS": "+S 1 +sbwt none +sbwtdcpu none +sbwtdio none",
            "RUNNING_UNDER_SYSTEMD": "true",  # the script then replaces itself with Erlang
            "ERL_CRASH_DUMP_SECONDS": "0",
            **({"RABBITMQ_FEATURE_FLAGS": "-khepri_db"} if self.metadata == "mnesia" else {}),
        }

    def _command(self) -> list[str]:
        """Writes the files. Only a blank node reads the seeds. Setup and the actions join it
        whatever its own list says."""
        members = sorted({NODE, *registered_as("member")})
        seeds = [node for node in members if node in self.seeds or IS_JOINING or not WAS_READY]
        IS_JOINING.clear()

        settings = {
            **self.conf,
            "loopback_users": "none",
            "log.console.use_colors": "off",
            "cluster_formation.peer_discovery_backend": "classic_config",
        }
        for i, host in enumerate(seeds, 1):
            settings[f"cluster_formation.classic_config.nodes.{i}"] = f"rabbit@{host}"
        write_lines(NODE_DIR / "rabbitmq.conf", (f"{key} = {settings[key]}" for key in settings))

        cookie = NODE_DIR / ".erlang.cookie"
        cookie.touch(0o600)
        cookie.write_text(COOKIE)
        return ["rabbitmq-server", "-eval", EVALUATOR]

    def start(self) -> int:
        os.chdir(NODE_DIR)
        register_as("spare" if self.spare else "member")
        return Server(
            self._command, config_error=CONFIG_ERROR, popen={"env": self._environment()}
        ).run()

    def channel(self, host: str) -> Any:
        url = self.url(host, port_of(host, PORT))
        return pika.BlockingConnection(pika.URLParameters(url)).channel()

    def _create_queue(self) -> None:
        """Creates the queue on the first member, once all members serve."""
        members = registered_as("member")
        if members[0] != NODE or len(evaluate(SERVING)) != len(members):
            return

        arguments = {"x-queue-type": "quorum", "x-quorum-initial-group-size": len(members)}
        if not self.version().startswith("RabbitMQ 3."):
            arguments["x-delivery-limit"] = -1
        try:
            with time_limit(10):
                self.channel(NODE).queue_declare(QUEUE, durable=True, arguments=arguments)
        except failures() as error:
            log(f"client: the queue is not created: {error_message(error)}")

    # ---- monitoring ----

    def can_fail_over(self) -> bool:
        if not any("@" in word for word in evaluate(NAMES + STATE)):
            self._leaderless_s = time.monotonic()
            self._create_queue()
            return bool(HAS_QUEUE and evaluate(NAMES + OBSERVES))

        # The failure detector misses a node that fails before it has been polled once.
        HAS_QUEUE.set()
        poll_ms = evaluate(SETTINGS[POLL_INTERVAL])
        return bool(poll_ms) and time.monotonic() > self._leaderless_s + int(poll_ms[0]) / 1000

    def role(self) -> Role | None:
        if not (state := evaluate(NAMES + STATE)):
            self._progress_s = time.monotonic()
            if evaluate("[rabbit_boot_state:get()]") == ["stopped"]:
                return Role("stopped")
            return Role("observer") if evaluate(NAMES + OBSERVES) else None

        name, term, leader, committed, last = state
        if name != "leader" or committed != self._committed or committed == last:
            self._committed, self._progress_s = committed, time.monotonic()
        elif time.monotonic() > self._progress_s + STUCK_S:
            name = "stuck"

        name = {"pre_vote": "candidate", "await_condition": "waiting"}.get(name, name)
        leader = leader.partition("@")[2]
        known_term = int(term) or None  # the counter is 0 until the queue has read its term
        return Role(name, known_term, leader if name == "follower" and leader in PEERS else None)

    def holds_data(self) -> bool:
        return not evaluate(NAMES + OBSERVES)

    def check_replication(self) -> None:
        if evaluate("[rabbit_boot_state:get()]") != ["ready"]:
            raise Failed("RabbitMQ has not finished booting")

        local = evaluate(NAMES + STATE)
        leader = local[2].partition("@")[2] if local else ""
        state = evaluate(NAMES + STATE, host=leader) if leader else []
        if state[:1] != ["leader"]:
            raise Failed("its replica of the queue reaches no leader")

        committed = int(state[3])
        if not wait_until(lambda: applied_index() >= committed, timeout_s=2):
            raise Failed(f"it has applied Raft index {applied_index()} of {committed}")

    def read_settings(self) -> Mapping[str, object]:
        return {name: value for name, code in SETTINGS.items() for value in evaluate(code)}

    def configured_settings(self) -> Mapping[str, object]:
        return pick(self.conf, [*SETTINGS, "cluster_partition_handling", *self.overrides])

    def client(self) -> Client:
        return QueueClient(self)

    # ---- actions ----

    def _control(self, *command: str) -> str:
        return run_program(*command, env=self._environment(), cwd=NODE_DIR).strip()

    def _add_replicas(self) -> None:
        wait_until(lambda: evaluate("[rabbit:is_serving()]") == ["true"])
        report = self._control("rabbitmq-queues", "grow", f"rabbit@{NODE}", "all")
        if not wait_until(self.holds_data, timeout_s=10):
            raise Failed(f"{NODE} has no replica of the queue: {report}")

    @action
    def resign(self, target: str | None = None) -> str:
        """Transfers the queue's leadership, as `rabbitmq-queues rebalance` does."""
        if evaluate(NAMES + STATE)[:1] != ["leader"]:
            raise Refused(f"{NODE} is not the leader of the queue")

        serving = evaluate(SERVING, timeout_s=10)
        follower = choose_successor((peer for peer in PEERS if f"rabbit@{peer}" in serving), target)
        evaluate_ok(NAMES + TRANSFER % follower)
        return f"the leadership is being transferred to {follower}"

    @action
    def drain(self) -> str:
        """rabbitmq-upgrade drain"""
        evaluate_ok("[rabbit_maintenance:drain()]")
        return f"{NODE} is in maintenance mode"

    @action
    def undrain(self) -> str:
        """rabbitmq-upgrade revive"""
        evaluate_ok("[rabbit_maintenance:revive()]")
        return f"{NODE} has left maintenance mode"

    @action
    def join(self) -> str:
        """Starts this spare, which finds the cluster, and runs `rabbitmq-queues grow`."""
        require_spare()
        IS_JOINING.set()
        activate_spare()
        self._add_replicas()
        return f"{NODE} has joined the cluster"

    @action
    def remove(self, target: str) -> str:
        """rabbitmqctl forget_cluster_node; the target has to be down"""
        return self._control("rabbitmqctl", "forget_cluster_node", f"rabbit@{target}")

    @action
    def replace(self) -> str:
        """Stops this node, has the others forget it, and joins it again with an empty disk.

        RabbitMQ's guide to quorum queues requires this of a member that is permanently lost."""
        wait_until(server_pid)
        stop_server(limit_s=1)
        peer = next((peer for peer in PEERS if evaluate(SERVING, timeout_s=10, host=peer)), None)
        if not peer:
            raise Failed("no other node is serving")

        self._control(
            "rabbitmqctl", f"--node=rabbit@{peer}", "forget_cluster_node", f"rabbit@{NODE}"
        )
        shutil.rmtree(NODE_DIR / "data", ignore_errors=True)
        IS_JOINING.set()
        start_server()
        self._add_replicas()
        return f"{NODE} was removed from the cluster, and has joined it again"


class Publisher:
    """A publishing channel. Has no close(), which would block; garbage collection closes it."""

    def __init__(self, system: RabbitMQ, host: str) -> None:
        gc.collect()
        with time_limit(system.client_timeout_s):
            self.channel = system.channel(host)
            self.channel.confirm_delivery()


class QueueClient(Client):
    def __init__(self, system: RabbitMQ) -> None:
        self._system = system
        self._link = Reconnector(
            lambda host: Publisher(system, host), proxies() or MEMBERS_LOCAL_FIRST
        )
        self._persistent = pika.BasicProperties(delivery_mode=2)

    def write(self, number: int) -> None:
        """Publishes `number`; the acknowledging leader is unknown. Without `mandatory`, a message
        is confirmed even if it reaches no queue."""
        if not HAS_QUEUE:
            raise Refused("there is no queue yet")
        with self._link as publisher, time_limit(self._system.client_timeout_s):
            publisher.channel.basic_publish(
                "", QUEUE, str(number), self._persistent, mandatory=True
            )

    def read(self) -> Iterable[int]:
        """Drains the queue into a file shared by all readers. The file is complete once the queue
        is empty, including unacknowledged messages. A restore of all nodes rolls it back, too."""
        path = SHARED_DIR / "consumed"
        with time_limit(15), path.open("a", buffering=1) as consumed:
            channel = self._system.channel(NODE)
            for delivery, _, body in channel.consume(QUEUE, inactivity_timeout=0.03):
                if delivery:
                    consumed.write(f"{int(body)} {'again' if delivery.redelivered else 'first'}\n")
                    channel.basic_ack(delivery.delivery_tag)
                elif queue_is_empty():
                    channel.connection.close()
                    break
            else:
                raise Failed("the server has cancelled the consumer")

        # A redelivery is not a duplicate write.
        rows = [line.split() for line in path.read_text().split("\n")[:-1]]
        numbers = [int(number) for number, when in rows if when == "first"]
        return [*numbers, *{int(number) for number, _ in rows}.difference(numbers)]
