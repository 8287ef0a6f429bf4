"""Adapter for etcd."""

import json
import os
import re
import shutil
import socket
import subprocess
from base64 import b64decode, b64encode
from collections.abc import Iterable, Mapping, Sequence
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
from ringleader.errors import attempt, wait_until
from ringleader.formats.etcd import (
    ELECTION_SETTINGS,
    PEER_URLS,
    VARIABLES_FILE,
    YAML_FILE,
    filter_variables,
    filter_yaml,
    names_peers,
)
from ringleader.membership import (
    activate_spare,
    await_position,
    become_spare,
    choose_successor,
    register_as,
    registered_as,
    require_spare,
    spare_option,
)
from ringleader.network import Reconnector
from ringleader.node import (
    CLIENT_HOSTS,
    IS_SINGLE_NODE,
    NODE,
    NODE_DIR,
    NODES,
    PEERS,
    RUN_DIR,
    SHARED_DIR,
    SPARE,
    WAS_READY,
    Marker,
    address_of,
    write_lines,
)
from ringleader.options import parse_flags
from ringleader.process import run_program
from ringleader.programs import require_next_minor
from ringleader.server import Server, has_exited, start_server, stop_server
from ringleader.settings import Tree, merge, parse_value, pick, seconds
from ringleader.shared.etcd import (
    CLIENT_PORT,
    ETCDCTL_VARIABLES,
    PEER_PORT,
    as_flags,
    change_members,
    gateway_request,
    initial_cluster,
    joining_flags,
    member_settings,
    node_of,
    peer_url,
    replace_etcd_member,
    wait_for_turn,
)
from ringleader.shared.http import http_request
from ringleader.yaml_files import yaml

etcd3 = Library(
    "etcd3", errors=("exceptions.Etcd3Exception", "watch.grpc.RpcError"), title="python-etcd3"
)

DATA = NODE_DIR / "data"
JOINED = NODE_DIR / "joined"  # the flags of a member that was added later
SNAPSHOT = SHARED_DIR / "snapshot.db"
SNAPSHOT_VOTERS = SHARED_DIR / "snapshot-voters"
FORCES_NEW_CLUSTER = Marker("force-new-cluster", RUN_DIR)

PREFIX = "ringleader/writes/"  # of our clients' keys
QUOTA = "quota-backend-bytes"
PER_START = ("initial-cluster-state", "force-new-cluster")  # the setup and actions override them
ROLES = {"StateLeader": "leader", "StateFollower": "follower"}
CONFIG_ERROR = r'error verifying flags, (.*)\. See|verify flags","error":"(.*)"| C \| \S+ (.*)'


def environment(settings: Mapping[str, object]) -> dict[str, str]:
    """Returns an environment whose only ETCD_* variables are `settings`."""
    if os.uname().machine == "aarch64":  # required by etcd 3.4
        settings = {**settings, "unsupported-arch": "arm64"}

    inherited = {name: value for name, value in os.environ.items() if not name.startswith("ETCD")}
    return inherited | {
        f"ETCD_{name.upper().replace('-', '_')}": str(value) for name, value in settings.items()
    }


def raft_status(host: str = NODE) -> Any:
    """Returns Raft's status. `etcdctl endpoint status` omits candidates, and blocks on a hung
    disk."""
    return http_request(host, CLIENT_PORT, "/debug/vars")["raft.status"]


def members(host: str = NODE) -> dict[str, Tree]:
    """Returns the members by node name. Works without a leader."""
    return {node_of(member): member for member in http_request(host, PEER_PORT, "/members")}


def voters_among(members: Mapping[str, Tree]) -> list[str]:
    return [node for node in NODES if node in members and not members[node].get("isLearner")]


def change_member(verb: str, node: str) -> None:
    if not (member := members().get(node)):
        raise Refused(f"{node} is not a member")
    hosts = PEERS if node == NODE else [NODE]
    change_members(
        lambda host: gateway_request(host, f"cluster/member/{verb}", ID=member["id"]), hosts
    )


