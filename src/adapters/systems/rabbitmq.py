#!/usr/bin/env python3
# system: RabbitMQ quorum queue
# install: micromamba create -y -p ~/.local/share/ringleader/rabbitmq -c conda-forge rabbitmq-server pika
# check-options: yes
# nodes: 3
# minimum-nodes: 2
# failover: 4s 12s
# ports: 25672=erlang 5672=amqp 4369=epmd
# actions: resign drain undrain stop-app start-app reset force-boot follow join leave remove grow shrink load watch erase consume-on consume-off starve-on starve-off
# optional-target: resign consume-on
# required-target: follow remove
# kinds: proxy
# server: -s rabbit boot
# outside-client: yes
# variables: AMQP_URL=amqp://guest:guest@{host}:5672 RABBITMQ_URL=amqp://guest:guest@{host}:5672
# variables: RABBITMQ_HOST={host} RABBITMQ_PORT=5672
# tools: rabbitmqctl rabbitmq-queues rabbitmq-diagnostics amqp http signal file
# remedy downtime: for a quicker failover, see `raft.adaptive_failure_detector.poll_interval` and `net_ticktime`
"""RabbitMQ with one queue, by default a quorum queue.

The leader is the Raft leader of that queue. A partitioned leader never steps down, and rabbitmqctl
keeps calling it the leader. Here its role becomes `stuck` once it has failed to commit for 2 s.
The client is pika. It tries its own node first, and waits for the publisher confirm of each
message. An acknowledged message is lost if no consumer ever receives it.
A proxy runs HAProxy, whose check only connects.

Roles: leader, stuck, follower, candidate and the other states of Ra; observer (it serves clients,
but has no replica of the queue), stopped (only Erlang runs), exited, and spare.

Options:
    NAME=VALUE          a line of rabbitmq.conf
    queue.NAME=VALUE    an argument of the queue, as in queue.x-quorum-initial-group-size=3
    policy.NAME=VALUE   a key of a policy for all queues, as in policy.max-length=1000
    client-hosts=A,B    the only nodes to which the clients publish
    metadata=mnesia     keeps Khepri off, so that cluster_partition_handling and force_boot count
    D:join=manual       D begins as a spare, which runs no RabbitMQ
    load-mb=N           how much `load` writes

    ringleader -- rabbitmq raft.adaptive_failure_detector.poll_interval=3000 net_ticktime=10

With queue.x-queue-type=classic or stream, the leader is the node that runs the queue's process, and
all others that serve clients are followers. A mirror that lacks messages is `syncing`. These types
have no `resign`, `grow` or `shrink`. A mirrored queue needs RabbitMQ 3:

    micromamba create -y -p ~/rabbitmq3 -c conda-forge rabbitmq-server=3.13
    ringleader -- rabbitmq programs=~/rabbitmq3/bin queue.x-queue-type=classic policy.ha-mode=all

Actions, where T is the target:
    resign [T]                   transfers the queue's leadership, as `rabbitmq-queues rebalance`
    drain, undrain               `rabbitmq-upgrade drain` and `revive`
    stop-app, start-app, reset   these commands of rabbitmqctl
    force-boot                   kills a server that waits for its peers, runs force_boot, starts it
    follow T, remove T           `rabbitmqctl join_cluster` and `forget_cluster_node`
    grow, shrink                 adds or deletes this node's replica of the queue
    join                         starts a spare, which finds the cluster, and grows the queue
    leave                        stops this node, which another one forgets; it is a spare then
    load                         publishes to a second queue, which nobody consumes
    consume-on [T]               until consume-off, a consumer with acknowledgements runs at this
                                 node or at T. If it is cancelled or cut off, it tries the next.

The tool `amqp` calls methods of pika's channel, for exchanges, bindings and queues of your own. A
loop keeps its connection, and so its exclusive queues, until a call fails. Publishes are confirmed.

    'loop.reply=amqp queue_declare queue=q exclusive=true; queue_bind queue=q exchange=amq.fanout'
    'action.send=amqp basic_publish exchange=amq.fanout routing_key= body=hello mandatory=true'

`watch` logs how this node sees each member, by the status of the cluster: running, partitioned
(only with Mnesia) or down. One that is not listed is absent. `erase` deletes the data under the
running server.
"""
import contextlib
import gc
import os
import shutil
import signal
import socket
import sys
import time
from pathlib import Path

