"""Adapter for Redis Cluster."""

import os
from collections.abc import Iterable, Iterator, Mapping, Sequence
from dataclasses import replace

from ringleader import Client, Cost, Failed, Option, Refused, Role, UsageError, action
from ringleader.assignment import FileKind
from ringleader.client import Connection, PrimaryClient
from ringleader.config import Reason
from ringleader.errors import attempt, wait_until
from ringleader.formats.redis import (
    SERVER_FILE,
    Directive,
    directives,
    filter_directives,
    master_address,
    value_of,
)
from ringleader.membership import (
    activate_spare,
    choose_successor,
    register_as,
    registered_as,
    spare_option,
)
from ringleader.network import is_listening
from ringleader.node import (
    CLIENT_HOSTS,
    HAS_MOVABLE_ADDRESSES,
    NODE,
    NODE_DIR,
    NODES,
    PEERS,
    SPARE,
    USE_SHORT_TIMEOUTS,
    WAS_READY,
    address_of,
    node_at,
    write_lines,
)
from ringleader.server import Server
from ringleader.settings import seconds
from ringleader.shared.redis import PORT, RedisBase, initial_id, ip_of, raise_startup_error

BUS_PORT = 16379
SLOTS = 16384
SLOT = 158  # the hash slot of the clients' key


class Entry:
    """A line of CLUSTER NODES from `host`. `node` is None for an unknown address."""

    def __init__(self, line: str, host: str) -> None:
        self.id, address, flags, self.master_id, _, _, self.epoch, _, *slots = line.split()
        self.flags = flags.split(",")
        self.is_failing = bool({"fail", "fail?"} & {*self.flags})
        self.node = host if "myself" in self.flags else node_at(ip_of(address.partition(":")[0]))

        self._bounds = [word.split("-") for word in slots if not word.startswith("[")]
        self.has_slots = bool(self._bounds)
        self.is_leader = self.serves(SLOT)

    def serves(self, slot: int) -> bool:
        return any(int(pair[0]) <= slot <= int(pair[-1]) for pair in self._bounds)


def voters(entries: Sequence[Entry]) -> list[str]:
    """Returns the voting masters. A failover needs a majority of all masters, including the failed
    one. For an odd count, that equals a majority of the others."""
    masters = [item for item in entries if item.has_slots]
    if len(masters) % 2 and len(masters) > 1:
        masters = [item for item in masters if not item.is_leader]

    names = [item.node for item in masters if item.node]
    return sorted(set(names)) if len(names) == len(masters) else []


