#!/usr/bin/env python3
# system: NATS JetStream
# install: sudo apt install nats-server python3
# check-options: yes
# nodes: 3
# minimum-nodes: 2
# failover: 10s 10s
# timeouts: default
# ports: 4222=nats 6222=nats
# actions: resign stream-step-down meta-step-down consumer-step-down lame-duck scale-up scale-down evict join leave remove load watch erase consume-on consume-off starve-on starve-off
# optional-target: resign stream-step-down meta-step-down consumer-step-down consume-on
# required-target: evict remove
# server: nats-server --config
# outside-client: yes
# lookup: yes
# variables: NATS_URL=nats://{host}:4222 NATS_SERVERS={hosts:4222}
# tools: request system-request http signal file
# remedy lost-writes: see the stream's `num_replicas` and `storage`, and wait for its acknowledgements
"""NATS JetStream with one stream, `writes`, on up to five servers. Its election timeout is fixed.

The leader is that of the stream, as /jsz names it; the meta group often has a different one. A
partitioned leader claims to lead for many seconds more, but acknowledges no write. /jsz reports no
term. After a restart, each server names itself until the stream has its replicas again.
Each client publishes through the server on its own node, and the one outside through one server
until a request fails. Each write has a subject of its own, by which it is looked up.

Roles: leader, follower, observer (it has no replica of the stream), exited, and spare.

Options:
    --FLAG, NAME=VALUE    a flag of nats-server, or a setting of its configuration file
    stream.NAME=VALUE     a setting of the stream, as in stream.num_replicas=2 stream.storage=memory
    publish=core          clients publish as `nats pub` does: a write counts as acknowledged once
                          their server has it, whether or not the stream gets it
    leader=meta           roles are those of the meta group, so that `kill leader` hits its leader
    consumer.NAME=VALUE   a setting of the durable consumer `reader`, as in consumer.num_replicas=1.
                          It is a pull consumer, unless it has consumer.deliver_subject=NAME.
    client-hosts=A,B      the only servers to which the clients write
    D:join=manual         D begins as a spare, which runs no server
    load-mb=N             how much `load` writes

    ringleader -- nats --debug ping_interval=2s jetstream.max_file_store=1G

Actions, where T is the target:
    resign [T]               makes this leader step down; with T, again and again until T leads
    stream-step-down [T]     the same for the stream, on any node; also meta-step-down [T] for the
                             meta group, and consumer-step-down [T] for `reader`
    lame-duck                this server sends its clients away, and exits
    scale-up, scale-down     gives the stream one replica more, or one less
    evict T                  `nats stream cluster peer-remove`: another server takes T's replica
    remove T, leave          `nats server cluster peer-remove` for T, or for this node, which is a
                             spare then
    join                     starts a spare, which has no replica at first
    load                     publishes other messages to the stream
    consume-on [T]           until consume-off, a client of `reader` runs at this server or at T
    watch                    logs how this server sees each replica of the stream: leader, current,
                             outdated, offline or absent. Only the leader knows who is current.
    erase                    deletes the data of JetStream under the running server

A key-value bucket is a stream with stream.max_msgs_per_subject=1 and stream.allow_direct=true. With
the latter, lookups are direct gets, which any replica answers, so they can be stale reads. With
stream.retention=workqueue or interest, a write that was consumed does not count as lost. With
the latter, the consumer is created before the first write.
"""
import binascii
import itertools
import json
import os
import sys
import time

import ringleader_system as rl
from ringleader_system import NODE

STEP_DOWNS_MAX = 20
STREAM_SETTINGS = rl.take_prefixed("stream.")
CONSUMER_SETTINGS = rl.take_prefixed("consumer.")
SHOWS_META = rl.take_option("leader", "stream", "meta") == "meta"
AWAITS_STREAM = rl.take_option("publish", "jetstream", "core") == "jetstream"
PART, LOAD_MB = rl.take_join_option(), rl.take_load_option()
OPERATOR = {"user": "operator", "pass": "operator"}  # of the system account
HAS_STREAM = rl.Mark("has-stream")
HAS_READER = rl.Mark("has-reader")
# Such a stream acknowledges and drops a message for which there is no consumer.
NEEDS_READER = STREAM_SETTINGS.get("retention") == "interest"
INFO = "$JS.API.STREAM.INFO.writes"
GET = "$JS.API.STREAM.MSG.GET.writes"
NO_SUCH_MESSAGE = 10037
rl.add_failures(ValueError, KeyError)  # an answer is cut off, or is an error


