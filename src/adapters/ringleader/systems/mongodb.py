"""Adapter for a MongoDB replica set."""

import json
from collections import Counter
from collections.abc import Iterable, Mapping, Sequence
from functools import cached_property
from pathlib import Path
from typing import Any
from urllib.parse import quote, urlencode

from ringleader import Advice, Client, Cost, Failed, Library, Role, System, UsageError, action
from ringleader.errors import attempt, wait_until
from ringleader.formats.mongodb import MONGOD_FILE, filter_settings, flatten
from ringleader.membership import (
    activate_spare,
    become_spare,
    choose_successor,
    register_as,
    registered_as,
    require_same_settings,
    spare_option,
)
from ringleader.network import is_listening
from ringleader.node import (
    KIND,
    MEMBERS,
    NODE,
    NODE_DIR,
    NODES,
    NUMBER,
    RUN_DIR,
    SHARED_DIR,
    SPARE,
    USE_SHORT_TIMEOUTS,
    WAS_READY,
    write_lines,
)
from ringleader.process import Process, run_program
from ringleader.server import Server
from ringleader.settings import Tree, merge, parse_value, pick, seconds, with_prefix
from ringleader.yaml_files import yaml

pymongo = Library("pymongo", errors=("errors.PyMongoError",), title="PyMongo")

PORT = 27017
CONFIG = RUN_DIR / "mongod.conf"
ROLES = {1: "candidate", 2: "follower", 5: "syncing", 7: "arbiter", 9: "rollback"}  # by myState
# Matches the first non-JSON output line, or the reason in a logged error.
CONFIG_ERROR = r'(?m)^([^{\n].+)|"s":"[EF]".*?"(?:errmsg|error|reason)":"((?:\\.|[^"\\])+)'
USE_JOURNAL = "set the write concern's `j` with `journal=true`"

SET_NAME = "replication.replSetName"
SET_SETTINGS = (
    "electionTimeoutMillis",
    "heartbeatIntervalMillis",
    "heartbeatTimeoutSecs",
    "catchUpTimeoutMillis",
    "catchUpTakeoverDelayMillis",
    "chainingAllowed",
)
DEFAULTS = {
    SET_NAME: "ring",
    "net.bindIpAll": "true",
    "net.unixDomainSocket.enabled": "false",
    "storage.dbPath": str(NODE_DIR),
    "storage.wiredTiger.engineConfig.cacheSizeGB": "0.25",
    "timeoutMS": "2000",
}
SHORT_SETTINGS = {
    "electionTimeoutMillis": "2000",
    "heartbeatIntervalMillis": "500",
    "heartbeatTimeoutSecs": "2",
    "setParameter.shutdownTimeoutMillisForSignaledShutdown": "1000",
    "heartbeatFrequencyMS": "1000",
    "connectTimeoutMS": "2000",
}


def node_of(host: str) -> str:
    return host.partition(":")[0].upper()


def member_file(node: str) -> Path:
    return SHARED_DIR / f"member-{node}"


def member_of(node: str) -> Tree:
    """Returns the node's entry in the configuration of the replica set."""
    return dict(json.loads(member_file(node).read_text()))


def admin_command(*command: object, hosts: str | Sequence[str] = NODE, **fields: object) -> Any:
    """Runs a command on one node, or on the primary among several."""
    with pymongo.MongoClient(hosts, directConnection=isinstance(hosts, str)) as client:
        try:
            return client.admin.command(*command, **fields)
        except pymongo.errors.OperationFailure as error:
            raise Failed(error.details["errmsg"]) from error


def read_numbers(hosts: str | Sequence[str], **options: object) -> Iterable[int]:
    with pymongo.MongoClient(hosts, timeoutMS=5000, **options) as client:
        rows = client.ringleader.writes.find(batch_size=10**6)
        return Counter({row["_id"]: row["count"] for row in rows}).elements()


def change_members(
    removed: Sequence[str] = (), added: Sequence[str] = (), force: bool = False
) -> str:
    hosts = NODE if force else NODES
    config = admin_command("replSetGetConfig", hosts=hosts)["config"]
    members = [item for item in config["members"] if node_of(item["host"]) not in removed]
    members += map(member_of, added)

    config.update(members=members, version=config["version"] + 1)
    admin_command("replSetReconfig", config, hosts=hosts, force=force)
    return f"the members are {', '.join(node_of(item['host']) for item in members)}"


