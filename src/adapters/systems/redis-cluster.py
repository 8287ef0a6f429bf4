#!/usr/bin/env python3
# system: Redis Cluster
# install: sudo apt install redis-server python3
# check-options: yes
# nodes: 4
# minimum-nodes: 3
# failover: 5s 25s
# voters: B C
# ports: 6379=redis 16379=redis-bus
# actions: resign force takeover meet follow forget soft-reset hard-reset join remove leave migrate begin-migration load watch erase load-on load-off consume-on consume-off shards-on shards-off starve-on starve-off
# optional-target: resign join consume-on
# required-target: meet follow forget remove migrate begin-migration
# server: [cluster]
# outside-client: yes
# lookup: yes
# variables: REDIS_URL=redis://{host}:6379 REDIS_HOST={host} REDIS_PORT=6379
# variables: REDIS_CLUSTER_NODES={hosts:6379}
# tools: command cli http signal file
# remedy lost-writes: see `cluster-node-timeout` and `min-replicas-to-write`
# remedy lost-on-restart: see `appendonly` and `appendfsync`, and let no master restart without its data
# remedy split-brain: see `min-replicas-to-write`
# remedy downtime: for a quicker failover, see `cluster-node-timeout`
"""A Redis Cluster, of which one shard is measured.

The first three nodes are masters, and the others are replicas. The clients write to one slot, which
at first belongs to A. The other masters have one unused slot each. The client follows MOVED and
ASK, and after an error asks its own node again, or outside the next node. A server that exits is
started again after a second.

Roles:
    leader      accepts a write for the clients' slot
    refusing    is the master of that slot, but refuses writes
    follower    is a replica of that master; `syncing` while it waits for a copy of the data
    witness     is the master of another shard, and so votes
    observer    is any other replica, or a master without slots
    removed     has no slots, and knows no other node
    spare       runs no server until `join` or `meet`

Options:
    --NAME VALUE       a setting of redis.conf. Passwords and ACLs do not lock the clients out.
    shards=N           so many of the nodes are masters. If N is even or 1, give the replicas by
                       name in a scenario, for `follower` and `others` leave them out.
    replicas=spread    deals the replicas out to all shards, in the order of their names: with -n 6,
                       D follows A, E follows B and F follows C. By default all follow A.
                       cluster-require-full-coverage is off unless every shard has a replica.
    after-wipe=new     a node that has lost its disk has a new ID and knows nobody. By default it
                       gets the ID and the table of nodes with which it began.
    slots=even         each master begins with an equal share of the slots
    hostnames=yes      nodes announce their names, and redirect clients to these
    tls=yes            all connections use TLS, with a certificate that lasts for 30 days
    client-hosts=A     the clients write to this address, and follow no MOVED
    consumer=COMMAND   what `consume-on` does: subscribe (default), ssubscribe, blpop or xreadgroup
    E:join=manual      E begins as a spare
    load-mb=N          how much `load` writes

    ringleader -n 6 -- redis-cluster replicas=spread --cluster-node-timeout 5000 --appendonly yes

Actions, where T is the target:
    resign [T]                   CLUSTER FAILOVER on a replica of this master
    force, takeover              CLUSTER FAILOVER FORCE or TAKEOVER on this replica
    meet T, follow T, forget T   CLUSTER MEET, REPLICATE or FORGET on this node
    soft-reset, hard-reset       CLUSTER RESET, on a master after FLUSHALL
    join [T]                     this node meets T, or else the leader, and becomes its replica
    remove T                     all nodes that answer forget T
    leave                        they forget this node, which is reset and becomes a spare
    migrate T                    moves the clients' slot from this master to T, or else its first
    begin-migration T            only marks that slot as migrating and importing
    load                         writes other keys to the clients' slot
    consume-on [T]               until consume-off, a consumer waits at the leader, or always at T
    shards-on, shards-off        in between, this node writes to every shard twice a second

A shard is named after its first master. The log has `shard B is served by E`, `shard B fails: WHY`
and `shard B has lost writes: N`.

`watch` logs how this node sees each member, by the flags of CLUSTER NODES: fail, fail?, handshake,
master, slave or noflags, whichever comes first here. One that is not listed is absent. `erase`
deletes the data under the running server. `load-on` repeats `load` until `load-off`.
"""
import os
import sys
import time

import ringleader_system as rl
from ringleader_system import NODE, NODES