class RedisCluster(RedisBase):
    """A Redis Cluster, of which one shard is measured.

    The first three nodes are masters, and the others are replicas. A begins with all slots but one
    for each other master. A server that exits is restarted after a second. Without a redis.conf,
    cluster-require-full-coverage is off while a shard has no replica. With one, the loss of such a
    shard stops all others by default: `-n 6` and replicas=spread give each shard a replica.

    Our client writes to one slot. After a failure it asks its own node for that slot's master, and
    connects to the address or host name in the reply. For `reschedule` without a redis.conf, each
    node starts with its current address in cluster-announce-ip, as is usual in a container.

        ringleader survey redis-cluster --config redis.conf
        ringleader -n 6 -- redis-cluster replicas=spread --cluster-node-timeout 5000

    Roles:
        leader      accepts a write for the clients' slot
        refusing    is the master of that slot, but refuses writes
        follower    is a replica of that master; `syncing` or `disconnected` unless its link is up
        witness     is the master of another shard, and so votes
        observer    is any other replica, or a master without slots
        removed     has no slots, and knows no other node, as after a `wipe`
    """

    title = "Redis Cluster"
    config_kinds = (SERVER_FILE,)
    nodes = 4
    minimum_nodes = 3
    voters = ("B", "C")
    has_durable_terms = False  # a node reports the epoch of the master that it knows
    ports = {PORT: "redis", BUS_PORT: "bus"}
    server_pattern = "[cluster]"
    reported = ("cluster-node-timeout", "cluster-require-full-coverage", *RedisBase.reported)
    procedures = {"wipe": "join"}
    is_thread_safe = True
    cost = Cost(millicores=25, memory_mib=45, disk_mib=1)
    detector_timeout = "cluster-node-timeout"
    advice = replace(
        RedisBase.advice,
        lost_writes=f"see `cluster-node-timeout`; {RedisBase.advice.lost_writes}",
        downtime="for a quicker failover, see `cluster-node-timeout`",
        no_majority="add a shard, because only masters vote",
        app_blocked="Set timeouts for connecting and for each response.",
        app_silent_node="Use the driver's cluster client with the addresses of several nodes, and "
        "let it refresh its map of slots after each failure.",
    )

    shards = Option(
        3,
        "the number of masters. If that is even or 1, name the replicas in a scenario, "
        "as `follower` and `others` omit them.",
    )
    replicas = Option(
        "first", "all replicas follow A, or are spread over the shards", choices=("spread",)
    )
    spare = spare_option()

    def __init__(self, words: Sequence[str] = ()) -> None:
        super().__init__(words)
        for file in self.config.all_files(SERVER_FILE):
            if value_of(filter_directives(file), "cluster-enabled").lower() == "no":
                raise file.error(
                    f"a file with `cluster-enabled no` is for the system {self.product.lower()}"
                )
            if master_address([file]):  # which a server in cluster mode rejects
                file.mark_dropped("replicaof", Reason.BEHAVIOUR)
        self.list_defaults(["cluster-enabled"], (line.name for line in self.user_config))

    def failover_s(self) -> float:
        configured = value_of(self.server_lines(), "cluster-node-timeout")
        timeout = self.effective_settings.get("cluster-node-timeout") or configured or 15_000
        return 1.5 * seconds(timeout, unit_s=0.001) + 2

    def cluster_variables(self) -> Mapping[str, str]:
        return {"REDIS_CLUSTER_NODES": f"{{hosts:{PORT}}}"}

    def cli_flags(self) -> Sequence[str]:
        return ("-c",)  # follow redirects

    # ---- starting ----

    def server_lines(self) -> list[Directive]:
        return (
            directives({"cluster-node-timeout": 2000} if USE_SHORT_TIMEOUTS else {})
            + super().server_lines()
        )

    def host_forms(self, kind: FileKind, node: str = NODE) -> dict[str, bool]:
        if HAS_MOVABLE_ADDRESSES and not self.config_files:
            return {"cluster-announce-ip": False}
        return super().host_forms(kind, node)

    def _initial_shard(self, index: int) -> int:
        """Returns the shard of the member with this index."""
        return index % self.shards if index < self.shards or self.replicas == "spread" else 0

    def _initial_table(self, members: Sequence[str]) -> Iterator[str]:
        """Yields nodes.conf as `redis-cli --cluster create` would, but faster."""
        for i, node in enumerate(members):
            if i < self.shards:
                slots = i - 1 if i else f"{self.shards - 1}-{SLOTS - 1}"
                state = f"master - 0 0 {i + 1} connected {slots}"
            else:
                shard = self._initial_shard(i)
                state = f"slave {initial_id(members[shard])} 0 0 {shard + 1} connected"

            address = f"{initial_id(node)} {address_of(node)}:{PORT}@{BUS_PORT}"
            yield f"{address} myself,{state}" if node == NODE else f"{address} {state}"
        yield f"vars currentEpoch {self.shards} lastVoteEpoch 0"

    def check_options(self) -> None:
        if NODE in NODES[self.shards :]:
            self.check_replica_login()

    def start(self) -> int:
        os.chdir(NODE_DIR)
        register_as("spare" if self.spare else "member")
        members = registered_as("member")
        if not 1 <= self.shards <= len(members):
            raise UsageError(
                f"invalid option shards={self.shards}: there are {len(members)} members"
            )

        if not WAS_READY and not (NODE_DIR / "nodes.conf").exists():
            write_lines(NODE_DIR / "nodes.conf", self._initial_table(members))

        all_have_replicas = self.replicas == "spread" and len(members) >= 2 * self.shards
        keeps_default = all_have_replicas or self.config.files(SERVER_FILE)
        lines = [
            "cluster-enabled yes",
            *([] if keeps_default else ["cluster-require-full-coverage no"]),
            *self.announcing_lines(SERVER_FILE),
            *self.server_lines(),
            *self.listening_lines(PORT),
        ]
        write_lines(NODE_DIR / "redis.conf", lines)
        self.check_directives()
        command = [self.program, "redis.conf"]
        return Server(
            command, "always", config_error=raise_startup_error, on_line=self.watch_log
        ).run()

    # ---- monitoring ----

    def cluster(self, *words: object, host: str = NODE) -> str:
        """Runs a CLUSTER subcommand, and returns the raw reply."""
        return str(self.connection(host).execute_command("CLUSTER", *words))

    def table(self, host: str = NODE) -> list[Entry]:
        """Returns the nodes that this host knows, itself first."""
        entries = [Entry(line, host) for line in self.cluster("NODES", host=host).splitlines()]
        known = [item for item in entries if "handshake" not in item.flags]
        return sorted(known, key=lambda item: "myself" not in item.flags)

    def can_fail_over(self) -> bool:
        is_linked = self.connection().info("replication").get("master_link_status") != "down"
        return is_linked and "cluster_state:ok" in self.cluster("INFO")

    def role(self) -> Role:
        myself, *others = entries = self.table()
        master = next((item for item in entries if item.is_leader), None)
        if myself is master:
            offset = self.connection().info("replication")["master_repl_offset"]
            return Role(self.master_role(), myself.epoch, voters=voters(entries), position=offset)

        if myself.has_slots:
            role = Role("witness")
        elif master and myself.master_id == master.id:
            role = self.replica_role()
        else:
            role = Role("observer" if others else "removed")
        if not master:
            return role
        return Role(role.name, master.epoch, master.node, voters(entries), role.position)

    def holds_data(self) -> bool:
        """Returns false only for a node of another shard, not for a node without a shard."""
        myself, *_ = entries = self.table()
        shard = myself.id, myself.master_id
        return not any(
            item.id in shard and item.has_slots and not item.is_leader for item in entries
        )

    def read_local(self) -> Iterable[int]:
        # Otherwise a replica would redirect to its master.
        self.admin_connection().execute_command("READONLY")
        return super().read_local()

    def check_replication(self) -> None:
        super().check_replication()
        if "cluster_state:ok" not in self.cluster("INFO"):
            raise Failed("its cluster_state is not ok")

        # A master votes only for a node that it knows as a replica of the failed master.
        myself, *others = self.table()
        for peer in others:
            if not peer.node or not is_listening(address_of(peer.node), PORT):
                continue
            seen = next((item for item in self.table(peer.node) if item.id == myself.id), None)
            if not seen or seen.master_id != myself.master_id or seen.is_failing:
                raise Failed(f"{peer.node} does not know its current state")
            if peer.is_failing:
                raise Failed(f"it regards {peer.node} as failed")

    def client(self) -> Client:
        return SlotClient(self)

    # ---- actions ----

    def _id_of(self, node: str) -> str:
        for item in self.table():
            if item.node == node:
                return item.id
        raise Refused(f"{NODE} does not know {node}")

    @action
    def resign(self, target: str | None = None) -> str:
        """CLUSTER FAILOVER on a replica of this master"""
        myself, *others = self.table()
        if not myself.has_slots:
            raise Refused(f"{NODE} is not the master of a shard")

        eligible = [
            item.node for item in others if item.flags == ["slave"] and item.master_id == myself.id
        ]
        replica = choose_successor((node for node in NODES if node in eligible), target)
        self.cluster("FAILOVER", host=replica)
        return f"{replica} has begun a manual failover"

    @action
    def takeover(self) -> str:
        """CLUSTER FAILOVER TAKEOVER on this replica, which needs no votes"""
        self.cluster("FAILOVER", "TAKEOVER")
        return f"{NODE} has made itself the master"

    def _master_of_own_shard(self) -> str | None:
        """Returns the node that reports itself as the master of this node's initial shard."""
        members = registered_as("member")
        shard = self._initial_shard(members.index(NODE)) if NODE in members else 0
        slot = shard - 1 if shard else SLOT
        tables = filter(None, (attempt(self.table, peer) for peer in PEERS))
        return next((myself.node for myself, *_ in tables if myself.serves(slot)), None)

    def _forget_lost_ids(self) -> None:
        """A node loses its address in the others' tables when a new ID answers there."""
        for peer in PEERS:
            for item in attempt(self.table, peer) or ():
                if "noaddr" in item.flags and not item.has_slots:
                    attempt(self.cluster, "FORGET", item.id, host=peer)

    @action
    def join(self, target: str | None = None) -> str:
        """CLUSTER MEET and REPLICATE, by default with the master of this node's shard, and CLUSTER
        FORGET for the IDs of wiped nodes

        A node without its nodes.conf is a new node: see "Add a new node as a replica" in "Scale
        with Redis Cluster"."""
        if SPARE:
            activate_spare()
        wait_until(self.table, timeout_s=30)
        target = target or wait_until(self._master_of_own_shard, timeout_s=2 * self.failover_s())
        if not target:
            raise Failed("no node is the master of its shard")

        self._forget_lost_ids()
        self.cluster("MEET", address_of(target), PORT)
        if not (master_id := wait_until(lambda: self._id_of(target), timeout_s=15)):
            raise Failed(f"{target} does not answer")
        self.cluster("REPLICATE", master_id)
        return f"{NODE} is a replica of {target}"

    @action
    def remove(self, target: str) -> str:
        """CLUSTER FORGET on all other reachable nodes"""
        node_id = self._id_of(target)
        others = [node for node in NODES if node != target]
        done = [node for node in others if attempt(self.cluster, "FORGET", node_id, host=node)]
        if not done:
            raise Failed(f"no node has forgotten {target}")
        return f"{target} is forgotten by {', '.join(done)}"


class SlotClient(PrimaryClient):
    def __init__(self, system: RedisCluster) -> None:
        super().__init__(system.connect, CLIENT_HOSTS)
        self._system = system

    def connect_to_primary(self, host: str) -> Connection:
        """Uses the endpoint that `host` tells clients. An empty one means `host` itself."""
        slots = self._system.connection(host).execute_command("CLUSTER", "SLOTS")
        for first, last, (endpoint, *_), *_ in slots:
            if first <= SLOT <= last:
                return self.connect(endpoint or host)
        raise Refused("no master serves the clients' slot")

    def is_local_primary(self) -> bool:
        return self._system.table()[0].is_leader

    def read(self) -> Iterable[int]:
        return self.connect_to_primary(NODE).numbers()