def numbers_in(entries: Iterable[tuple[bytes, int]]) -> list[int]:
    """Converts (key, version) pairs to numbers. A key's version is its write count."""
    return [int(key[len(PREFIX) :]) for key, version in entries for _ in range(version)]


def prepare_new_member(flags: Iterable[str]) -> None:
    write_lines(JOINED, flags)
    shutil.rmtree(DATA, ignore_errors=True)


def new_cluster_token() -> str:
    """Returns the token of the latest restored cluster, or a new token if this node was in it."""
    stem = f"restored-{SNAPSHOT.stat().st_mtime_ns}"
    number = 0
    while Marker(f"{stem}-{number + 1}") or Marker(f"{stem}-{number}-{NODE}"):
        number += 1

    Marker(f"{stem}-{number}").set()
    Marker(f"{stem}-{number}-{NODE}").set()
    return f"{stem}-{number}"


class Etcd(System):
    """Each node runs an etcd, which reserves 128 MB of disk for its log. Its default timeouts are
    already short. Role, term and leader are those of Raft itself.

    Each of our clients puts and gets keys through its local node. The external client uses one node
    until a request fails.

        ringleader survey etcd --config /etc/default/etcd
        ringleader -- etcd --pre-vote=false --election-timeout=2000

    --config takes etcd's YAML, or files of ETCD_* variables, which are layered in order.
    `initial-cluster` decides the number of nodes, and each file goes to the member that it names.
    The command line takes any flag of etcd. A directory of `programs` needs `etcd`.

    Roles: leader, follower, candidate, learner, leaderless (a follower or learner that knows no
    leader), exited (as after a `wipe` or `remove`), and spare.
    """

    title = "etcd"
    install = "sudo apt install etcd-server python3-etcd3 python3-yaml"
    libraries = (etcd3, yaml)
    program_names = ("etcd",)
    config_kinds = (YAML_FILE, VARIABLES_FILE)
    store_nodes = "1+"
    has_short_timeouts = False
    ports = {CLIENT_PORT: "etcd", PEER_PORT: "peer"}
    server_pattern = "etcd --name="
    driver = etcd3
    has_lookup = True
    procedures = {"wipe": "rejoin"}
    is_thread_safe = True
    cost = Cost(millicores=100, memory_mib=70, disk_mib=130)
    detector_timeout = "election-timeout pre-vote"
    advice = Advice(
        lost_on_restart="remove `--unsafe-no-fsync` [unsafe-no-fsync!=false|0|]",
        downtime="for quicker elections, see `--election-timeout`; "
        "for fewer, see `--pre-vote` [pre-vote!=true]",
        no_majority="add a member",
        app_blocked="Give each request a deadline, and turn on gRPC's keepalive. A watch should "
        "require a leader.",
        app_silent_node="Give the client all endpoints, and repeat a failed request at the next "
        "one.",
    )

    spare = spare_option()

    def __init__(self, words: Sequence[str] = ()) -> None:
        super().__init__(words)
        self.overrides = {name: value or "true" for name, value in self.overrides.items()}
        yamls = self.config.parse(YAML_FILE, filter_yaml)
        variables = self.config.parse(VARIABLES_FILE, filter_variables)
        if yamls and variables:
            raise UsageError("etcd ignores its variables if it has a YAML file: give only that")

        self.has_yaml = bool(yamls)
        user_config = merge(*yamls, *variables)
        self.user_config = {
            name: value for name, value in user_config.items() if name not in self.overrides
        }
        files = [*self.config.files(YAML_FILE), *self.config.files(VARIABLES_FILE)]
        self.is_alone = bool(self.config.members and files) and not any(map(names_peers, files))
        if not IS_SINGLE_NODE:
            self.list_defaults(["initial-cluster"])

        self._members: dict[str, Tree] = {}
        self._voters_differ = False

    def version(self) -> str:
        text = run_program("etcd", "--version", env=environment({}))
        return "etcd " + text.partition("Version:")[2].split()[0]

    def check_upgrade(self, old: str, new: str) -> None:
        require_next_minor(old, new)

    def failover_s(self) -> float:
        timeout_ms = (self.user_config | self.overrides).get("election-timeout", 1000)
        return 2 * seconds(timeout_ms, unit_s=0.001) + 1

    def fixed_addresses(self) -> str:
        return find_fixed(self.config_files)

    def variables(self) -> Mapping[str, str]:
        return {
            "ETCD_ENDPOINTS": f"{{hosts:{CLIENT_PORT}}}",
            "ETCD_HOST": "{host}",
            "ETCD_PORT": str(CLIENT_PORT),
        }

    def exec_variables(self) -> Mapping[str, str | None]:
        return ETCDCTL_VARIABLES

    # ---- starting ----

    def check_options(self) -> None:
        if self.overrides:
            try:
                flags = as_flags(self.overrides)
                run_program("etcd", "--version", *flags, reason=" -", env=environment({}))
            except Failed as error:
                raise UsageError(error) from None

    def _command(self) -> list[str]:
        identity = {
            "name": self.config.identity_owner("name"),
            PEER_URLS: peer_url(self.config.identity_owner(PEER_URLS)),
            "data-dir": str(DATA),
        }
        flags = member_settings([NODE] if self.is_alone else registered_as("member")) | identity
        if not WAS_READY:  # the file of a running cluster may say `existing`
            flags["initial-cluster-state"] = "new"
        flags |= self.overrides
        if JOINED.exists():
            flags |= parse_flags(JOINED.read_text().split())
        if FORCES_NEW_CLUSTER:
            FORCES_NEW_CLUSTER.clear()
            flags["force-new-cluster"] = "true"

        if not self.has_yaml:
            # etcd rejects a flag that it also finds as a variable.
            variables = pick(self.user_config, PER_START)
            return ["etcd", *as_flags(variables | flags)]

        # With a file, etcd ignores all other flags.
        path = RUN_DIR / "etcd.conf.yml"
        managed = {name: parse_value(value) for name, value in flags.items()} | {
            "enable-grpc-gateway": True
        }
        write_lines(path, [json.dumps(self.user_config | managed, default=str)])
        return ["etcd", f"--name={NODE}", f"--config-file={path}"]

    def start(self) -> int:
        register_as("spare" if self.spare else "member")
        wait_for_turn(registered_as("member"))
        variables = {
            name: value for name, value in self.user_config.items() if name not in PER_START
        }
        popen = {"cwd": NODE_DIR, "env": environment({} if self.has_yaml else variables)}
        config_error = CONFIG_ERROR if self.config_files else ""
        return Server(
            self._command, config_error=config_error, settings=self.user_config, popen=popen
        ).run()

    # ---- monitoring ----

    def role(self) -> Role:
        raft = raft_status()  # unavailable until the member has seen a leader
        self._members = attempt(members) or self._members or members()
        nodes = {f"{member['id']:x}": node for node, member in self._members.items()}
        voters = voters_among(self._members)
        self._voters_differ |= voters != NODES

        is_learner = NODE in self._members and NODE not in voters
        name = "learner" if is_learner else ROLES.get(raft["raftState"], "candidate")
        leader = nodes.get(raft["lead"])
        if name in ("follower", "learner") and not leader:
            name = "leaderless"
        term = raft["term"] or None  # a stopped Raft reports zeros
        position = raft.get("applied") or None
        return Role(name, term, leader, voters if self._voters_differ else (), position)

    def read_local(self) -> Iterable[int]:
        """Uses a serializable read, which the member serves locally."""
        first, end = (b64encode(key.encode()).decode() for key in (PREFIX, f"{PREFIX}~"))
        reply = gateway_request(NODE, "kv/range", key=first, range_end=end, serializable=True)
        return numbers_in((b64decode(kv["key"]), int(kv["version"])) for kv in reply.get("kvs", ()))

    def check_replication(self) -> None:
        local = raft_status()
        nodes = {f"{member['id']:x}": node for node, member in members().items()}
        if local["lead"] not in nodes:
            raise Failed("it knows no leader")

        leader = raft_status(address_of(nodes[local["lead"]]))
        if leader["raftState"] != "StateLeader" or leader["term"] != local["term"]:
            raise Failed(f"{nodes[local['lead']]} does not lead in its term {local['term']}")
        if leader["progress"].get(local["id"], {}).get("state") != "StateReplicate":
            raise Failed("the leader does not stream its log to it")
        await_position(lambda: raft_status()["applied"], leader["commit"], "Raft index")

    def running_version(self) -> str:
        return f"etcd {http_request(NODE, CLIENT_PORT, '/version', timeout_s=5)['etcdserver']}"

    def read_settings(self) -> Mapping[str, object]:
        """Returns only the quota, since etcd does not expose its timeouts."""
        metrics = http_request(NODE, CLIENT_PORT, "/metrics", timeout_s=10)
        quota = re.search(r"\netcd_server_quota_backend_bytes (\S+)", metrics)
        return {QUOTA: int(float(quota[1]))} if quota else {}

    def configured_settings(self) -> Mapping[str, object]:
        usage = subprocess.run(["etcd", "-h"], capture_output=True, text=True, env=environment({}))
        configured = (
            dict(re.findall(r"--(\S+) '(\w+)'", usage.stdout + usage.stderr)) | self.user_config
        )
        names = (*ELECTION_SETTINGS, *sorted(self.user_config.keys() & {"unsafe-no-fsync", QUOTA}))
        settings = pick(configured, names) | self.overrides
        if str(settings.get(QUOTA)) == "0":  # 0 means the default
            del settings[QUOTA]
        return settings

    def client(self) -> Client:
        return EtcdClient(self.client_timeout_s)

    # ---- actions ----

    @action
    def resign(self, target: str | None = None) -> str:
        """`etcdctl move-leader`, by default to the most up-to-date voter"""
        raft, known = raft_status(), members()
        if raft["raftState"] != "StateLeader":
            raise Refused(f"{NODE} is not the leader")

        others = [node for node in voters_among(known) if node != NODE]
        others.sort(key=lambda node: -raft["progress"][f"{known[node]['id']:x}"]["match"])
        successor = choose_successor(others, target)
        gateway_request(
            NODE, "maintenance/transfer-leadership", timeout_s=10, targetID=known[successor]["id"]
        )
        return f"the leadership has moved to {successor}"

    @action
    def rejoin(self) -> str:
        """Removes this member if it has exited, adds it again, and starts it without data.

        etcd's manual requires this after the loss of a data directory: see "Replace a failed
        machine" in "Runtime reconfiguration"."""
        wait_until(lambda: has_exited() or raft_status(), timeout_s=30)  # it may be starting
        if not wait_until(has_exited, timeout_s=10):
            return f"etcd still runs on {NODE}, so the member was not replaced"

        prepare_new_member(replace_etcd_member())
        start_server()
        return f"{NODE} was removed and added as a new member"

    @action
    def add_learner(self, target: str) -> str:
        """`etcdctl member add --learner`, which does not start the target"""
        urls = [peer_url(target)]
        change_members(
            lambda host: gateway_request(host, "cluster/member/add", peerURLs=urls, isLearner=True),
            [NODE],
        )
        return f"{target} was added as a learner"

    @action
    def join(self) -> str:
        """Starts this spare, after `etcdctl member add` unless it was added as a learner."""
        require_spare()
        known = next((found for peer in PEERS if (found := attempt(members, peer))), {})
        is_expected = NODE in known and not known[NODE].get("name")

        prepare_new_member(joining_flags(known) if is_expected else replace_etcd_member())
        activate_spare()
        return f"{NODE} starts as a new member"

    @action
    def promote(self) -> str:
        """`etcdctl member promote` for this learner"""
        change_member("promote", NODE)
        return f"{NODE} votes"

    @action
    def remove(self, target: str) -> str:
        """`etcdctl member remove`"""
        change_member("remove", target)
        return f"{target} was removed"

    @action
    def leave(self) -> str:
        """Removes this member, and makes the node a spare."""
        done = self.remove(NODE)
        become_spare()
        return done

    @action
    def defrag(self) -> str:
        """`etcdctl defrag`"""
        gateway_request(NODE, "maintenance/defragment", timeout_s=30)
        return f"{NODE} is defragmented"

    @action
    def force_new_cluster(self) -> str:
        """Restarts this member once with --force-new-cluster, as the only member."""
        stop_server(limit_s=20)  # well within a run's wait timeout
        FORCES_NEW_CLUSTER.set()
        start_server()
        return f"{NODE} starts as the only member"

    @action
    def snapshot(self) -> str:
        """`etcdctl snapshot save`, to a location that faults do not affect. Needs etcd-client."""
        voters = voters_among(members())
        save = ("snapshot", "save", SNAPSHOT, "--command-timeout=30s")
        run_program("etcdctl", *save, env=environment({}))
        write_lines(SNAPSHOT_VOTERS, voters)
        return "a snapshot is saved"

    @action
    def restore_snapshot(self) -> str:
        """Restarts this member from `etcdctl snapshot restore`, in a new cluster of the snapshot's
        voters. Call it on each of them."""
        if not SNAPSHOT_VOTERS.exists():
            raise Refused("there is no snapshot: call snapshot first")
        voters = SNAPSHOT_VOTERS.read_text().split()
        if SPARE or NODE not in voters:
            raise Refused(f"{NODE} is a spare, or did not vote when the snapshot was saved")

        restored = DATA.with_suffix(".restored")
        settings = {
            "name": NODE,
            "data-dir": restored,
            "initial-advertise-peer-urls": peer_url(NODE),
            "initial-cluster": initial_cluster(voters),
            "initial-cluster-token": new_cluster_token(),
        }
        shutil.rmtree(restored, ignore_errors=True)
        program = shutil.which(self.choose_program("etcdutl", "etcdctl")) or "etcdctl"
        run_program(
            program, "snapshot", "restore", SNAPSHOT, *as_flags(settings), env=environment({})
        )

        stop_server()
        prepare_new_member(joining_flags(voters))
        os.sync()
        restored.rename(DATA)
        start_server()
        return f"{NODE} starts from the snapshot"


class EtcdClient(Client):
    GRPC_OPTIONS = (
        ("grpc.enable_http_proxy", 0),
        ("grpc.max_receive_message_length", -1),
        ("grpc.use_local_subchannel_pool", 1),  # or the clients of a node share one connection
    )

    def __init__(self, timeout_s: float) -> None:
        self._timeout_s = timeout_s
        self._server = Reconnector(self._connect, CLIENT_HOSTS)

    def _connect(self, host: str) -> Any:
        """Probes the port first: the driver cannot distinguish refused from broken connections."""
        with socket.create_connection((host, CLIENT_PORT), self._timeout_s) as probe:
            address = probe.getpeername()
        return etcd3.client(*address, timeout=self._timeout_s, grpc_options=self.GRPC_OPTIONS)

    def write(self, number: int) -> None:
        with self._server as server:
            server.put(f"{PREFIX}{number}", "")

    def lookup(self, number: int) -> tuple[bool, None]:
        with self._server as server:
            return server.get(f"{PREFIX}{number}")[1] is not None, None

    def read(self) -> list[int]:
        with self._server as server:
            server.timeout = 5  # reading all keys takes longer than one request may
            return numbers_in((entry.key, entry.version) for _, entry in server.get_prefix(PREFIX))