import pika

import ringleader_system as rl
from ringleader_system import NODE, PEERS

SHORT = ["raft.adaptive_failure_detector.poll_interval=1000", "net_ticktime=8"]
TIMEOUTS = SHORT if rl.SHORT else []
# Does what `rabbitmqctl eval` does, without starting an Erlang for each question.
EVALUATOR = """spawn(fun() ->
    {ok, Socket} = gen_udp:open(5600, [{ip, loopback}]),
    Answer = fun(Host, Port, Text) ->
        {ok, Code} = erl_parse:parse_exprs(element(2, erl_scan:string(Text))),
        Words = try element(2, erl_eval:exprs(Code, [])) catch _:_ -> [] end,
        gen_udp:send(Socket, Host, Port, [io_lib:format("~w ", [Word]) || Word <- Words]) end,
    (fun Loop() -> receive {udp, _, H, P, T} -> spawn(fun() -> Answer(H, P, T) end) end, Loop()
     end)() end)"""
STATE = """Role = ets:lookup_element(ra_state, Queue, 2),
    #{term := Term, commit_index := Committed, last_index := Last} =
        ra_counters:counters({Queue, node()}, [term, commit_index, last_index]),
    Leader = case ra_leaderboard:lookup_leader(Queue) of {_, Node} -> Node; _ -> none end,
    [Role, Term, Leader, Committed, Last]"""
MESSAGES = """{ok, Count, _} =
    ra:consistent_query({Queue, node()}, fun rabbit_fifo:query_messages_total/1, 1000), [Count]"""
TRANSFER = "[ra:transfer_leadership({Queue, node()}, {Queue, 'rabbit@%s'})]"
STANDING = """[case rabbit_boot_state:get() of stopped -> stopped; ready ->
    {ok, Record} = rabbit_amqqueue:lookup(rabbit_misc:r(<<"/">>, queue, <<"writes">>)),
    false = lists:member(node(), rabbit_amqqueue:get_quorum_nodes(Record)), observer end]"""
# For a classic queue or a stream, which have no state in Ra.
RECORD = '{ok, Record} = rabbit_amqqueue:lookup(rabbit_misc:r(<<"/">>, queue, <<"writes">>)), '
HOLDER = "ready = rabbit_boot_state:get(), " + RECORD + """Pid = amqqueue:get_pid(Record),
    Behind = try amqqueue:get_slave_pids(Record) -- amqqueue:get_sync_slave_pids(Record)
             catch _:_ -> [] end,
    [node(Pid), node(Pid) == node() andalso is_process_alive(Pid),
     lists:member(node(), [node(Mirror) || Mirror <- Behind])]"""
CLASSIC_MESSAGES = RECORD + "[Count || {_, Count} <- rabbit_amqqueue:info(Record, [messages])]"
QUEUE_TYPE = rl.take_option("queue.x-queue-type", "quorum", "classic", "stream")
ARGUMENTS, POLICY = rl.take_prefixed("queue."), rl.take_prefixed("policy.")
PROXY = rl.Proxy(5672, check=[])
USES_MNESIA = rl.take_option("metadata", "default", "mnesia") == "mnesia"
PART, LOAD_MB = rl.take_join_option(), rl.take_load_option()
PID_FILE = "/run/rabbitmq.pid"
HAS_QUEUE = rl.Mark("has-queue")
rl.add_failures(pika.exceptions.AMQPError)


def version_number():
    home = Path(shutil.which("rabbitmq-server")).resolve().parent.parent
    return next(home.glob("plugins/rabbit-*")).name.split("-")[1]


def version():
    rl.print_version(f"RabbitMQ {version_number()}", TIMEOUTS)


def set_environment():
    folder = rl.NODE_DIR
    os.environ.update(
        HOME=folder, RABBITMQ_NODENAME=f"rabbit@{NODE}", RABBITMQ_LOGS="-",
        RABBITMQ_PID_FILE=PID_FILE,
        RABBITMQ_CONFIG_FILE=f"{folder}/rabbitmq.conf", RABBITMQ_LOG_BASE=folder,
        RABBITMQ_MNESIA_BASE=f"{folder}/data", ERL_CRASH_DUMP_SECONDS="0",
        RABBITMQ_ENABLED_PLUGINS_FILE=f"{folder}/plugins",
        RABBITMQ_SCHEDULER_BIND_TYPE="u",  # the nodes share the cores
        ERL_FLAGS="+S 1 +sbwt none +sbwtdcpu none +sbwtdio none")
    if USES_MNESIA:
        os.environ["RABBITMQ_FEATURE_FLAGS"] = "-khepri_db"