class Session:
    def __init__(self, host, timeout_s=1, waits=False, **login):
        self.stream = rl.open_stream(host, 4222, timeout_s, waits)
        self.close = self.stream.close
        inbox = f"_INBOX.{os.urandom(8).hex()}"
        greeting = json.dumps({"verbose": False, **login})
        self.stream.write(f"CONNECT {greeting}\r\nSUB {inbox}.* 1\r\n".encode())
        self.inboxes = (f"{inbox}.{count}" for count in itertools.count())

    def receive(self):
        self.stream.flush()
        words = self.stream.readline().decode().split()
        if not words or words[0] == "-ERR":
            raise rl.Failed(" ".join(words) or "the server has closed the connection")
        if words[0] == "PING":
            self.stream.write(b"PONG\r\n")
        return words

    def publish(self, subject, text):
        self.stream.write(f"PUB {subject} {len(text)}\r\n{text}\r\nPING\r\n".encode())
        while self.receive() != ["PONG"]:
            pass

    def send(self, line, text=None):
        """With a text, the line is a PUB that lacks only its length."""
        rest = "" if text is None else f" {len(text)}\r\n{text}"
        self.stream.write(f"{line}{rest}\r\n".encode())
        self.stream.flush()

    def next_message(self):
        """Returns the words of its first line, and its headers and body as one text."""
        while (words := self.receive())[0] not in ("MSG", "HMSG"):
            pass
        return words, self.stream.read(int(words[-1]) + 2).decode().strip()

    def ask(self, subject, *bodies):
        """Sends a request for each body.  Returns the answers."""
        answers = {}
        for body, inbox in zip(map(json.dumps, bodies), self.inboxes):
            self.stream.write(f"PUB {subject} {inbox} {len(body)}\r\n{body}\r\n".encode())
            answers[inbox] = None
        while None in answers.values():
            kind, *words = self.receive()
            if kind == "MSG":
                if answers[words[0]]:
                    raise rl.Failed("two servers answer as the leader")
                answers[words[0]] = json.loads(self.stream.read(int(words[-1]) + 2))
        return list(answers.values())


server = rl.ClientLink(Session, rl.HOME)


def ask(subject, body):
    with server as session:
        return session.ask(subject, body)[0]


def checked(answer):
    if "error" in answer:
        raise rl.Failed(answer["error"].get("description"))
    return answer


def is_missing(answer):
    return answer.get("error", {}).get("err_code") == NO_SUCH_MESSAGE


def version():
    rl.print_version("NATS " + rl.output("nats-server", "-v").split()[-1].lstrip("v"))


def start():
    import subprocess
    os.chdir(rl.NODE_DIR)
    rl.begin_as(PART)
    routes = [f"nats://{peer}:6222" for peer in rl.began_as("member") if peer != NODE]
    blocks = {"": [f'server_name="{NODE}"', "http_port=8222"], "jetstream": ['store_dir="."'],
              "cluster": ["name=ringleader", "port=6222", f"routes={json.dumps(routes)}"],
              "accounts": [f"$SYS {{ users=[{json.dumps(OPERATOR)}] }}"]}
    command = ["nats-server", "--config", "nats.conf"]
    for word in rl.OPTIONS:
        name, _, value = word.partition("=")
        if value and not name.startswith("-"):
            block, _, name = name.rpartition(".")
            blocks.setdefault(block, []).append(f"{name}={value}")
        else:
            command.append(word)
    lines = blocks.pop("") + [f"{name} {{ {', '.join(block)} }}" for name, block in blocks.items()]
    rl.write_lines("nats.conf", lines)
    trial = subprocess.run([*command, "-t"], capture_output=True, text=True, timeout=60)
    if "is valid" not in trial.stderr:  # the reason comes first, and a page of help after it
        sys.exit(trial.stderr.partition("\n")[0])
    sys.exit(rl.run_server(command))


def jetstream_report():
    return rl.ask_http(NODE, 8222, "/jsz?accounts=1&streams=1&config=1", timeout_s=2)


def stream_settings():
    return {"num_replicas": min(len(rl.began_as("member")), 5), **STREAM_SETTINGS,
            "name": "writes", "subjects": ["writes.*", "load"]}


def own_streams():
    return {stream["name"]: stream for account in jetstream_report().get("account_details", [])
            for stream in account.get("stream_detail", [])}


