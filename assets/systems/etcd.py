#!/usr/bin/env python3
# system: etcd
# install: sudo apt install etcd-server python3
# failover: 3s 3s
# timeouts: default
# ports: 2380=etcd 2379=http
# store-nodes: 1+
# variables: ETCD_ENDPOINTS={hosts:2379} ETCDCTL_ENDPOINTS={hosts:2379}
# variables: ETCD_HOST={host} ETCD_PORT=2379
"""etcd. Its default timeouts are already short. Each node reserves 128 MB of disk for its log.

Role, term and leader are those of Raft itself, read from /debug/vars. `etcdctl endpoint status`
is not used, because it does not show candidates and does not answer while the disk hangs.
Each client puts a key through the node that it runs on.
An OPTION is a flag of etcd:

    ringleader -- etcd --pre-vote=false --election-timeout=2000
"""
import base64
import contextlib
import http.client
import json
import os
import platform
import re
import subprocess
import sys
import time

NODE = os.getenv("NODE")
FAILURES = (OSError, http.client.HTTPException, ValueError)
ROLES = {"StateLeader": "leader", "StateFollower": "follower",
         "StateCandidate": "candidate", "StatePreCandidate": "candidate"}
links = {}


def ask(path, body=None, port=2379):
    link = links.pop(port, None)  # kept only if all goes well
    link = link or http.client.HTTPConnection(NODE, port, timeout=1)
    link.request("POST" if body else "GET", path, body and json.dumps(body).encode())
    response = link.getresponse()
    if response.status != 200:
        raise http.client.HTTPException(response.status)
    answer = json.load(response)
    links[port] = link
    return answer


def key(text):
    return base64.b64encode(text.encode()).decode()


def version():
    words = subprocess.check_output(["etcd", "--version"], text=True).split()
    print("etcd", words[words.index("Version:") + 1])
    defaults = subprocess.getoutput("etcd --help")  # this file changes none of them
    for name, value in re.findall(r"--(heartbeat-interval|election-timeout|pre-vote) '(\w+)'",
                                  defaults):
        print(f"{name}={value}")


def start():
    options = [("--" if "=" in word and word[0] != "-" else "") + word for word in sys.argv[2:]]
    trial = subprocess.run(["etcd", "--version", *options], capture_output=True, text=True)
    if trial.returncode:  # the reason comes first, and a page of help after it
        sys.exit(trial.stderr.partition("\n")[0])
    cluster = ",".join(f"{node}=http://{node}:2380" for node in os.environ["NODES"].split())
    os.environ["NO_PROXY"] = "*"
    os.execvp("etcd", [
        "etcd", f"--name={NODE}", f"--data-dir={os.environ['NODE_DIR']}/data",
        "--listen-peer-urls=http://0.0.0.0:2380", "--listen-client-urls=http://0.0.0.0:2379",
        f"--initial-advertise-peer-urls=http://{NODE}:2380", f"--initial-cluster={cluster}",
        f"--advertise-client-urls=http://{NODE}:2379", *options])


def voters(members):
    """The names of those that vote; a member that has never started has no name yet."""
    return {one["name"] for one in members if not one.get("isLearner")}


def state():
    members, changed, nodes = [], False, set(os.environ["NODES"].split())
    while True:
        try:
            raft = ask("/debug/vars")["raft.status"]
            with contextlib.suppress(*FAILURES if members else ()):
                members = ask("/members", port=2380)
            names = {f"{one['id']:x}": one["name"] for one in members}
            changed = changed or voters(members) < nodes  # by `etcdctl member`
            told = [f"voters={','.join(sorted(voters(members) & nodes))}"] if changed else []
            print(ROLES[raft["raftState"]], raft["term"], names.get(raft["lead"], ""), *told)
        except FAILURES:
            print("unknown" if members else "starting")  # it serves nobody until it has had a leader
        time.sleep(0.2)


def write():
    for number in sys.stdin:
        try:
            ask("/v3/kv/put", {"key": key(f"writes/{int(number)}")})
            print("yes")
        except FAILURES as error:
            print("no" if isinstance(error, ConnectionRefusedError) else "unknown")


def read():
    with contextlib.suppress(*FAILURES):
        found = ask("/v3/kv/range", {"key": key("writes/"), "range_end": key("writes0")})
        for pair in found.get("kvs", []):
            print(base64.b64decode(pair["key"]).decode().partition("/")[2])
        return
    sys.exit(1)


if platform.machine() == "aarch64":
    os.environ["ETCD_UNSUPPORTED_ARCH"] = "arm64"  # etcd 3.4 wants to be told
{"version": version, "start": start, "state": state, "write": write, "read": read}[sys.argv[1]]()
