#!/usr/bin/env python3
# system: etcd
# install: sudo apt install etcd-server python3
# check-options: yes
# failover: 3s 3s
# timeouts: default
# ports: 2380=etcd 2379=http
# actions: resign rejoin join leave add add-learner promote remove force-new-cluster load compact defrag disarm snapshot restore watch erase load-on load-off consume-on consume-off lease-on lease-off starve-on starve-off
# optional-target: resign consume-on lease-on
# required-target: add add-learner remove
# server: etcd --name=
# outside-client: yes
# lookup: yes
# store-nodes: 1+
# variables: ETCD_ENDPOINTS={hosts:2379} ETCDCTL_ENDPOINTS={hosts:2379}
# variables: ETCD_HOST={host} ETCD_PORT=2379
# tools: etcdctl http signal file
# remedy downtime: for fewer and quicker elections, see `--pre-vote` and `--election-timeout`
"""etcd. Its default timeouts are already short. Each node reserves 128 MB of disk for its log.

Role, term and leader are those of Raft itself, read from /debug/vars. `etcdctl endpoint status`
is not used, because it does not show candidates and does not answer while the disk hangs.
Each client puts and gets keys through the node that it runs on. The one outside stays with a node
until a request fails.

Roles: leader, follower, candidate, learner, exited (as after a `wipe` or `remove`), and spare.

Options:
    --NAME=VALUE         a flag of etcd
    D:join=manual        D begins as a spare, which runs no etcd and is no member
    load-mb=N            how much `load` writes
    client-hosts=A,B     the only endpoints to which the clients write
    require-leader=yes   the watch of `consume-on` is cancelled if its member has no leader
    lease-ttl-s=N        the time to live for `lease-on`; by default 5

    ringleader -- etcd --pre-vote=false --election-timeout=2000

Actions, where T is the target:
    resign [T]                `etcdctl move-leader`
    add T, add-learner T      `member add`, which does not start T
    join                      starts a spare, and adds it first if nobody has done so
    promote                   `member promote` for this learner
    remove T, leave           `member remove` for T, or for this node, which is a spare then
    rejoin                    removes a member that has exited, adds it and starts it without data
    force-new-cluster         restarts this member with that flag, once, so that it is the only one
    load                      writes other keys
    compact, defrag, disarm   `compaction` up to now, `defrag` of this member, and `alarm disarm`
    consume-on [T]            until consume-off, a client watches the clients' keys at this member
                              or at T. After an error it resumes at the next member.
    lease-on [T]              until lease-off, such a client keeps the key leases/NODE alive
    snapshot                  `snapshot save` from this member, to a place that no fault reaches
    restore                   stops this member, and starts it from `snapshot restore` in a new
                              cluster of those that voted at the snapshot; call it on each of them

The last two need etcdctl, from the package etcd-client.

`watch` logs how this node sees each member, by this node's list of members: voter or learner. One
that is not listed is absent. `erase` deletes the data under the running server. `load-on` repeats
`load` until `load-off`.
"""
import binascii
import os
import sys

import ringleader_system as rl
from ringleader_system import NODE, NODES

ROLES = {"StateLeader": "leader", "StateFollower": "follower",
         "StateCandidate": "candidate", "StatePreCandidate": "candidate"}
DATA = f"{rl.NODE_DIR}/data"
JOINED = f"{rl.NODE_DIR}/joined"  # the flags of a member that was added later
SNAPSHOT, SNAPSHOT_VOTERS = f"{rl.SHARED_DIR}/snapshot.db", f"{rl.SHARED_DIR}/snapshot-voters"
FORCES = rl.Mark("force-new-cluster", "/run")
PART, LOAD_MB = rl.take_join_option(), rl.take_load_option()
LEASE_TTL_S = rl.take_option("lease-ttl-s", 5)
REQUIRES_LEADER = rl.take_option("require-leader", "no", "yes") == "yes"
endpoint = rl.ClientLink(lambda host: host, rl.HOME)