PRODUCT = globals().get("PRODUCT", "Redis")  # the file of Valkey Cluster sets it
SERVER = f"{PRODUCT.lower()}-server"
SLOTS = 16384
SLOT = 158  # of the key `writes`
SHARDS = rl.take_option("shards", 3)
SPREAD = rl.take_option("replicas", "first", "spread") == "spread"
KEEPS_ID = rl.take_option("after-wipe", "same", "new") == "same"
PART, LOAD_MB = rl.take_join_option(), rl.take_load_option()
EVEN = rl.take_option("slots", "first", "even") == "even"
BY_NAME = rl.take_option("hostnames", "no", "yes") == "yes"
NAME_SETTINGS = {"cluster-announce-hostname": NODE, "cluster-preferred-endpoint-type": "hostname"}
TLS, FEED = rl.RedisTls(6379), rl.RedisFeed()
SHORT_SETTINGS = {"cluster-node-timeout": 2000, "min-replicas-max-lag": 2,
                  "repl-diskless-sync-delay": 0}
TIMEOUTS = SHORT_SETTINGS if rl.SHORT else {}


def ask(command, host=NODE, timeout_s=1):
    return rl.ask_redis(host, 6379, command, timeout_s)


def order(command, host=NODE):
    """An operator waits longer than a client."""
    return ask(command, host, timeout_s=5)


def version():
    number = rl.output(SERVER, "--version").partition("v=")[2].split()[0]
    rl.print_version(f"{PRODUCT} {number}", TIMEOUTS)


def first_id(node):
    return f"{NODES.index(node) + 1:02x}" * 20