class Mongodb(System):
    """Each node runs a mongod. Our client knows all nodes, and reads from the primary.

        ringleader survey mongodb --config mongod.conf
        ringleader -- mongodb w=1 electionTimeoutMillis=5000 C:member.priority=0

    Files that differ in their address, port or dbPath go to one node each. A mongod.conf has no
    members, so -n and `--set kinds` decide them. It has no users either, so access control is left
    out, and it does not have the timeouts of rs.conf(). The members have host names. The command
    line takes:

        electionTimeoutMillis, heartbeatIntervalMillis, heartbeatTimeoutSecs, catchUpTimeoutMillis,
                           catchUpTakeoverDelayMillis and chainingAllowed, for the replica set
        B:member.NAME      a field of B as a member: priority, votes, hidden, secondaryDelaySecs
        SECTION.NAME       a setting of mongod.conf, such as setParameter.enableFlowControl
        any other name     for our client's connection string, such as w, journal and timeoutMS

    A delayed secondary is not compared with the primary. `programs` and `upgrade-to` need only
    mongod. An upgrade leaves the featureCompatibilityVersion as it is.

    Roles:
        leader        is writable, as `hello` says
        candidate     is PRIMARY in rs.status(), which can be 10 s earlier
        follower      is a secondary; `witness` with priority 0, and `observer` without a vote
        disconnected  is a secondary that has neither a primary nor a sync source
        arbiter, syncing, rollback, recovering, removed
    """

    title = "MongoDB replica set"
    install = (
        "micromamba create -y -p ~/.local/share/ringleader/mongodb -c conda-forge "
        "mongodb pymongo pyyaml"
    )
    libraries = (pymongo, yaml)
    driver = pymongo
    has_lookup = True
    program_names = ("mongod",)
    config_kinds = (MONGOD_FILE,)
    kinds = ("arbiter",)
    has_durable_terms = False  # a member stores a term only with a vote or an oplog entry
    ports = {PORT: "mongodb"}
    server_pattern = f"mongod --config={CONFIG}"
    cost = Cost(millicores=110, memory_mib=290, disk_mib=210)
    detector_timeout = "electionTimeoutMillis"
    advice = Advice(
        lost_writes="use the write concern `w=majority` [w!=majority|]; "
        "use the write concern `w=majority` [w=] [defaultWriteConcern!=majority]",
        # Unless `j` is given, w=majority implies it.
        lost_on_restart=f"{USE_JOURNAL} [journal=false]; "
        f"{USE_JOURNAL} [journal=] [w!=majority|]; "
        f"{USE_JOURNAL} [journal=] [w=] [defaultWriteConcern!=majority]",
        downtime="for a quicker failover, see `electionTimeoutMillis`",
        no_majority="add a member or an arbiter",
        app_blocked="Set timeoutMS or socketTimeoutMS.",
        app_old_primary="Name all members and the replicaSet in the connection string, without "
        "directConnection.",
    )

    spare = spare_option()

    def __init__(self, words: Sequence[str] = ()) -> None:
        super().__init__(words)
        files = list(map(filter_settings, self.config.all_files(MONGOD_FILE)))
        if len({str(file.get(SET_NAME)) for file in files}) > 1:
            raise UsageError(f"the files do not have the same {SET_NAME}")

        # A node without a file has to join the same set.
        user_config = merge(
            pick(merge(*files), [SET_NAME]), *self.config.parse(MONGOD_FILE, filter_settings)
        )
        self.list_defaults([SET_NAME], user_config)
        configured = (
            DEFAULTS | (SHORT_SETTINGS if USE_SHORT_TIMEOUTS else {}) | user_config | self.overrides
        )
        self.set_name = str(configured[SET_NAME])
        self.set_settings = {
            name: parse_value(configured.pop(name)) for name in SET_SETTINGS if name in configured
        }
        self.member_fields = {
            name: parse_value(configured.pop(f"member.{name}"))
            for name in with_prefix(configured, "member.")
        }
        self.parameters = {
            name: configured.pop(f"setParameter.{name}")
            for name in with_prefix(configured, "setParameter.")
        }
        self.server_settings = {name: value for name, value in configured.items() if "." in name}
        self.client_options = {name: value for name, value in configured.items() if "." not in name}
        self.client_timeout_s = seconds(configured["timeoutMS"], unit_s=0.001)

        self._voters: list[str] = []
        self._config_version = None

    def version(self) -> str:
        return f"MongoDB {run_program('mongod', '--version').split()[2].removeprefix('v')}"

    def running_version(self) -> str:
        return f"MongoDB {admin_command('buildInfo')['version']}"

    def failover_s(self) -> float:
        election_ms = {**self.set_settings, **self.effective_settings}.get(
            "electionTimeoutMillis", 10_000
        )
        return 2.4 * seconds(election_ms, unit_s=0.001) + 1

    def fixed_addresses(self) -> str:
        return ""  # no file has the members, and ours have host names

    def variables(self) -> Mapping[str, str]:
        uri = f"mongodb://{{hosts:{PORT}}}/?replicaSet={quote(self.set_name)}"
        return dict.fromkeys(("MONGODB_URI", "MONGODB_URL", "MONGO_URI", "MONGO_URL"), uri)

    def uri(self, hosts: Iterable[str]) -> str:
        options = {"replicaSet": self.set_name, **self.client_options}
        return f"mongodb://{','.join(hosts)}/?{urlencode(options)}"

    # ---- starting ----

    def check_options(self) -> None:
        try:
            pymongo.uri_parser.parse_uri(self.uri(NODES))
        except (ValueError, pymongo.errors.ConfigurationError) as error:
            raise UsageError(f"invalid option for the connection string: {error}") from None

    def _is_initiated(self, server: Process) -> bool:
        members = [member_of(node) for node in registered_as("member", "arbiter")]
        config = {"_id": self.set_name, "members": members, "settings": self.set_settings}
        try:
            self._admin.command("replSetInitiate", config)
        except pymongo.errors.OperationFailure as error:
            if error.details["codeName"] == "InvalidReplicaSetConfig":
                server.kill()
                raise UsageError(error.details["errmsg"]) from None
            return bool(error.details["codeName"] == "AlreadyInitialized")
        return True

    def _initiate(self, server: Process) -> None:
        if WAS_READY:
            return

        wait_until(lambda: server.poll() is not None or self._is_initiated(server), every_s=0.2)
        self._admin.client.close()
        del self._admin

    def start(self) -> int:
        member = {"_id": NUMBER - 1, "host": NODE, "arbiterOnly": KIND == "arbiter"}
        write_lines(member_file(NODE), [json.dumps(member | self.member_fields)])
        require_same_settings(self.set_settings)
        register_as("spare" if self.spare else KIND)

        eligible = [
            node for node in registered_as("member") if member_of(node).get("priority") != 0
        ]
        if not eligible:
            raise UsageError("all members have priority 0")

        CONFIG.write_text(yaml.safe_dump({**self.server_settings, "setParameter": self.parameters}))
        on_start = self._initiate if eligible[0] == NODE else None
        return Server(
            self.server_pattern.split(), config_error=CONFIG_ERROR, on_start=on_start
        ).run()

    # ---- monitoring ----

    @cached_property
    def _admin(self) -> Any:
        """Returns the local `admin` database. Requests fail fast while the server is down."""
        return pymongo.MongoClient(
            directConnection=True, serverSelectionTimeoutMS=0, heartbeatFrequencyMS=500
        ).admin

    def can_fail_over(self) -> bool:
        states = {item["stateStr"] for item in self._admin.command("replSetGetStatus")["members"]}
        is_settled = states <= {"PRIMARY", "SECONDARY", "ARBITER"}
        return is_settled and "primary" in self._admin.command("hello")

    def _update_voters(self, hello: Tree) -> None:
        if hello.get("setVersion") != self._config_version:
            members = self._admin.command("replSetGetConfig")["config"]["members"]
            voters = sorted(node_of(item["host"]) for item in members if item["votes"])
            self._voters = voters if self._voters or voters != NODES else []
            self._config_version = hello.get("setVersion")

    def role(self) -> Role | None:
        try:
            status, hello = self._admin.command("replSetGetStatus"), self._admin.command("hello")
        except pymongo.errors.OperationFailure as error:
            is_removed = error.details["codeName"] == "InvalidReplicaSetConfig"
            return Role("removed") if is_removed else None

        self._update_voters(hello)
        if hello["isWritablePrimary"]:
            return Role("leader", int(str(hello["electionId"])[8:], 16), voters=self._voters)

        name = ROLES.get(status["myState"], "recovering")
        if name == "follower" and hello.get("passive"):
            name = "observer" if self._voters and NODE not in self._voters else "witness"
        elif name == "follower" and not (hello.get("primary") or status.get("syncSourceHost")):
            name = "disconnected"
        leader = node_of(hello.get("primary", ""))
        return Role(name, max(0, status["term"]), None if leader == NODE else leader, self._voters)

    def holds_data(self) -> bool:
        return not self.member_fields.get("secondaryDelaySecs")

    def read_local(self) -> Iterable[int]:
        return read_numbers(NODE, directConnection=True, readConcernLevel="local")

    def read_settings(self) -> Mapping[str, object]:
        config = admin_command("replSetGetConfig")["config"]
        parameters = admin_command("getParameter", "*")
        reported = dict(flatten(admin_command("getCmdLineOpts")["parsed"])) | config["settings"]
        reported |= {f"setParameter.{name}": value for name, value in parameters.items()}

        names = [*SET_SETTINGS[:2], *self.set_settings, *self.overrides]
        names += (f"setParameter.{name}" for name in self.parameters)
        settings = {"replSetName": config["_id"]}
        # An arbiter lacks the collection that stores the default write concern.
        if not admin_command("hello").get("arbiterOnly"):
            concern = admin_command("getDefaultRWConcern").get("defaultWriteConcern", {})
            settings["defaultWriteConcern"] = concern.get("w", 1)
        return settings | pick(reported, names)

    def configured_settings(self) -> Mapping[str, object]:
        parameters = {f"setParameter.{name}": value for name, value in self.parameters.items()}
        return self.set_settings | parameters | self.overrides

    def client(self) -> Client:
        return ReplicaSetClient(self)

    # ---- actions ----

    @action
    def resign(self, target: str | None = None) -> str:
        """rs.stepDown(); with a target, first rs.freeze() on the other secondaries. These members
        start no election for 60 s, or 5 s with short timeouts."""
        freeze_s, catch_up_s = (5, 2) if USE_SHORT_TIMEOUTS else (60, 10)
        if target and admin_command("hello")["isWritablePrimary"]:
            members = admin_command("replSetGetStatus")["members"]
            eligible = {
                node_of(item["name"]) for item in members if item["stateStr"] == "SECONDARY"
            }
            for other in eligible - {choose_successor(eligible, target)}:
                admin_command("replSetFreeze", freeze_s, hosts=other)

        admin_command("replSetStepDown", freeze_s, secondaryCatchUpPeriodSecs=catch_up_s)
        return f"{NODE} has stepped down"

    @action
    def join(self) -> str:
        """rs.add() for this spare or removed node"""
        if SPARE:
            activate_spare()
        wait_until(lambda: is_listening(NODE, PORT))
        return change_members(added=[NODE])

    @action
    def remove(self, target: str) -> str:
        """rs.remove()"""
        return change_members(removed=[target])

    @action
    def leave(self) -> str:
        """Removes this node, stops its server, and makes it a spare."""
        result = self.remove(NODE)
        become_spare()
        return result

    @action
    def force_reconfig(self) -> str:
        """rs.reconfig() with force, keeping the members that this node considers healthy"""
        members = admin_command("replSetGetStatus")["members"]
        lost = [node_of(item["name"]) for item in members if not item["health"]]
        return change_members(removed=lost, force=True)