def view():
    group = own_streams().get("writes", {}).get("cluster", {})
    words = {NODE: "current"} if group else {}
    for one in group.get("replicas", []):
        words[one["name"]] = next(filter(one.get, ("offline", "current")), "outdated")
    return {**words, group.get("leader"): "leader"}


def meta_role():
    leader = jetstream_report()["meta_cluster"].get("leader", "")
    return "leader" if leader == NODE else f"follower - {leader}"


def role():
    streams = own_streams()
    if "writes" not in streams:
        group = checked(ask(INFO, {}))["cluster"]
        holders = [group["leader"], *(one["name"] for one in group.get("replicas", []))]
        return "follower - " if NODE in holders else f"observer - {group['leader']}"

    group = streams["writes"].get("cluster", {})
    is_whole = "replicas" in group or streams["writes"]["config"]["num_replicas"] == 1
    leader = group.get("leader", "") if is_whole else ""
    return "leader" if leader == NODE else f"follower - {leader}"


def state():
    told = set()

    def can_fail_over():
        if not HAS_STREAM and jetstream_report()["meta_cluster"]["leader"] == NODE:
            error = ask("$JS.API.STREAM.CREATE.writes", stream_settings()).get("error")
            if not error:
                HAS_STREAM.set()
            elif error["description"] not in told:
                told.add(error["description"])
                rl.log_client(f"the stream is not created: {error['description']}")
        if HAS_STREAM and NEEDS_READER:
            create_reader(NODE)
        return HAS_STREAM and role() != "follower - "

    rl.report_roles(meta_role if SHOWS_META else role, can_fail_over)


def write():
    def put(number):
        checked(ask(f"writes.{number}", number))

    def publish(number):
        if not HAS_STREAM:
            raise rl.Refused("there is no stream yet")
        with server as session:
            session.publish(f"writes.{number}", str(number))

    def put_when_kept(number):
        if NEEDS_READER and not HAS_READER:
            raise rl.Refused("there is no consumer yet")
        (put if AWAITS_STREAM else publish)(number)

    rl.answer_writes(put_when_kept)


def removed_by_consumer():
    return rl.consumed() if STREAM_SETTINGS.get("retention", "limits") != "limits" else []


def lookup():
    direct = rl.Link(lambda host: Session(host, headers=True), rl.HOME)

    def find(number):
        answer = ask(GET, {"last_by_subj": f"writes.{number}"})
        return not is_missing(answer) and "message" in checked(answer), None

    def find_directly(number):
        with direct as session:
            subject = f"$JS.API.DIRECT.GET.writes.writes.{number}"
            session.send(f"PUB {subject} {next(session.inboxes)}", "")
            status = session.next_message()[1].partition("\r")[0].split()[1:]
        if status and status[0] != "404":
            raise rl.Failed(" ".join(status))
        return not status, None

    def find_or_recall(number):
        is_there, _ = find_directly(number) if STREAM_SETTINGS.get("allow_direct") else find(number)
        return is_there or number in removed_by_consumer(), None

    rl.answer_lookups(find_or_recall)


def read():
    """Asks the leader for every message.  A consumer might be served by a replica that lags."""
    session = Session(NODE, timeout_s=3)
    end = checked(*session.ask("writes.end", "end"))  # all acknowledged writes precede this
    wanted = [{"seq": seq, "next_by_subj": "writes.*"} for seq in range(1, end["seq"])]
    numbers = set()
    for first in range(0, len(wanted), 200):
        for answer in session.ask(GET, *wanted[first:first + 200]):
            if not is_missing(answer):
                text = binascii.a2b_base64(checked(answer)["message"].get("data", ""))
                if text.isdigit():
                    numbers.add(int(text))
    rl.print_numbers(numbers.union(removed_by_consumer()))


def keep_pulling(session):
    while True:
        session.send(f"PUB $JS.API.CONSUMER.MSG.NEXT.writes.reader {next(session.inboxes)}",
                     json.dumps({"batch": 500, "expires": 10**9}))
        time.sleep(1)


def create_reader(host):
    """The consumer is created only once, so that it shows if the cluster loses it."""
    if not HAS_READER:
        settings = {"ack_policy": "explicit", **CONSUMER_SETTINGS, "durable_name": "reader"}
        checked(*Session(host, timeout_s=5).ask("$JS.API.CONSUMER.DURABLE.CREATE.writes.reader",
                                                {"stream_name": "writes", "config": settings}))
        HAS_READER.set()


