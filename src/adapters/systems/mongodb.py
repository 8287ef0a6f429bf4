#!/usr/bin/env python3
# system: MongoDB replica set
# install: micromamba create -y -p ~/.local/share/ringleader/mongodb -c conda-forge mongodb pymongo
# check-options: yes
# nodes: 3
# minimum-nodes: 2
# failover: 6s 25s
# ports: 27017=mongodb
# actions: resign step-up freeze unfreeze follow join leave remove force-reconfig lock unlock load watch erase consume-on consume-off starve-on starve-off
# optional-target: resign
# required-target: follow remove
# kinds: arbiter
# server: mongod --replSet
# outside-client: yes
# lookup: yes
# variables: MONGODB_URI=mongodb://{hosts:27017}/?replicaSet=ring
# variables: MONGO_URI=mongodb://{hosts:27017}/?replicaSet=ring
# variables: MONGO_URL=mongodb://{hosts:27017}/?replicaSet=ring
# tools: mongo http signal file
# remedy lost-writes: see the write concern, `w=majority` with `journal=true`
# remedy downtime: for a quicker failover, see `electionTimeoutMillis`
"""A MongoDB replica set.

A node counts as the leader if `hello` says that it is writable. rs.status() is not used, because it
reports PRIMARY up to 10 s earlier.
The client is pymongo. It knows all nodes, and inserts one document for each write.
It reads from the primary.

Roles: leader, candidate (elected, but not yet writable), follower, observer (a secondary without a
vote), witness (one with a vote and priority 0), arbiter, syncing, rollback, recovering, removed,
exited, and spare.

Options:
    --NAME=VALUE           a flag of mongod
    NAME=VALUE             a setting of the replica set: electionTimeoutMillis, chainingAllowed,
                           heartbeatIntervalMillis, heartbeatTimeoutSecs, catchUpTimeoutMillis or
                           catchUpTakeoverDelayMillis. Any other name is for the connection string,
                           such as w, journal, retryWrites, readPreference and timeoutMS.
    B:member.NAME=VALUE    a field of B as a member: priority, votes, hidden, secondaryDelaySecs
    D:join=manual          D begins as a spare, which runs no mongod
    load-mb=N              how much `load` writes
    client-hosts=A         the clients write with a direct connection to this member

    ringleader -- mongodb w=1 electionTimeoutMillis=5000 --setParameter=enableFlowControl=false

Actions, where T is the target:
    resign [T]          rs.stepDown(), with a target after rs.freeze() on the rest
    step-up             replSetStepUp: this secondary calls an election
    freeze, unfreeze    rs.freeze() for a day, and its end
    follow T            rs.syncFrom()
    join                rs.add() for this spare or removed node
    remove T, leave     rs.remove() for T, or for this node, which is a spare then
    force-reconfig      rs.reconfig() with force, to those members that this one takes for healthy
    lock, unlock        db.fsyncLock(), as for a backup, and db.fsyncUnlock()
    load                inserts other documents
    consume-on          until consume-off, a client follows a change stream, and resumes it

`watch` logs how this node sees each member, by rs.status(): down, or a state such as primary,
secondary, startup2, recovering or rollback. One that is not listed is absent. `erase` deletes the
data under the running server.
"""
import contextlib
import json
import subprocess
import sys
import time

from pymongo import MongoClient, errors, monitoring, uri_parser

import ringleader_system as rl
from ringleader_system import MEMBERS, NODE, NODES

SETTINGS = ("electionTimeoutMillis", "heartbeatIntervalMillis", "heartbeatTimeoutSecs",
            "catchUpTimeoutMillis", "catchUpTakeoverDelayMillis", "chainingAllowed")
SHORT = ["electionTimeoutMillis=2000", "heartbeatIntervalMillis=500", "heartbeatTimeoutSecs=2",
         "--setParameter=shutdownTimeoutMillisForSignaledShutdown=1000",
         "heartbeatFrequencyMS=1000", "connectTimeoutMS=2000"]
MEMBER_FIELDS = rl.take_prefixed("member.")
PART, LOAD_MB = rl.take_join_option(), rl.take_load_option()
OPTIONS = ["timeoutMS=2000", *(SHORT if rl.SHORT else []), *rl.OPTIONS]
FLAGS = [word for word in OPTIONS if word.startswith("-")]
VALUES = dict(word.partition("=")[::2] for word in OPTIONS if word not in FLAGS)
PARAMETERS = "".join(f"&{key}={value}" for key, value in VALUES.items() if key not in SETTINGS)
URI = f"mongodb://{','.join(NODES)}/?replicaSet=ring{PARAMETERS}"
ROLES = {1: "candidate", 2: "follower", 5: "syncing", 7: "arbiter", 9: "rollback"}  # by myState
rl.add_failures(errors.PyMongoError)


def version():
    rl.print_version("MongoDB " + rl.output("mongod", "--version").split()[2][1:],
                     [option.replace("--setParameter=", "") for option in OPTIONS])


def member_path(node):
    return f"{rl.SHARED_DIR}/member-{node}"


def as_member():
    return {"_id": rl.NUMBER - 1, "host": NODE, "arbiterOnly": NODE not in MEMBERS, **MEMBER_FIELDS}