def start():
    os.chdir(rl.NODE_DIR)
    rl.begin_as(PART)
    lines = ["cluster_formation.peer_discovery_backend=classic_config", "loopback_users=none",
             "log.console.use_colors=off"]
    for i, host in enumerate(sorted({NODE, *rl.began_as("member")}), 1):
        lines.append(f"cluster_formation.classic_config.nodes.{i}=rabbit@{host}")
    rl.write_lines("rabbitmq.conf", lines + TIMEOUTS + rl.OPTIONS)  # the last line counts
    Path(".erlang.cookie").touch(0o600)
    Path(".erlang.cookie").write_text("ring")
    set_environment()
    can_mirror = QUEUE_TYPE == "classic" and version_number().startswith("3.")
    if "ha-mode" in POLICY and not can_mirror and not rl.WAS_READY:
        sys.exit("invalid option policy.ha-mode: it needs queue.x-queue-type=classic, "
                 "and programs=FOLDER with RabbitMQ 3")
    wrong_options = []  # the first is repeated at the end, or a stack trace would hide it

    def on_line(line):
        if "[error]" in line and ">   - " in line:
            wrong_options.append(line.split(">   - ")[1].strip())

    status = rl.run_server(["rabbitmq-server", "-eval", EVALUATOR], on_line=on_line)
    sys.exit(status and (wrong_options or [1])[0])


def ask(code, timeout_s=2):
    """The list that this Erlang code gives on this node; empty if it fails."""
    with socket.socket(type=socket.SOCK_DGRAM) as member, contextlib.suppress(OSError):
        member.settimeout(timeout_s)
        member.connect(("127.0.0.1", 5600))
        member.send(f"Queue = '%2F_writes', {code}.".encode())
        return member.recv(4096).decode().split()
    return []


class Late(BaseException):
    """Interrupts pika, which would wait for an answer for ever."""


@contextlib.contextmanager
def within(timeout_s):
    def interrupt(*_):
        raise Late

    signal.signal(signal.SIGALRM, interrupt)
    signal.alarm(timeout_s)
    try:
        yield
    except Late:
        raise TimeoutError from None
    finally:
        signal.alarm(0)


def connect(host):
    return pika.BlockingConnection(pika.ConnectionParameters(host)).channel()


def declare(channel, queue):
    size = len(rl.began_as("member"))
    unlimited = {} if version_number().startswith("3.") else {"x-delivery-limit": -1}
    defaults = {"quorum": {"x-quorum-initial-group-size": size, **unlimited},
                "stream": {"x-initial-cluster-size": size}, "classic": {}}[QUEUE_TYPE]
    channel.queue_declare(queue, durable=True,
                          arguments={**defaults, **ARGUMENTS, "x-queue-type": QUEUE_TYPE})


def create_queue():
    """The first member does that, once all serve. Returns whether it has."""
    members = rl.began_as("member")
    if NODE != members[0] or len(ask("rabbit_nodes:list_serving()")) != len(members):
        return False
    try:
        if POLICY:
            control("set_policy", "all", ".*", rl.as_text(POLICY))
        with within(10):
            declare(connect(NODE), "writes")
    except rl.failures() as error:
        rl.log_client(f"the queue is not created: {error}")
        return False
    return True


def view():
    members = ask("rabbit_nodes:list_members()")
    running = ask("[answered | rabbit_nodes:list_running()]", timeout_s=15)
    partitioned = ask("rabbit_node_monitor:partitions()")
    if not members or not running:
        raise rl.Failed("RabbitMQ lists no members")
    return {name.partition("@")[2]:
            "partitioned" if name in partitioned else "running" if name in running else "down"
            for name in members}


def role_by_process():
    if not (answer := ask(HOLDER)):
        return "stopped" if ask(STANDING) == ["stopped"] else None
    holder, runs_here, is_behind = answer
    if runs_here == "true":
        return "leader"
    leader = holder.partition("@")[2]
    return f"{'syncing' if is_behind == 'true' else 'follower'} - {leader * (leader in PEERS)}"