def first_slots(shard):
    if EVEN:
        return range(shard * SLOTS // SHARDS, (shard + 1) * SLOTS // SHARDS)
    return range(shard - 1, shard) if shard else range(SHARDS - 1, SLOTS)


def first_table(members):
    """The lines of nodes.conf, as `redis-cli --cluster create` would leave them, only sooner."""
    for i, node in enumerate(members):
        if i < SHARDS:
            what = f"master - 0 0 {i + 1} connected {first_slots(i)[0]}-{first_slots(i)[-1]}"
        else:
            shard = i % SHARDS if SPREAD else 0
            what = f"slave {first_id(members[shard])} 0 0 {shard + 1} connected"
        who = f"{first_id(node)} {rl.address_of(node)}:6379@16379"
        yield f"{who} {'myself,' * (node == NODE)}{what}"
    yield f"vars currentEpoch {SHARDS} lastVoteEpoch 0"


def start():
    os.chdir(rl.NODE_DIR)
    rl.require_same({"tls": bool(TLS)})
    rl.begin_as(PART)
    members = rl.began_as("member")
    if not 1 <= SHARDS <= len(members):
        sys.exit(f"invalid option shards={SHARDS}: the cluster begins with {len(members)} members")
    if not os.path.exists("nodes.conf") and NODE in members and (KEEPS_ID or not rl.WAS_READY):
        rl.write_lines("nodes.conf", first_table(members))

    all_have_replicas = SPREAD and len(members) >= 2 * SHARDS
    rl.write_lines("redis.conf", rl.redis_lines({
        "protected-mode": "no", "cluster-enabled": "yes",
        "cluster-require-full-coverage": "yes" if all_have_replicas else "no",
        **TLS.settings(6379), **({"tls-cluster": "yes"} if TLS else {}),
        **TIMEOUTS, **(NAME_SETTINGS if BY_NAME else {}), **rl.redis_options()}))
    sys.exit(rl.run_server([SERVER, "redis.conf"], restart=True))


def can_fail_over():
    return "cluster_state:ok" in ask("CLUSTER INFO") and "link_status:down" not in ask("INFO")


class Entry:
    """A line of CLUSTER NODES. `node` is None if no node has its address."""

    def __init__(self, line, names):
        self.id, address, flags, self.master_id, _, _, self.epoch, _, *slots = line.split()
        self.flags = flags.split(",")
        self.node = NODE if "myself" in self.flags else names.get(address.partition(":")[0])
        bounds = [word.split("-") for word in slots if not word.startswith("[")]
        self.slots = [range(int(pair[0]), int(pair[-1]) + 1) for pair in bounds]
        self.has_slot = any(SLOT in slots for slots in self.slots)


def names_by_address():
    return {rl.address_of(node): node for node in NODES}


def table():
    """The nodes that this one knows, itself first."""
    names = names_by_address()
    entries = [Entry(line, names) for line in ask("CLUSTER NODES").splitlines()]
    return sorted((one for one in entries if "handshake" not in one.flags),
                  key=lambda one: "myself" not in one.flags)


def voters(entries):
    """A failover needs a majority of all masters, of which the shard's own has failed. If their
    number is odd, that is the same as a majority of the others."""
    masters = [one for one in entries if one.slots]
    if len(masters) % 2 and len(masters) > 1:
        masters = [one for one in masters if not one.has_slot]
    names = {one.node for one in masters}
    return f" voters={','.join(sorted(names))}" if names and None not in names else ""


def accepts_writes():
    try:
        ask("DEL {writes}nothing")  # a write that changes nothing
    except rl.Refused as error:
        return str(error).startswith("ASK ")  # the slot is migrating, and still its own
    return True


def role():
    own, *others = entries = table()
    master = next((one for one in entries if one.has_slot), None)
    if own is master:
        return f"{'leader' if accepts_writes() else 'refusing'} {own.epoch}{voters(entries)}"

    if own.slots:
        word = "witness"
    elif master and own.master_id == master.id:
        word = "syncing" if rl.redis_lacks_data(NODE, 6379) else "follower"
    else:
        word = "observer" if others else "removed"
    return f"{word} {master.epoch} {master.node or '-'}{voters(entries)}" if master else word


def view():
    flags = "fail", "fail?", "handshake", "master", "slave"
    return {entry.node: next((flag for flag in flags if flag in entry.flags), "noflags")
            for entry in table()}


def state():
    rl.report_roles(role, can_fail_over, first_life_only=True)


class Client:
    def __init__(self, hosts=rl.HOME, send=ask):
        self.entry, self.master, self.send = rl.Link(lambda host: host, hosts), None, send

    def ask(self, command):
        """Afterwards `master` is the node that has answered, or has passed it on with ASK."""
        with self.entry as entry:
            host, self.master = self.master or entry, None
            try:
                answer = self.ask_owner(command, host)
            except rl.Refused as error:
                host = redirection(error, "MOVED ")
                answer = self.ask_owner(command, host)
        self.master = host
        return answer

    def ask_owner(self, command, host):
        try:
            return self.send(command, host)
        except rl.Refused as error:
            importer = redirection(error, "ASK ")
        self.send("ASKING", importer)
        return self.send(command, importer)


def redirection(error, kind):
    if not str(error).startswith(kind):
        raise error
    return str(error).split()[2].rpartition(":")[0]


def write():
    client, fixed = Client(), rl.ClientLink(lambda host: host, [])

    def put(number):
        if rl.FIXED_HOSTS:
            with fixed as host:
                FEED.put(lambda command: ask(command, host), number)
            return host

        FEED.put(client.ask, number)
        rl.note_writable(client.master)
        return client.master

    rl.answer_writes(put)


def lookup():
    client = Client()

    def find(number):
        if not rl.OUTSIDE:
            client.master = None  # its own node answers if it takes itself for the master
        return client.ask(f"SISMEMBER writes {number}") == "1", client.master

    rl.answer_lookups(find)


def read():
    rl.print_numbers(Client().ask("SMEMBERS writes"))


def resign():
    own, *others = table()
    if not own.slots:
        sys.exit(f"{NODE} is not the master of a shard")
    replicas = [one.node for one in others if one.flags == ["slave"] and one.master_id == own.id]
    heirs = rl.successors(node for node in NODES if node in replicas)
    if not heirs:
        sys.exit(f"{NODE} has no working replica")
    ask("CLUSTER FAILOVER", heirs[0])
    return f"{heirs[0]} has begun a manual failover"


def force():
    ask("CLUSTER FAILOVER FORCE")
    return f"{NODE} asks for votes, without waiting for its master"


def takeover():
    ask("CLUSTER FAILOVER TAKEOVER")
    return f"{NODE} has made itself the master"


def id_of(node):
    for one in table():
        if one.node == node:
            return one.id
    raise rl.Refused(f"{NODE} does not know {node}")


def id_to_forget():
    """The first entry of a node that has come back with a new ID has lost its address."""
    first = first_id(rl.TARGET)
    return first if any(one.id == first for one in table()) else id_of(rl.TARGET)


def meet(other=rl.TARGET):
    if rl.SPARE:
        rl.end_spare()
    rl.wait_until(table, timeout_s=30)
    order(f"CLUSTER MEET {rl.address_of(other)} 6379")
    if not rl.wait_until(lambda: id_of(other), timeout_s=15):
        sys.exit(f"{other} does not answer")
    return f"{NODE} has met {other}"


def follow(master=rl.TARGET):
    order(f"CLUSTER REPLICATE {id_of(master)}")
    return f"{NODE} is a replica of {master}"


def find_leader():
    client = Client(rl.PEERS)
    if not rl.wait_until(lambda: client.ask("EXISTS writes"), timeout_s=10):
        raise rl.Failed("no master serves the clients' slot")
    return names_by_address().get(client.master, client.master)


def join():
    master = rl.TARGET or find_leader()
    meet(master)
    return follow(master)


def forget():
    order(f"CLUSTER FORGET {id_to_forget()}")
    return f"{NODE} has forgotten {rl.TARGET}"


def forget_everywhere(node, node_id):
    done = [other for other in NODES
            if other != node and rl.attempt(ask, f"CLUSTER FORGET {node_id}", other)]
    if not done:
        sys.exit(f"no node has forgotten {node}")
    return f"{node} is forgotten by {', '.join(done)}"


def remove():
    return forget_everywhere(rl.TARGET, id_to_forget())


def leave():
    own = table()[0]
    if own.slots:
        sys.exit(f"{NODE} still has slots: use `resign` or `migrate` first")
    said = forget_everywhere(NODE, own.id)
    hard_reset()
    rl.become_spare()
    return said


def reset(manner):
    if "master" in table()[0].flags:
        order("FLUSHALL")
    order(f"CLUSTER RESET {manner}")
    return f"{NODE} is an empty master that knows no other node"


def soft_reset():
    return reset("SOFT")


def hard_reset():
    return reset("HARD")


def open_slot():
    own = table()[0]
    if not own.slots:
        sys.exit(f"{NODE} has no slots")
    slot = SLOT if own.has_slot else own.slots[0][0]
    order(f"CLUSTER SETSLOT {slot} IMPORTING {own.id}", rl.TARGET)
    order(f"CLUSTER SETSLOT {slot} MIGRATING {id_of(rl.TARGET)}")
    return slot


def begin_migration():
    return f"slot {open_slot()} is migrating to {rl.TARGET}"


def migrate():
    slot, heir = open_slot(), id_of(rl.TARGET)
    login = f"AUTH2 {rl.REDIS_USER} -" * (rl.REDIS_USER in order("ACL USERS", rl.TARGET))
    while keys := order(f"CLUSTER GETKEYSINSLOT {slot} 10"):
        order(f'MIGRATE {rl.address_of(rl.TARGET)} 6379 "" 0 4000 {login} KEYS {" ".join(keys)}')

    order(f"CLUSTER SETSLOT {slot} NODE {heir}", rl.TARGET)
    rl.attempt(order, f"CLUSTER SETSLOT {slot} NODE {heir}")  # it may be a replica by now
    return f"slot {slot} has moved to {rl.TARGET}"


def load():
    client = Client(send=order)
    return rl.load(LOAD_MB, lambda key, text: client.ask(f"SET {{writes}}{key} {text}"))


def key_in(slots):
    import binascii
    import itertools
    keys = (f"counter-{NODE}-{number}" for number in itertools.count())
    return next(key for key in keys if binascii.crc_hqx(key.encode(), 0) % SLOTS in slots)


def write_to_shards():
    """Each shard has a counter. If that goes back, acknowledged increments are lost."""
    shards = [(name, Client(), key_in(first_slots(i)))
              for i, name in enumerate(rl.began_as("member")[:SHARDS])]
    counts = {}
    while True:
        for name, client, key in shards:
            try:
                count = int(client.ask(f"INCR {key}"))
            except rl.failures() as error:
                rl.log_line(f"shard {name} fails: {error}")
                continue

            if (lost := counts.get(name, 0) + 1 - count) > 0:
                rl.log_line(f"shard {name} has lost writes: {lost}")
            counts[name] = count
            master = names_by_address().get(client.master, client.master)
            rl.log_line(f"shard {name} is served by {master}")
        time.sleep(0.5)


def send_command(text):
    """The tool `command`, in which {target-id} is the target's ID in the cluster."""
    if "{target-id}" in text:
        text = text.replace("{target-id}", id_of(rl.TARGET))
    return rl.redis_tool(6379)(text)


rl.main(version, start, state, write, lookup, read, resign, force, takeover, meet, follow,
        forget, soft_reset, hard_reset, join, remove, leave, migrate, begin_migration, load,
        rl.watch_action(view), rl.erase_action("*.rdb", "appendonly*"),
        *rl.steady_load_actions(load), *FEED.actions(find_leader),
        *rl.background_actions("shards", write_to_shards),
        rl.server_verb(),
        tools={"command": send_command,
               "cli": rl.program_tool(f"{PRODUCT.lower()}-cli", *TLS.cli_flags)})