def node_of(host):
    return host.split(":")[0].upper()


def initiator():
    """It has to be able to lead."""
    for node in rl.began_as("member"):
        if json.loads(rl.read_text(member_path(node))).get("priority") != 0:
            return node
    sys.exit("all members have priority 0")


def initiate(mongod, settings):
    admin = MongoClient(directConnection=True, serverSelectionTimeoutMS=500).admin
    members = [json.loads(rl.read_text(member_path(node)))
               for node in rl.began_as("member", "arbiter")]
    while mongod.poll() is None:
        try:
            admin.command("replSetInitiate", dict(_id="ring", members=members, settings=settings))
        except errors.ConnectionFailure:
            pass
        except errors.OperationFailure as error:
            if error.details["codeName"] == "AlreadyInitialized":
                break
            if error.details["codeName"] == "InvalidReplicaSetConfig":
                mongod.kill()
                sys.exit(error.details["errmsg"])
        time.sleep(0.2)
    admin.client.close()


def last_flags():
    """Returns them by name, because mongod refuses one that is repeated."""
    return {flag.rsplit("=", 1)[0]: flag for flag in FLAGS}


def set_settings():
    return {key: json.loads(value) for key, value in VALUES.items() if key in SETTINGS}


def server_command():
    command = ["mongod", "--replSet=ring", "--bind_ip_all", "--dbpath", rl.NODE_DIR,
               *last_flags().values()]
    for ours in ("--nounixsocket", "--wiredTigerCacheSizeGB=0.25",
                 "--networkMessageCompressors=disabled"):  # so that packets can be named
        if not any(flag.startswith(ours.split("=")[0]) for flag in FLAGS):
            command.append(ours)
    return command


def check_options():
    try:
        uri_parser.parse_uri(URI)
        set_settings()
        subprocess.run([*server_command(), "--outputConfig"], capture_output=True, text=True,
                       check=True)
    except (ValueError, errors.ConfigurationError) as error:
        sys.exit(f"invalid option: {error}")
    except subprocess.CalledProcessError as error:
        sys.exit(error.stderr.partition("\n")[0] or f"mongod refuses {' '.join(rl.OPTIONS)}")


def start():
    settings = set_settings()
    rl.write_lines(member_path(NODE), [json.dumps(as_member())])
    rl.require_same(settings)
    rl.begin_as(PART)
    on_start = (lambda mongod: initiate(mongod, settings)) if NODE == initiator() else None
    sys.exit(rl.run_server(server_command(), on_start=on_start))


def view():
    with MongoClient(directConnection=True, timeoutMS=2000) as client:
        members = client.admin.command("replSetGetStatus")["members"]
    return {node_of(one["name"]): one["stateStr"] if one["health"] else "down" for one in members}


def state():
    admin = MongoClient(directConnection=True, serverSelectionTimeoutMS=0,
                        heartbeatFrequencyMS=500).admin

    def can_fail_over():
        members = admin.command("replSetGetStatus")["members"]
        return "primary" in admin.command("hello") and all(
            member["state"] in (1, 2, 7) for member in members)

    voters, config_version = "", None

    def role():
        nonlocal voters, config_version
        try:
            status, hello = admin.command("replSetGetStatus"), admin.command("hello")
        except errors.OperationFailure as error:
            return "removed" if error.details["codeName"] == "InvalidReplicaSetConfig" else None

        if hello.get("setVersion") != config_version:
            members = admin.command("replSetGetConfig")["config"]["members"]
            names = sorted(node_of(one["host"]) for one in members if one["votes"])
            voters = f" voters={','.join(names)}" if voters or names != NODES else ""
            config_version = hello.get("setVersion")
        if hello["isWritablePrimary"]:
            return f"leader {int(str(hello['electionId'])[8:], 16)}{voters}"

        word = ROLES.get(status["myState"], "recovering")
        if word == "follower" and hello.get("passive"):
            word = "observer" if voters and NODE not in voters else "witness"
        leader = node_of(hello.get("primary", "-"))
        return f"{word} {max(0, status['term'])} {'-' if leader == NODE else leader}{voters}"

    rl.report_roles(role, can_fail_over)


class LastAnswer(monitoring.CommandListener):
    """Tells which node has answered; the client's idea of the primary may be newer."""
    started = failed = lambda self, event: None

    def succeeded(self, event):
        self.member = event.connection_id[0].upper()


def direct_client(host, listener):
    return MongoClient(f"mongodb://{host}/?directConnection=true{PARAMETERS}",
                       event_listeners=[listener])


def write():
    last = LastAnswer()
    cluster = contextlib.nullcontext(MongoClient(URI, event_listeners=[last]))
    fixed = rl.ClientLink(lambda host: direct_client(host, last), [])

    def put(number):
        with fixed if rl.FIXED_HOSTS else cluster as client:
            if not client.ring.writes.insert_one({"_id": number}).acknowledged:
                raise rl.Failed("w=0 asks for no answer")
        rl.note_writable(last.member)
        return last.member

    rl.answer_writes(put)


