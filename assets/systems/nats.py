#!/usr/bin/env python3
# system: NATS JetStream
# install: sudo apt install nats-server python3
# nodes: 3
# failover: 10s 10s
# timeouts: default
# ports: 4222=nats 6222=nats
# variables: NATS_URL=nats://{host}:4222 NATS_SERVERS={hosts:4222}
"""NATS JetStream with one stream, in files on up to five servers. Its election timeout is fixed.

The leader is that of the stream, as /jsz names it; the meta group often has a different one. A
partitioned leader claims to lead for many seconds more, but acknowledges no write. /jsz reports no
term. After a restart, each server names itself until the stream has its replicas again.
Each client publishes through the server on its own node.
An OPTION is a flag of nats-server, or NAME=VALUE for its configuration file:

    ringleader -- nats --debug ping_interval=2s jetstream.max_file_store=1G
"""
import base64
import contextlib
import http.client
import itertools
import json
import os
import socket
import subprocess
import sys
import time
from pathlib import Path

NODE, PEERS = os.getenv("NODE"), os.getenv("PEERS", "").split()
STREAM = {"name": "writes", "num_replicas": min(len(PEERS) + 1, 5)}
FAILURES = (OSError, http.client.HTTPException, ValueError, KeyError)
NO_SUCH_MESSAGE = 10037
links = []


def connect(timeout_s):
    link = socket.create_connection((NODE, 4222), timeout_s).makefile("rwb")
    inbox = f"_INBOX.{os.urandom(8).hex()}"
    link.write(f'CONNECT {{"verbose":false}}\r\nSUB {inbox}.* 1\r\n'.encode())
    return link, (f"{inbox}.{count}" for count in itertools.count())


def ask(subject, *bodies, timeout_s=1):
    """Sends a request for each body.  Returns the answers."""
    link, inboxes = links.pop() if links else connect(timeout_s)  # kept only if all goes well
    answers = {}
    for body, inbox in zip(map(json.dumps, bodies), inboxes):
        link.write(f"PUB {subject} {inbox} {len(body)}\r\n{body}\r\n".encode())
        answers[inbox] = None
    while None in answers.values():
        link.flush()
        kind, *words = link.readline().decode().split()
        if kind == "PING":
            link.write(b"PONG\r\n")
        elif kind == "MSG":
            if answers[words[0]]:
                raise ValueError("two servers answer as the leader")
            answers[words[0]] = json.loads(link.read(int(words[-1]) + 2))
    links.append((link, inboxes))
    return list(answers.values())


def version():
    print("NATS", subprocess.check_output(["nats-server", "-v"], text=True).split()[-1].lstrip("v"))


def start():
    os.chdir(os.environ["NODE_DIR"])
    routes = [f"nats://{peer}:6222" for peer in PEERS]
    blocks = {"": [f'server_name="{NODE}"', "http_port=8222"], "jetstream": ['store_dir="."'],
              "cluster": ["name=ringleader", "port=6222", f"routes={json.dumps(routes)}"]}
    command = ["nats-server", "--config", "nats.conf"]
    for word in sys.argv[2:]:
        name, _, value = word.partition("=")
        if value and not name.startswith("-"):
            block, _, name = name.rpartition(".")
            blocks.setdefault(block, []).append(f"{name}={value}")
        else:
            command.append(word)
    lines = blocks.pop("") + [f"{name} {{ {', '.join(block)} }}" for name, block in blocks.items()]
    Path("nats.conf").write_text("\n".join(lines) + "\n")
    trial = subprocess.run([*command, "-t"], capture_output=True, text=True, timeout=60)
    if "is valid" not in trial.stderr:  # the reason comes first, and a page of help after it
        sys.exit(trial.stderr.partition("\n")[0])
    os.execvp(command[0], command)


def state():
    mark = Path(os.environ["NODE_DIR"], "stream-exists")
    ready = mark.exists()
    monitor = http.client.HTTPConnection(NODE, 8222, timeout=2)
    while True:
        try:
            monitor.request("GET", "/jsz?accounts=1&streams=1")
            report = json.load(monitor.getresponse())
            streams = {stream["name"]: stream for account in report.get("account_details", [])
                       for stream in account.get("stream_detail", [])}
            stream = streams.get("writes", {})
            if not stream and not ready and report["meta_cluster"]["leader"] == NODE:
                ask("$JS.API.STREAM.CREATE.writes", STREAM)
            if not stream and len(PEERS) >= STREAM["num_replicas"]:  # this server has no replica
                stream, = ask("$JS.API.STREAM.INFO.writes", {})
            group = stream.get("cluster", {})
            leader = group.get("leader", "") if "replicas" in group else ""
            if leader and not ready:
                mark.touch()
                ready = True
            print("leader" if leader == NODE else f"follower - {leader}" if ready else "starting")
        except FAILURES:
            monitor.close()
            print("unknown" if ready else "starting")
        time.sleep(0.2)


def write():
    for number in sys.stdin:
        try:
            answer, = ask("writes", int(number))
            print("unknown" if "error" in answer else "yes")
        except FAILURES:
            print("unknown")


def read():
    """Asks the leader for every message.  A consumer might be served by a replica that lags."""
    with contextlib.suppress(*FAILURES):
        end, = ask("writes", "end", timeout_s=3)  # all acknowledged writes precede this
        wanted = [{"seq": seq} for seq in range(1, end["seq"])]
        for first in range(0, len(wanted), 200):
            for answer in ask("$JS.API.STREAM.MSG.GET.writes", *wanted[first:first + 200]):
                if answer.get("error", {}).get("err_code") != NO_SUCH_MESSAGE:
                    text = base64.b64decode(answer["message"].get("data", ""))
                    if text.isdigit():
                        print(int(text))
        sys.exit("error" in end)
    sys.exit(1)


{"version": version, "start": start, "state": state, "write": write, "read": read}[sys.argv[1]]()