class ReplicaSetClient(Client):
    """Stores one document per number, with its write count."""

    def __init__(self, system: Mongodb) -> None:
        class LastResponder(pymongo.monitoring.CommandListener):  # type: ignore[name-defined,misc]
            """Records which node responded. The driver's current primary may be newer."""

            node: str | None = None

            def started(self, event: Any) -> None: ...

            def failed(self, event: Any) -> None: ...

            def succeeded(self, event: Any) -> None:
                self.node = node_of(event.connection_id[0])

        self._last = LastResponder()
        options = {"connect": False, "event_listeners": [self._last]}
        self._cluster = pymongo.MongoClient(system.uri(NODES), **options)
        self._local = pymongo.MongoClient(system.uri([NODE]), directConnection=True, **options)

    def write(self, number: int) -> str | None:
        writes = self._cluster.ringleader.writes
        try:
            result = writes.update_one({"_id": number}, {"$inc": {"count": 1}}, upsert=True)
        except pymongo.errors.ServerSelectionTimeoutError as error:
            # The driver's message has the servers' errors only after a long description.
            servers = self._cluster.topology_description.server_descriptions().values()
            reasons = sorted({str(server.error) for server in servers if server.error})
            raise Failed("; ".join([str(error).partition(", Timeout:")[0], *reasons])) from error
        if not result.acknowledged:
            raise Failed("w=0 requests no acknowledgement")
        return self._last.node

    def lookup(self, number: int) -> tuple[bool, str | None]:
        """Reads from the local server if it claims to be the primary."""
        hello = attempt(self._local.admin.command, "hello") if NODE in MEMBERS else None
        client = self._local if hello and hello["isWritablePrimary"] else self._cluster
        return client.ringleader.writes.find_one({"_id": number}) is not None, self._last.node

    def read(self) -> Iterable[int]:
        """Uses a linearizable read, which a deposed primary cannot serve."""
        return read_numbers(NODES, readConcernLevel="linearizable")