def knows_queue():
    if not HAS_QUEUE and create_queue():
        HAS_QUEUE.set()
    return HAS_QUEUE and ask(HOLDER)


def state():
    if QUEUE_TYPE != "quorum":
        rl.report_roles(role_by_process, knows_queue)

    leaderless_s = progress_s = time.monotonic()
    before = None

    def can_fail_over():
        nonlocal leaderless_s
        if any("@" in word for word in ask(STATE)):
            HAS_QUEUE.set()
            # The failure detector misses a node that fails before it has been polled once.
            poll_ms = ask("[application:get_env(aten, poll_interval, 0)]")
            return poll_ms and time.monotonic() > leaderless_s + int(poll_ms[0]) / 1000
        leaderless_s = time.monotonic()
        create_queue()
        return HAS_QUEUE and ask(STANDING) == ["observer"]

    def role():
        nonlocal before, progress_s
        word, term, leader, committed, last = ask(STATE) or (None, "-", "", 0, 0)
        if word != "leader" or committed != before or committed == last:
            before, progress_s = committed, time.monotonic()
        elif time.monotonic() > progress_s + 2:
            word = "stuck"
        word = {"pre_vote": "candidate", "await_condition": "follower"}.get(word, word)
        leader = leader.partition("@")[2]
        if not word:
            return "".join(ask(STANDING))
        return f"{word} {term} {leader if word == 'follower' and leader in PEERS else '-'}"

    rl.report_roles(role, can_fail_over)


class Publisher:
    """It has no close(), which would wait for the node. The garbage collector closes its socket."""

    def __init__(self, host):
        gc.collect()
        with within(2):
            self.channel = connect(host)
            self.channel.confirm_delivery()


def write():
    link = rl.ClientLink(Publisher, rl.proxies() or rl.NEAREST)
    persistent = pika.BasicProperties(delivery_mode=2)

    def put(number):
        """The node forwards it, and does not say to which leader."""
        if not HAS_QUEUE:
            raise rl.Refused("there is no queue yet")
        with link as publisher, within(2):
            # Unless it is mandatory, a message that finds no queue is confirmed, too.
            publisher.channel.basic_publish("", "writes", f"{number}\n", persistent, mandatory=True)

    rl.answer_writes(put)


def read():
    """All readers move messages to one file. It is whole once the queue holds none, not even one
    that another reader has yet to acknowledge."""
    if QUEUE_TYPE == "stream":
        return read_stream()

    with within(15):
        channel = connect(NODE)
        for delivery, _, body in channel.consume("writes", inactivity_timeout=0.03):
            if delivery:
                rl.note_consumed(int(body))
                channel.basic_ack(delivery.delivery_tag)
            elif ask(MESSAGES if QUEUE_TYPE == "quorum" else CLASSIC_MESSAGES) == ["0"]:
                channel.connection.close()
                return rl.print_numbers(rl.consumed())
    sys.exit(1)


class Consumer:
    """In a stream, it resumes after the last message that it has seen."""

    def __init__(self, offset="next"):
        self.offset = offset

    def messages(self, channel):
        channel.basic_qos(prefetch_count=100)
        arguments = {"x-stream-offset": self.offset} if QUEUE_TYPE == "stream" else {}
        for delivery, properties, body in channel.consume("writes", arguments=arguments):
            if arguments:
                self.offset = properties.headers["x-stream-offset"] + 1
            yield body.decode().strip()
            channel.basic_ack(delivery.delivery_tag)
        channel.connection.close()

    def receive(self, host):
        gc.collect()  # closes the last connection
        with within(5):
            channel = connect(host)
        return filter(str.isdecimal, self.messages(channel))


def read_stream():
    """All acknowledged messages precede one that is published now."""
    end, publisher, texts = f"end-{os.urandom(8).hex()}", Publisher(NODE), []
    with within(15):
        publisher.channel.basic_publish("", "writes", end, mandatory=True)
        for text in Consumer("first").messages(publisher.channel):
            if text == end:
                return rl.print_numbers(filter(str.isdecimal, texts))
            texts.append(text)
    sys.exit(1)