def ask(path, body=None, host=NODE, timeout_s=1):
    return rl.ask_http(host, 2379, path, body, timeout_s=timeout_s)


def order(path, body, host=NODE):
    """An operator waits longer than a client."""
    return ask(f"/v3/{path}", body, host, timeout_s=30)


def key(text):
    return binascii.b2a_base64(text.encode(), newline=False).decode()


def peer_url(node):
    return f"http://{node}:2380"


def cluster_flag(nodes):
    return f"--initial-cluster={','.join(f'{node}={peer_url(node)}' for node in nodes)}"


def node_of(member):
    return next((node for node in NODES if peer_url(node) in member["peerURLs"]), None)


def version():
    import re
    import subprocess
    defaults = subprocess.getoutput("etcd --help")  # this file changes none of them
    rl.print_version(
        "etcd " + rl.output("etcd", "--version").partition("Version:")[2].split()[0],
        dict(re.findall(r"--(heartbeat-interval|election-timeout|pre-vote) '(\w+)'", defaults)))


def given_flags():
    return [("--" if "=" in word and word[0] != "-" else "") + word for word in rl.OPTIONS]


def check_options():
    import subprocess
    trial = subprocess.run(["etcd", "--version", *given_flags()], capture_output=True, text=True)
    if trial.returncode:  # the reason comes first, and a page of help after it
        sys.exit(trial.stderr.partition("\n")[0])


def start():
    rl.begin_as(PART)

    def command():
        cluster = [cluster_flag(rl.began_as("member"))]
        if os.path.exists(JOINED):
            cluster = rl.read_text(JOINED).split()
        if FORCES:
            FORCES.clear()
            cluster.append("--force-new-cluster")
        return ["etcd", f"--name={NODE}", f"--data-dir={DATA}", *cluster,
                "--listen-peer-urls=http://0.0.0.0:2380",
                "--listen-client-urls=http://0.0.0.0:2379",
                f"--initial-advertise-peer-urls={peer_url(NODE)}",
                f"--advertise-client-urls=http://{NODE}:2379", *given_flags()]

    sys.exit(rl.run_server(command))


def raft_status():
    return ask("/debug/vars")["raft.status"]


def member_list(host=NODE):
    """Needs no leader. A member that has never started has no name yet."""
    return rl.ask_http(host, 2380, "/members")


def view():
    return {node_of(one): "learner" if one.get("isLearner") else "voter" for one in member_list()}


def state():
    members, changed = [], False

    def role():
        nonlocal members, changed
        raft = raft_status()  # it serves nobody until it has had a leader
        members = (rl.attempt(member_list) or members) if members else member_list()
        names = {f"{one['id']:x}": node_of(one) or "" for one in members}
        voters = {node_of(one) for one in members if not one.get("isLearner")} & set(NODES)
        changed = changed or voters < set(NODES)  # by `etcdctl member`
        told = f" voters={','.join(sorted(voters))}" if changed else ""
        learns = any(one.get("isLearner") and node_of(one) == NODE for one in members)
        word = "learner" if learns else ROLES[raft["raftState"]]
        return f"{word} {raft['term']} {names.get(raft['lead'], '')}{told}"

    rl.report_roles(role)


def put(number):
    with endpoint as host:
        ask("/v3/kv/put", {"key": key(f"writes/{number}")}, host)


def find(number):
    with endpoint as host:
        return "kvs" in ask("/v3/kv/range", {"key": key(f"writes/{number}")}, host), None


def write():
    rl.answer_writes(put)


def lookup():
    rl.answer_lookups(find)


def number_of(pair):
    return binascii.a2b_base64(pair["key"]).decode().partition("/")[2]


def read():
    found = ask("/v3/kv/range", {"key": key("writes/"), "range_end": key("writes0")})
    rl.print_numbers(map(number_of, found.get("kvs", [])))


