#!/usr/bin/python3
"""Compares `with SYSTEM -- true` with the same servers on loopback, and `do` with `--version`.

The bare servers have the adapter's settings, and start in its order, so that they form as quickly.  Their
time ends once they are healthy, while that of `with` includes its shutdown.  The runs alternate, so
that a change in the machine's load affects both.  ROUNDS=N sets their number.
"""
import contextlib
import json
import os
import socket
import subprocess
import sys
import tempfile
import time
from pathlib import Path
from statistics import median
from urllib.request import ProxyHandler, build_opener

import redis

PROGRAM = str(Path(os.environ.get("RINGLEADER", "build/ringleader")).resolve())
ROUNDS = int(os.environ.get("ROUNDS", 15))
CALLS = 200
HOST = "127.0.0.1"
HTTP = build_opener(ProxyHandler({}))


def free_ports(count):
    with contextlib.ExitStack() as stack:
        return [stack.enter_context(socket.create_server((HOST, 0))).getsockname()[1] for _ in range(count)]


def wait_for(condition):
    deadline_s = time.monotonic() + 60
    while time.monotonic() < deadline_s:
        with contextlib.suppress(OSError, KeyError, redis.RedisError):
            if condition():
                return
        time.sleep(0.01)
    raise TimeoutError("the bare cluster did not form")


def form_etcd(spawn, directory):
    ports = free_ports(6)
    clients, peers = ([f"http://{HOST}:{port}" for port in part] for part in (ports[:3], ports[3:]))
    cluster = ",".join(f"n{i}={url}" for i, url in enumerate(peers))
    for i, (client, peer) in enumerate(zip(clients, peers)):
        spawn("etcd", f"--name=n{i}", f"--data-dir={directory}/n{i}", f"--initial-cluster={cluster}",
              f"--listen-peer-urls={peer}", f"--initial-advertise-peer-urls={peer}",
              f"--listen-client-urls={client}", f"--advertise-client-urls={client}")
        wait_for(lambda: HTTP.open(f"{peer}/version", timeout=5))

    def is_healthy():
        members = [json.load(HTTP.open(f"{url}/debug/vars", timeout=5))["raft.status"] for url in clients]
        leader = {member["id"]: member for member in members}[members[0]["lead"]]
        return all(
            member["term"] == leader["term"]
            and member["applied"] >= leader["commit"]
            and leader["progress"][member["id"]]["state"] == "StateReplicate"
            for member in members
        )

    wait_for(is_healthy)


def form_redis(spawn, directory):
    ports = free_ports(6)
    servers, sentinels = ports[:3], ports[3:]
    link = {port: redis.Redis(HOST, port, decode_responses=True) for port in ports}
    for port in servers:
        follows = ["--replicaof", HOST, servers[0]] if port != servers[0] else []
        spawn("redis-server", "--port", port, "--dbfilename", f"{port}.rdb", "--repl-diskless-sync-delay", 0, *follows)
        wait_for(link[port].ping)

    for port in sentinels:
        lines = [
            f"port {port}",
            f"sentinel myid {port:040}",
            f"sentinel monitor mymaster {HOST} {servers[0]} 2",
            *(f"sentinel known-replica mymaster {HOST} {other}" for other in servers[1:]),
            *(f"sentinel known-sentinel mymaster {HOST} {other} {other:040}" for other in sentinels if other != port),
        ]
        Path(directory, f"{port}.conf").write_text("\n".join(lines))
        spawn("redis-server", f"{directory}/{port}.conf", "--sentinel")

    def can_fail_over(sentinel):
        known = [sentinel.execute_command("SENTINEL MASTER", "mymaster"), *sentinel.sentinel_slaves("mymaster")]
        known += sentinel.execute_command("SENTINEL SENTINELS", "mymaster")
        return len(known) == 5 and all("," not in item["flags"] for item in known)

    def is_healthy():
        master, *replicas = (link[port].info("replication") for port in servers)
        return (
            master["slave0"]["state"] == master["slave1"]["state"] == "online"
            and all(item["master_link_status"] == "up" for item in replicas)
            and all(item["slave_repl_offset"] >= master["master_repl_offset"] for item in replicas)
            and all(can_fail_over(link[port]) for port in sentinels)
        )

    wait_for(is_healthy)


def time_bare_s(form):
    with tempfile.TemporaryDirectory() as directory, contextlib.ExitStack() as stack:

        def spawn(*words):
            quiet = {"stdout": subprocess.DEVNULL, "stderr": subprocess.DEVNULL}
            stack.callback(stack.enter_context(subprocess.Popen(map(str, words), cwd=directory, **quiet)).kill)

        began_s = time.monotonic()
        form(spawn, directory)
        return time.monotonic() - began_s


def time_program_s(*arguments):
    began_s = time.monotonic()
    subprocess.run([PROGRAM, *arguments], stdin=subprocess.DEVNULL, stdout=subprocess.DEVNULL, check=True)
    return time.monotonic() - began_s


def describe(times_s):
    return f"{median(times_s):.2f} s ({min(times_s):.2f} to {max(times_s):.2f})"


def measure_start(name, form):
    ours, bare = zip(*((time_program_s("with", name, "--", "true"), time_bare_s(form)) for _ in range(ROUNDS)))
    print(f"`with {name} -- true` | {median(ours) - median(bare):.2f} s longer than the bare servers (target: 1 s)"
          f" | {describe(ours)} and {describe(bare)}, medians of {ROUNDS}", flush=True)


def measure_do():
    """Runs under `with`."""
    do, version = [], []
    for _ in range(CALLS):
        do.append(time_program_s("do", "isolate B"))
        time_program_s("do", "heal")
        version.append(time_program_s("--version"))
    print(f"`do 'isolate B'` | {median(do) / median(version):.1f} times as long as `--version` (target: 3)"
          f" | {1000 * median(do):.2f} ms and {1000 * median(version):.2f} ms, medians of {CALLS}, on etcd")


if sys.argv[1:] == ["do"]:
    measure_do()
else:
    measure_start("etcd", form_etcd)
    measure_start("redis", form_redis)
    subprocess.run([PROGRAM, "with", "etcd", "--", sys.executable, __file__, "do"], check=True)
