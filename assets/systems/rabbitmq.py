#!/usr/bin/env python3
# system: RabbitMQ quorum queue
# install: micromamba create -y -p ~/.local/share/ringleader/rabbitmq -c conda-forge rabbitmq-server pika
# nodes: 3
# failover: 4s 12s
# ports: 25672=erlang 5672=amqp 4369=epmd
# variables: AMQP_URL=amqp://guest:guest@{host}:5672 RABBITMQ_URL=amqp://guest:guest@{host}:5672
# variables: RABBITMQ_HOST={host} RABBITMQ_PORT=5672
"""RabbitMQ with one quorum queue.

The leader is the Raft leader of that queue. A partitioned leader never steps down, and rabbitmqctl
keeps calling it the leader. Here its role becomes `stuck` once it has failed to commit for 2 s.
The client is pika. It tries its own node first, and waits for the publisher confirm of each
message. An acknowledged message is lost if no consumer ever receives it.
An OPTION is a line of rabbitmq.conf:

    ringleader -- rabbitmq raft.adaptive_failure_detector.poll_interval=3000 net_ticktime=10
"""
import contextlib
import gc
import itertools
import os
import shutil
import signal
import socket
import subprocess
import sys
import time
from pathlib import Path

import pika

ENV = os.environ
HOSTS = [ENV.get("NODE"), *ENV.get("PEERS", "").split()]
SHORT = ["raft.adaptive_failure_detector.poll_interval=1000", "net_ticktime=8"]
TIMEOUTS = SHORT if ENV.get("TIMEOUTS") == "short" else []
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


def version():
    home = Path(shutil.which("rabbitmq-server")).resolve().parent.parent
    print("RabbitMQ", next(home.glob("plugins/rabbit-*")).name.split("-")[1])
    print(*TIMEOUTS, sep="\n")


def start():
    folder = ENV["NODE_DIR"]
    os.chdir(folder)
    lines = ["cluster_formation.peer_discovery_backend=classic_config", "loopback_users=none",
             "log.console.use_colors=off"]
    for i, host in enumerate(sorted(HOSTS), 1):
        lines.append(f"cluster_formation.classic_config.nodes.{i}=rabbit@{host}")
    lines += TIMEOUTS
    Path("rabbitmq.conf").write_text("\n".join(lines + sys.argv[2:]) + "\n")  # the last line counts
    Path(".erlang.cookie").touch(0o600)
    Path(".erlang.cookie").write_text("ring")
    ENV.update(HOME=folder, RABBITMQ_NODENAME=f"rabbit@{ENV['NODE']}", RABBITMQ_LOGS="-",
               RABBITMQ_CONFIG_FILE=f"{folder}/rabbitmq.conf", RABBITMQ_LOG_BASE=folder,
               RABBITMQ_MNESIA_BASE=f"{folder}/data", ERL_CRASH_DUMP_SECONDS="0",
               RABBITMQ_ENABLED_PLUGINS_FILE=f"{folder}/plugins",
               RABBITMQ_SCHEDULER_BIND_TYPE="u",  # the nodes share the cores
               ERL_FLAGS="+S 1 +sbwt none +sbwtdcpu none +sbwtdio none")
    signal.signal(signal.SIGTERM, lambda *_: None)  # the server gets it, too
    server = subprocess.Popen(["rabbitmq-server", "-eval", EVALUATOR], stdout=subprocess.PIPE)
    wrong_option = None  # repeated at the end, or a stack trace would hide it
    for line in server.stdout:
        sys.stdout.buffer.write(line)
        if b"[error]" in line and b">   - " in line:
            wrong_option = wrong_option or line.decode().split(">   - ")[1].strip()
    sys.exit(server.wait() and (wrong_option or 1))


def ask(code):
    """The list that this Erlang code gives on this node; empty if it fails."""
    with socket.socket(type=socket.SOCK_DGRAM) as member, contextlib.suppress(OSError):
        member.settimeout(2)
        member.connect(("127.0.0.1", 5600))
        member.send(f"Queue = '%2F_writes', {code}.".encode())
        return member.recv(4096).decode().split()
    return []


class Late(BaseException):
    """Interrupts pika, which would wait for an answer for ever."""


@contextlib.contextmanager
def attempt(timeout_s):
    def interrupt(*_):
        raise Late

    signal.signal(signal.SIGALRM, interrupt)
    signal.alarm(timeout_s)
    with contextlib.suppress(Late, OSError, pika.exceptions.AMQPError):
        yield
    signal.alarm(0)


def connect(host):
    return pika.BlockingConnection(pika.ConnectionParameters(host)).channel()


def state():
    ready, leaderless_s = Path(ENV["NODE_DIR"], "ready"), time.monotonic()
    while not ready.exists():
        print("starting")
        time.sleep(0.2)
        if any("@" in word for word in ask(STATE)):
            # The failure detector misses a node that fails before it has been polled once.
            poll_ms = ask("[application:get_env(aten, poll_interval, 0)]")
            if poll_ms and time.monotonic() > leaderless_s + int(poll_ms[0]) / 1000:
                ready.touch()
            continue
        leaderless_s = time.monotonic()
        if ENV["NUMBER"] == "1" and len(ask("rabbit_nodes:list_serving()")) == len(HOSTS):
            with attempt(10):
                connect(HOSTS[0]).queue_declare("writes", durable=True, arguments={
                    "x-queue-type": "quorum", "x-quorum-initial-group-size": len(HOSTS),
                    "x-delivery-limit": -1})
    before, progress_s = None, 0
    while True:
        role, term, leader, committed, last = ask(STATE) or ("unknown", "-", "", 0, 0)
        if role != "leader" or committed != before or committed == last:
            before, progress_s = committed, time.monotonic()
        elif time.monotonic() > progress_s + 2:
            role = "stuck"
        role = {"pre_vote": "candidate", "await_condition": "follower"}.get(role, role)
        leader = leader.partition("@")[2]
        print(f"{role} {term} {leader if role == 'follower' and leader in HOSTS[1:] else '-'}")
        time.sleep(0.2)


def write():
    channel, hosts = None, itertools.cycle(HOSTS)
    persistent = pika.BasicProperties(delivery_mode=2)
    for number in sys.stdin:
        answer = "no"
        if not Path(ENV["NODE_DIR"], "ready").exists():
            print(answer)
            continue
        with attempt(2):
            if not channel:
                channel = connect(next(hosts))
                channel.confirm_delivery()
            answer = "unknown"
            # Unless it is mandatory, a message that finds no queue is confirmed, too.
            channel.basic_publish("", "writes", number, persistent, mandatory=True)
            answer = "yes"  # the node forwards it, and does not say to which leader
        print(answer)
        if answer != "yes":
            channel = None
            gc.collect()  # closes its socket; close() would wait for the node


def read():
    """All readers move messages to one file. It is whole once the queue holds none, not even one
    that another reader has yet to acknowledge."""
    consumed = Path(ENV["SHARED_DIR"], "consumed")
    with attempt(15), consumed.open("ab", buffering=0) as file:
        channel = connect(HOSTS[0])
        for delivery, _, body in channel.consume("writes", inactivity_timeout=0.03):
            if delivery:
                file.write(body)
                channel.basic_ack(delivery.delivery_tag)
            elif ask(MESSAGES) == ["0"]:
                channel.connection.close()
                print(consumed.read_text(), end="")
                return
    sys.exit(1)


{"version": version, "start": start, "state": state, "write": write, "read": read}[sys.argv[1]]()