class Watch:
    """Resumes after the last revision that it has seen."""
    next_revision = 0

    def receive(self, host):
        import http.client
        rl.add_failures(http.client.HTTPException)
        wanted = {"key": key("writes/"), "range_end": key("writes0"),
                  "start_revision": self.next_revision}
        connection = http.client.HTTPConnection(host, 2379, timeout=1)
        connection.request("POST", "/v3/watch", rl.as_text({"create_request": wanted}),
                           {"Grpc-Metadata-hasleader": "true"} if REQUIRES_LEADER else {})
        connection.sock.settimeout(None)

        for line in connection.getresponse():
            result = rl.parse_json(line).get("result", {})
            if "compact_revision" in result:
                self.next_revision = int(result["compact_revision"])
            if not result or result.get("canceled"):
                raise rl.Failed(line.decode())
            for event in result.get("events", []):
                self.next_revision = int(event["kv"]["mod_revision"]) + 1
                yield number_of(event["kv"])


def hold_lease():
    import time
    lease = None

    def keep_alive(host):
        nonlocal lease
        while True:
            if not lease:
                granted = ask("/v3/lease/grant", {"TTL": LEASE_TTL_S}, host)["ID"]
                ask("/v3/kv/put", {"key": key(f"leases/{NODE}"), "lease": granted}, host)
                lease = granted

            answer = ask("/v3/lease/keepalive", {"ID": lease}, host)
            if "result" not in answer:
                raise rl.Failed(rl.as_text(answer))
            if "TTL" not in answer["result"]:
                lease = None
            rl.log_line("lease is held" if lease else "lease is lost")
            time.sleep(LEASE_TTL_S / 3)

    rl.stay_connected("lease", keep_alive)


def resign():
    """Without a target, the successor is the voter that has most of the log."""
    raft = raft_status()
    if raft["raftState"] != "StateLeader":
        sys.exit(f"{NODE} is not the leader")
    others = [one for one in member_list()
              if one.get("name", NODE) != NODE and not one.get("isLearner")]
    if not others:
        sys.exit("no other member votes")
    names = rl.successors(one["name"] for one in others)
    heir = max((one for one in others if one["name"] in names),
               key=lambda one: raft["progress"][f"{one['id']:x}"]["match"])
    ask("/v3/maintenance/transfer-leadership", {"targetID": heir["id"]}, timeout_s=10)
    return f"the leadership has moved to {heir['name']}"


def prepare_new_member(flags):
    import shutil
    rl.write_lines(JOINED, flags)
    shutil.rmtree(DATA, ignore_errors=True)


def rejoin():
    if not rl.wait_until(rl.has_exited, timeout_s=10):
        sys.exit(f"etcd still runs on {NODE}")
    prepare_new_member(rl.replace_etcd_member())
    rl.start_again()
    return f"{NODE} was removed and added as a new member"


def join():
    rl.require_spare()
    members = next(filter(None, (rl.attempt(member_list, peer) for peer in rl.PEERS)), [])
    if any(node_of(one) == NODE and not one.get("name") for one in members):
        prepare_new_member([cluster_flag(map(node_of, members)),
                            "--initial-cluster-state=existing"])
    else:
        prepare_new_member(rl.replace_etcd_member())
    rl.end_spare()
    return f"{NODE} starts as a new member"


def change_members(verb, body, hosts=(NODE,)):
    """etcd refuses until the members have been connected for 5 s, or a learner has caught up."""
    link = rl.Link(lambda host: host, hosts)

    def change():
        with link as host:
            return order(f"cluster/member/{verb}", body, host)

    return rl.wait_until(change, timeout_s=15, every_s=0.5) or change()


def member_id(node):
    ids = [one["id"] for one in member_list() if node_of(one) == node]
    return ids[0] if ids else sys.exit(f"{node} is no member")


def add(learns=False):
    change_members("add", {"peerURLs": [peer_url(rl.TARGET)], "isLearner": learns})
    return f"{rl.TARGET} was added as a {'learner' if learns else 'voter'}"


def add_learner():
    return add(learns=True)


def promote():
    change_members("promote", {"ID": member_id(NODE)}, rl.PEERS)
    return f"{NODE} votes"