def receive(host):
    import contextlib
    import threading
    create_reader(host)
    with contextlib.closing(Session(host, waits=True)) as session:
        if subject := CONSUMER_SETTINGS.get("deliver_subject"):
            session.send(f"SUB {subject} {CONSUMER_SETTINGS.get('deliver_group', '')} 2")
        else:
            threading.Thread(target=rl.attempt, args=[keep_pulling, session], daemon=True).start()

        while True:
            words, text = session.next_message()
            if text.isdecimal():
                yield text
            for reply_subject in words[3:-1]:
                session.send(f"PUB {reply_subject}", "")


def order(subject, body, **login):
    return checked(*Session(NODE, timeout_s=5, **login).ask(subject, body))


def step_down(group, subject, find_leader, **login):
    """Not every version can be told a successor, so with a target this repeats the step-down until
    that leads, as an operator would."""
    if not rl.TARGET:
        order(subject, {}, **login)
        return f"the leader of {group} has stepped down"

    for _ in range(STEP_DOWNS_MAX):
        leader = rl.wait_until(find_leader, timeout_s=20, every_s=0.3)
        if leader == rl.TARGET:
            return f"{rl.TARGET} leads {group}"
        rl.attempt(order, subject, {}, **login)
        rl.wait_until(lambda: find_leader() not in (None, leader), timeout_s=10, every_s=0.3)
    sys.exit(f"{rl.TARGET} does not lead {group} after {STEP_DOWNS_MAX} step-downs")


def resign():
    if SHOWS_META:
        return meta_step_down()
    if role() != "leader":
        sys.exit(f"{NODE} is not the leader of the stream")
    return stream_step_down()


def stream_step_down():
    return step_down("the stream", "$JS.API.STREAM.LEADER.STEPDOWN.writes",
                     lambda: order(INFO, {})["cluster"].get("leader"))


def meta_step_down():
    return step_down("the meta group", "$JS.API.META.LEADER.STEPDOWN",
                     lambda: rl.ask_http(NODE, 8222, "/jsz")["meta_cluster"].get("leader"),
                     **OPERATOR)


def consumer_step_down():
    if not HAS_READER:
        sys.exit("there is no consumer: call consume-on first")
    info = "$JS.API.CONSUMER.INFO.writes.reader"
    return step_down("the consumer", "$JS.API.CONSUMER.LEADER.STEPDOWN.writes.reader",
                     lambda: order(info, {})["cluster"].get("leader"))


def lame_duck():
    import signal
    os.kill(rl.server_pid(), signal.SIGUSR2)
    return f"{NODE} is in lame duck mode"


def scale(step):
    settings = order(INFO, {})["config"]
    settings["num_replicas"] = max(1, settings["num_replicas"] + step)
    order("$JS.API.STREAM.UPDATE.writes", settings)
    return f"the stream has num_replicas={settings['num_replicas']}"


def scale_up():
    return scale(1)


def scale_down():
    return scale(-1)


def evict():
    order("$JS.API.STREAM.PEER.REMOVE.writes", {"peer": rl.TARGET})
    return f"{rl.TARGET} was removed from the stream"


def remove(node=rl.TARGET):
    order("$JS.API.SERVER.REMOVE", {"peer": node}, **OPERATOR)
    return f"{node} is being removed from the meta group"


def leave():
    import shutil
    said = remove(NODE)
    rl.wait_until(lambda: jetstream_report().get("disabled"), timeout_s=5)
    rl.become_spare()
    shutil.rmtree(f"{rl.NODE_DIR}/jetstream", ignore_errors=True)
    return said


def join():
    rl.end_spare()
    return f"{NODE} starts"


def load():
    session = Session(NODE, timeout_s=10)
    return rl.load(LOAD_MB, lambda _, text: checked(*session.ask("load", text)))


def send_request(text, **login):
    """The tool `request`: SUBJECT [JSON]."""
    subject, _, body = text.partition(" ")
    return rl.as_text(order(subject, rl.parse_json(body or "{}"), **login))


rl.main(version, start, state, write, lookup, read, resign, stream_step_down, meta_step_down,
        consumer_step_down, lame_duck, scale_up, scale_down, evict, join, leave, remove, load,
        rl.watch_action(view), rl.erase_action("jetstream"),
        *rl.consumer_actions(receive, competes=True),
        rl.server_verb(),
        tools={"request": send_request,
               "system-request": lambda text: send_request(text, **OPERATOR)})