def lookup():
    last = LastAnswer()
    cluster = MongoClient(URI, event_listeners=[last])
    local = NODE in MEMBERS and direct_client(NODE, last)

    def find(number):
        is_here = local and rl.attempt(lambda: local.admin.command("hello")["isWritablePrimary"])
        row = (local if is_here else cluster).ring.writes.find_one({"_id": number})
        return row is not None, last.member

    rl.answer_lookups(find)


def read():
    """A primary that has a successor cannot answer a linearizable read."""
    client = MongoClient(NODES, replicaSet="ring", readConcernLevel="linearizable", timeoutMS=5000)
    rl.print_numbers(row["_id"] for row in client.ring.writes.find(batch_size=10**6))


class ChangeStream:
    """Resumes after the last change that it has seen."""
    token = None

    def receive(self, _):
        with MongoClient(URI, timeoutMS=0) as client:
            inserts = [{"$match": {"operationType": "insert"}}]
            for change in client.ring.writes.watch(inserts, resume_after=self.token):
                self.token = change["_id"]
                yield change["documentKey"]["_id"]


def freeze_rivals(admin, barred_s):
    """Keeps all secondaries but the target from standing for election."""
    secondaries = {node_of(member["name"])
                   for member in admin.command("replSetGetStatus")["members"]
                   if member["stateStr"] == "SECONDARY"}
    for rival in secondaries.difference(rl.successors(secondaries)):
        with MongoClient(rival, directConnection=True, timeoutMS=2000) as client:
            client.admin.command("replSetFreeze", barred_s)


def resign():
    """It then stands for no election for 60 s, or for 5 s with short timeouts."""
    barred_s, catch_up_s = (5, 2) if rl.SHORT else (60, 10)
    admin = MongoClient(directConnection=True, serverSelectionTimeoutMS=2000).admin
    try:
        if rl.TARGET and admin.command("hello")["isWritablePrimary"]:
            freeze_rivals(admin, barred_s)
        admin.command("replSetStepDown", barred_s, secondaryCatchUpPeriodSecs=catch_up_s)
    except errors.OperationFailure as error:
        sys.exit(error.details["errmsg"])
    return f"{NODE} has stepped down"


def order(*command, at_primary=False, **fields):
    where = {"host": NODES, "replicaSet": "ring"} if at_primary else {"directConnection": True}
    with MongoClient(serverSelectionTimeoutMS=20000, **where) as client:
        try:
            return client.admin.command(*command, **fields)
        except errors.OperationFailure as error:
            raise rl.Failed(error.details["errmsg"]) from error


def step_up():
    """It loses whenever it lacks the latest write, so it tries again."""
    if not rl.wait_until(lambda: order("replSetStepUp"), timeout_s=10):
        order("replSetStepUp")
    return f"{NODE} is elected"


def freeze():
    order("replSetFreeze", 24 * 3600)
    return f"{NODE} stands for no election"


def unfreeze():
    order("replSetFreeze", 0)
    return f"{NODE} stands for elections again"


def follow():
    order("replSetSyncFrom", f"{rl.TARGET}:27017")
    return f"{NODE} was asked to replicate from {rl.TARGET}"


def change_members(removed=(), added=(), force=False):
    config = order("replSetGetConfig", at_primary=not force)["config"]
    members = [*(one for one in config["members"] if node_of(one["host"]) not in removed), *added]
    config.update(members=members, version=config["version"] + 1)
    order("replSetReconfig", config, force=force, at_primary=not force)
    return f"the members are {', '.join(node_of(one['host']) for one in members)}"


def join():
    if rl.SPARE:
        rl.end_spare()
    rl.wait_until(lambda: rl.listens(NODE, 27017))
    return change_members(added=[as_member()])


def remove():
    return change_members(removed=[rl.TARGET])


def leave():
    said = change_members(removed=[NODE])
    rl.become_spare()
    return said


def force_reconfig():
    members = order("replSetGetStatus")["members"]
    lost = [node_of(one["name"]) for one in members if not one["health"]]
    return change_members(removed=lost, force=True)


def lock():
    order("fsync", lock=True)
    return f"{NODE} is locked against writes"


def unlock():
    order("fsyncUnlock")
    return f"{NODE} is unlocked"


def load():
    documents = MongoClient(NODES, replicaSet="ring", w=1).ring.load
    return rl.load(LOAD_MB, lambda key, text: documents.insert_one({"_id": key, "text": text}))


def send_command(text):
    """The tool `mongo`: DATABASE JSON."""
    from bson import json_util
    database, _, command = text.partition(" ")
    with MongoClient(directConnection=True, serverSelectionTimeoutMS=5000) as client:
        document = rl.parse_json(command, object_hook=json_util.object_hook)
        return rl.as_text(client[database].command(document))


rl.main(version, check_options, start, state, write, lookup, read, resign, step_up, freeze,
        unfreeze, follow, join, leave, remove, force_reconfig, lock, unlock, load,
        rl.watch_action(view), rl.erase_action("*.wt", "WiredTiger*", "journal"),
        *rl.consumer_actions(ChangeStream().receive),
        rl.server_verb(),
        tools={"mongo": send_command})