def remove():
    change_members("remove", {"ID": member_id(rl.TARGET)})
    return f"{rl.TARGET} was removed"


def leave():
    change_members("remove", {"ID": member_id(NODE)}, rl.PEERS)
    rl.become_spare()
    return f"{NODE} was removed"


def force_new_cluster():
    rl.stop_server(limit_s=20)  # well within the patience of a run
    FORCES.set()
    rl.start_again()
    return f"{NODE} starts as the only member"


def snapshot():
    rl.require("etcdctl")
    voters = {node_of(one) for one in member_list() if not one.get("isLearner")}
    rl.output("etcdctl", f"--endpoints={NODE}:2379", "--command-timeout=30s", "snapshot", "save",
              SNAPSHOT, env={"PATH": os.environ["PATH"]})
    rl.write_lines(SNAPSHOT_VOTERS, (node for node in NODES if node in voters))
    return "a snapshot is saved"


def new_cluster_token():
    """That of the latest cluster from this snapshot, unless this node has been in it already."""
    import itertools
    tokens = (f"restored-{os.stat(SNAPSHOT).st_mtime_ns}-{number}" for number in itertools.count())
    token = next(tokens)
    for following in tokens:
        if not rl.Mark(following) and not rl.Mark(f"{token}-{NODE}"):
            return token
        token = following


def restore():
    import shutil
    if not os.path.exists(SNAPSHOT_VOTERS):
        sys.exit("there is no snapshot: call snapshot first")
    voters = rl.read_text(SNAPSHOT_VOTERS).split()
    if rl.SPARE or NODE not in voters:
        sys.exit(f"{NODE} is a spare, or did not vote when the snapshot was saved")

    token, restored = new_cluster_token(), f"{DATA}.restored"
    flags = [cluster_flag(voters), f"--initial-cluster-token={token}"]
    shutil.rmtree(restored, ignore_errors=True)
    rl.output(shutil.which("etcdutl") or "etcdctl", "snapshot", "restore", SNAPSHOT, *flags,
              f"--name={NODE}", f"--data-dir={restored}",
              f"--initial-advertise-peer-urls={peer_url(NODE)}")

    rl.stop_server()
    prepare_new_member(flags)
    os.rename(restored, DATA)
    rl.Mark(token).set()
    rl.Mark(f"{token}-{NODE}").set()
    rl.start_again()
    return f"{NODE} starts from the snapshot"


def load():
    return rl.load(LOAD_MB, lambda name, text: order("kv/put", {"key": key(f"load/{name}"),
                                                                "value": key(text)}))


def compact():
    revision = order("maintenance/status", {})["header"]["revision"]
    order("kv/compaction", {"revision": revision, "physical": True})
    return f"the history before revision {revision} is gone"


def load_and_compact():
    """The history would otherwise grow until the quota is reached."""
    try:
        return load()
    finally:
        rl.attempt(compact)


def defrag():
    order("maintenance/defragment", {})
    return f"{NODE} is defragmented"


def disarm():
    alarms = order("maintenance/alarm", {"action": "GET"}).get("alarms", [])
    for alarm in alarms:
        order("maintenance/alarm", {**alarm, "action": "DEACTIVATE"})
    return f"disarmed: {', '.join(alarm['alarm'] for alarm in alarms) or 'nothing'}"


if os.uname().machine == "aarch64":
    os.environ["ETCD_UNSUPPORTED_ARCH"] = "arm64"  # etcd 3.4 wants to be told
rl.main(version, check_options, start, state, write, lookup, read, resign, rejoin, join, leave, add,
        add_learner, promote, remove, force_new_cluster, load, compact, defrag, disarm, snapshot,
        restore, rl.watch_action(view), rl.erase_action("data"),
        *rl.steady_load_actions(load_and_compact), *rl.consumer_actions(Watch().receive),
        *rl.background_actions("lease", hold_lease), rl.server_verb(),
        tools={"etcdctl": rl.program_tool("etcdctl", f"--endpoints={NODE}:2379")})