def resign():
    if QUEUE_TYPE != "quorum":
        sys.exit(f"a queue of the type {QUEUE_TYPE} has no switchover")
    if ask(STATE)[:1] != ["leader"]:
        sys.exit(f"{NODE} is not the leader of the queue")
    running = ask("rabbit_nodes:list_serving()", timeout_s=10)
    heir = min(rl.successors(peer for peer in PEERS if f"rabbit@{peer}" in running), default=None)
    if not heir:
        sys.exit("no other node serves")
    order(TRANSFER % heir)
    return f"the leadership is being transferred to {heir}"


def order(code):
    answer = ask(code, timeout_s=30)
    if answer != ["ok"]:
        sys.exit(f"RabbitMQ answers: {' '.join(answer) or 'nothing'}")


def drain():
    order("[rabbit_maintenance:drain()]")
    return f"{NODE} is in maintenance mode"


def undrain():
    order("[rabbit_maintenance:revive()]")
    return f"{NODE} has left maintenance mode"


def control(*words, program="rabbitmqctl"):
    set_environment()
    return rl.output(program, *words).strip()


def stop_app():
    return control("stop_app")


def start_app():
    return control("start_app")


def reset():
    return control("reset")


def end_erlang(number):
    """The script rabbitmq-server is only its parent."""
    if not rl.has_exited():
        os.kill(int(rl.read_text(PID_FILE)), number)
        rl.wait_until(rl.has_exited)


def force_boot():
    rl.wait_until(lambda: rl.has_exited() or rl.read_text(PID_FILE))
    end_erlang(signal.SIGKILL)
    try:
        control("force_boot")
    finally:
        rl.start_again()
    return f"{NODE} starts after force_boot"


def follow():
    return control("join_cluster", f"rabbit@{rl.TARGET}")


def remove():
    return control("forget_cluster_node", f"rabbit@{rl.TARGET}")


def grow():
    return control("add_member", "writes", f"rabbit@{NODE}", program="rabbitmq-queues")


def shrink():
    return control("delete_member", "writes", f"rabbit@{NODE}", program="rabbitmq-queues")


def join():
    rl.end_spare()
    rl.wait_until(lambda: ask("[rabbit:is_serving()]") == ["true"])
    return grow() if QUEUE_TYPE == "quorum" else f"{NODE} serves"


def leave():
    others = set(ask("rabbit_nodes:list_serving()", timeout_s=10)) - {f"rabbit@{NODE}"}
    if not others:
        sys.exit("no other node serves")
    end_erlang(signal.SIGTERM)
    control("--node", min(others), "forget_cluster_node", f"rabbit@{NODE}")
    rl.become_spare()
    shutil.rmtree(f"{rl.NODE_DIR}/data")
    return f"{NODE} has left the cluster"


def load():
    channel = connect(NODE)
    declare(channel, "load")
    channel.confirm_delivery()
    return rl.load(LOAD_MB, lambda _, text: channel.basic_publish("", "load", text))


def amqp_tool():
    """Takes calls `METHOD NAME=VALUE...` with semicolons between them."""
    link = rl.Link(Publisher, [NODE])

    def call(channel, method, *words):
        fields = dict(word.partition("=")[::2] for word in words)
        for name, text in fields.items():
            if name != "body" and (value := rl.attempt(rl.parse_json, text)) is not None:
                fields[name] = value
        try:
            if "properties" in fields:
                fields["properties"] = pika.BasicProperties(**fields["properties"])
            answer = getattr(channel, method)(**fields)
        except (AttributeError, TypeError, ValueError) as error:
            raise rl.Refused(str(error)) from error
        return str(getattr(answer, "method", answer) or "")

    def run(text):
        with link as publisher:
            return "\n".join(call(publisher.channel, *rl.split_words(one))
                             for one in text.split(";") if one.strip())

    return run


def control_tool(program):
    def run(text):
        set_environment()
        return rl.program_tool(program)(text)

    return run


rl.main(version, start, state, write, read, resign, drain, undrain, stop_app, start_app, reset,
        force_boot, follow, join, leave, remove, grow, shrink, load,
        rl.watch_action(view), rl.erase_action("data"),
        *rl.consumer_actions(Consumer().receive, competes=QUEUE_TYPE != "stream"),
        rl.server_verb(), proxy=PROXY,
        tools={"amqp": amqp_tool(),
               **{name: control_tool(name)
                  for name in ("rabbitmqctl", "rabbitmq-queues", "rabbitmq-diagnostics")}})
