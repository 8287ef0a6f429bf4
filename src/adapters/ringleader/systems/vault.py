"""Adapter for Vault, on integrated Raft, Consul or etcd."""

import json
import math
import os
import shutil
import signal
import time
from collections.abc import Iterable, Mapping, Sequence
from threading import Thread
from typing import Any

from ringleader import (
    Advice,
    Client,
    Cost,
    Failed,
    Option,
    Refused,
    Role,
    System,
    UsageError,
    action,
)
from ringleader.addresses import find_fixed
from ringleader.client import PrimaryClient
from ringleader.config import specific_host
from ringleader.errors import attempt, wait_until
from ringleader.formats.vault import (
    NODE_ID,
    SERVER_FILE,
    etcd_addresses,
    filter_settings,
    has_auto_unseal,
    merge_layers,
    seeds_of,
    storage_of,
)
from ringleader.membership import (
    activate_spare,
    await_position,
    become_spare,
    register_as,
    registered_as,
    relocate_seeds,
    require_spare,
    spare_option,
)
from ringleader.network import is_listening
from ringleader.node import (
    IP,
    KIND,
    MEMBERS,
    MEMBERS_LOCAL_FIRST,
    NODE,
    NODE_DIR,
    RUN_DIR,
    SHARED_DIR,
    USE_SHORT_TIMEOUTS,
    WAS_READY,
    Marker,
    log,
    write_lines,
)
from ringleader.process import Process, run_program, spawn_logged
from ringleader.programs import find_dirs
from ringleader.proxy import Proxy, http_check, port_of, proxies
from ringleader.server import RESTART_RULES, Server, start_server, stop_server
from ringleader.settings import Tree, merge, pick, redact_values, seconds, with_prefix
from ringleader.shared import etcd
from ringleader.shared.http import HttpError, http_request

PORT = 8200
CLUSTER_PORT = 8201
STORAGE_PORTS = {"consul": 8500, "etcd": etcd.CLIENT_PORT}
STORAGE_INSTALLS = {
    "consul": "micromamba install -y -p ~/.local/share/ringleader/vault -c conda-forge consul",
    "etcd": "sudo apt install etcd-server",
}

CONFIGURATION = RUN_DIR / "vault.json"
SECRETS = SHARED_DIR / "secrets"  # the unseal key and the root token
SNAPSHOT = SHARED_DIR / "snapshot"
ETCD_JOIN_FLAGS = RUN_DIR / "etcd-join-flags"  # from the action `replace-etcd`
IS_JOINING = Marker("joining", RUN_DIR)  # `join` stands in for `operator raft join`
APPLICATION_TOKEN = "ringleader"

# The faults of a survey that can restart a server, which is then sealed.
SEALING_FAULTS = (
    *("kill", "kill-all", "shutdown", "crash", "server-crash", "wipe"),
    *("full-disk", "rolling-restart", "clock-failover", "upgrade", "upgrade-failover"),
)

SHORT_RAFT = {
    "performance_multiplier": 1,
    "autopilot_update_interval": "1s",
    "autopilot_reconcile_interval": "1s",
}
SHORT_AUTOPILOT = {"server_stabilization_time": "1s"}  # until a new node may vote
STORAGE_TIMEOUTS = (*SHORT_RAFT, "session_ttl", "lock_wait_time", "lock_timeout")
SERVER_DURATIONS = {  # the server's unit for each, in seconds
    "server.max_lease_ttl": 1,
    "server.default_lease_ttl": 1,
    "server.default_max_request_duration": 1e-9,
}
CONFIG_ERROR = r"(?m)^([Ee]rror .*?)(?: from /run/vault.json)?(?::\s+(.*(?:\n\t.*)*))?$"


def url_of(host: str, port: int = PORT) -> str:
    return f"http://{host}:{port}"


class Api:
    """The HTTP API of a Vault server or proxy."""

    def __init__(self, host: str = NODE, timeout_s: float = 1) -> None:
        self.host = host
        self._timeout_s = timeout_s

    def request(self, path: str, body: object = None, method: str = "") -> Any:
        """Sends a request with forwarding disabled, so that the responding node is known."""
        headers = {
            "X-Vault-Token": (attempt(SECRETS.read_text) or "-").split()[-1],
            "X-Vault-Request": "true",
            "X-Vault-No-Request-Forwarding": "true",
        }
        port, path = port_of(self.host, PORT), f"/v1/{path}"
        return http_request(
            self.host, port, path, body, method=method, headers=headers, timeout_s=self._timeout_s
        )

    def health(self) -> Any:
        try:
            return self.request("sys/health")
        except HttpError as error:  # only the active node answers with 200
            if "sealed" not in error.reply:
                raise
            return error.reply

    def is_primary(self) -> bool:
        health = self.health()
        return not health["sealed"] and not health["standby"]

    def node(self) -> str | None:
        """Returns None for a proxy, which may route each request differently."""
        return self.host if self.host in MEMBERS else None

    def put(self, number: int) -> None:
        self.request(f"writes/{number}", {"written": True})

    def has(self, number: int) -> bool:
        try:
            return bool(self.request(f"writes/{number}"))
        except HttpError as error:
            if error.status != 404 or error.reply != {"errors": []}:
                raise
            return False

    def numbers(self) -> Iterable[int]:
        return map(
            int, Api(self.host, timeout_s=10).request("writes/", method="LIST")["data"]["keys"]
        )

    def voters(self) -> list[str]:
        servers = self.request("sys/storage/raft/configuration")["data"]["config"]["servers"]
        return [server["node_id"] for server in servers if server["voter"]]

    def _submit_key(self) -> object:
        key = SECRETS.read_text().split()[0]
        has_cluster = self.request("sys/seal-status")["initialized"]
        return has_cluster and Api(self.host, timeout_s=30).request("sys/unseal", {"key": key})

    def unseal(self, timeout_s: float = math.inf) -> None:
        """Submits the key once the node has found the cluster, and waits until it is unsealed. A
        second submission would unseal it twice, and it would then not notice losing the
        leadership."""
        has_key = wait_until(self._submit_key, timeout_s, every_s=0.3)
        if not has_key or not wait_until(lambda: not self.health()["sealed"], timeout_s):
            raise Failed(f"{self.host} is still sealed")


def active() -> Api:
    """Returns the active node, to which a standby would forward an operator's request."""
    for host in MEMBERS_LOCAL_FIRST:
        if attempt(Api(host).is_primary):
            return Api(host, timeout_s=60)
    raise Refused(f"{NODE} reaches no active node")


def storage_servers() -> list[str]:
    return registered_as("witness") or registered_as("member")


def storage_command(storage: str) -> list[str]:
    servers = storage_servers()
    if storage == "etcd":
        return ["etcd", "--data-dir=etcd", *etcd.as_flags(etcd.member_settings(servers))]

    return [
        *("consul", "agent", "-data-dir=consul", f"-node={NODE}", f"-bind={IP}", "-client=0.0.0.0"),
        *("-hcl=disable_update_check = true", "-retry-interval=1s"),
        *(["-hcl=performance { raft_multiplier = 1 }"] if USE_SHORT_TIMEOUTS else []),
        *(["-server", f"-bootstrap-expect={len(servers)}"] if NODE in servers else []),
        *(f"-retry-join={server}" for server in servers if server != NODE),
    ]


def keep_storage_running(storage: str) -> None:
    """Supervises a member's storage server. It is shielded from SIGTERM, because Vault needs it to
    release its lock."""
    joining: list[str] = []
    while True:
        if flags := attempt(ETCD_JOIN_FLAGS.read_text):
            joining = flags.split()
            ETCD_JOIN_FLAGS.unlink()
            shutil.rmtree("etcd", ignore_errors=True)
        status = spawn_logged([*storage_command(storage), *joining], storage).wait()
        log(f"{storage} has exited with {status}, and starts again.")
        time.sleep(1)


def storage_responds(storage: str) -> bool:
    if storage == "consul":
        return bool(http_request(NODE, STORAGE_PORTS[storage], "/v1/status/leader") != '""')
    return all(is_listening(node, STORAGE_PORTS[storage]) for node in storage_servers())


def check_raft() -> None:
    leader = Api(active().host, timeout_s=3)
    if NODE not in leader.voters():
        raise Failed("it has no vote in Raft")

    def applied() -> int:
        return int(Api().request("sys/leader").get("raft_applied_index", 0))

    required = leader.request("sys/leader")["raft_applied_index"]
    await_position(applied, required, "Raft index")


def check_consul() -> None:
    try:
        health = http_request(NODE, STORAGE_PORTS["consul"], "/v1/operator/autopilot/health")
    except HttpError as error:
        if error.status != 429:  # some server is unhealthy, perhaps another
            raise
        health = error.reply
    if not any(item["Name"] == NODE and item["Healthy"] for item in health["Servers"] or ()):
        raise Failed("autopilot does not report its Consul server as healthy")


def check_etcd() -> None:
    """Checks replication with a linearizable read, which only a caught-up member serves."""
    if not attempt(etcd.gateway_request, NODE, "kv/range", key="AA=="):
        raise Failed("its etcd member answers no read")


class Vault(System):
    """Vault, by default on its own Raft. It has one Shamir key, also in place of a stanza `seal`.
    If your files have no such stanza, a node that restarts stays sealed until `unseal`.

    A node counts as the leader if sys/health says that it is active. The others are not asked,
    because they name a failed leader until the next one is elected. Our client puts secrets into a
    kv engine, and stays with the first active node that it finds. A proxy runs HAProxy, which
    checks sys/health. An application gets a root token, and a kv engine of version 2 at secret/.

        ringleader survey vault --config vault.hcl
        ringleader -- vault unseal=manual performance_multiplier=2 autopilot.min_quorum=3

    --config takes HCL or JSON. Files that differ in node_id or an address go to one node each, and
    others are merged as by Vault: a later `storage` replaces an earlier one as a whole. Several
    listeners become one. `retry_join` names only seeds, so -n decides the number of nodes. The
    storage may also be consul or etcd, whose servers run on the witnesses, or on each member if
    there are no witnesses. A directory of `programs` needs `vault`, or the server of that storage.

    The command line takes the parameters of the storage, and after `listener.`, `server.` and
    `autopilot.` those of the listener, of the top level, and of `autopilot set-config`.

    A standby serves no reads, so it is checked by its vote and the Raft index that it has applied,
    or else by the health of the Consul or etcd server on its node.

    Roles: leader, follower, disconnected, sealed, removed, exited, spare and the kinds. On a busy
    machine, a new node of Vault 2.0.1 has reported itself as `removed` while it was catching up.
    """

    title = "Vault with integrated storage"
    install = "micromamba create -y -p ~/.local/share/ringleader/vault -c conda-forge vault python"
    program_names = ("vault", *STORAGE_PORTS)
    config_kinds = (SERVER_FILE,)
    kinds = ("witness",)
    proxy = Proxy(PORT, http_check("/v1/sys/health"), mode="http", check_pattern="/v1/sys/health")
    ports = {PORT: "vault", CLUSTER_PORT: "cluster", 8300: "consul", 8301: "gossip"} | {
        etcd.CLIENT_PORT: "etcd",
        etcd.PEER_PORT: "etcd-peer",
    }
    server_pattern = f"-config={CONFIGURATION}"
    driver = "Python's http.client"
    has_lookup = True
    is_thread_safe = True
    cost = Cost(millicores=60, memory_mib=175, disk_mib=1)
    detector_timeout = "performance_multiplier session_ttl lock_timeout"
    advice = Advice(
        downtime="for a quicker failover, see `performance_multiplier`, or the storage's "
        "`session_ttl` or `lock_timeout`",
        no_majority="add a node that votes in the storage",
        app_blocked="Set a timeout for each request.",
        app_silent_node="Repeat a failed request at another server: VAULT_ADDR names only one.",
    )

    unsealing = Option(
        "auto",
        "a node that restarts is unsealed automatically, or stays sealed until `unseal`; with "
        "--config, the stanza `seal` decides",
        choices=("manual",),
        name="unseal",
    )
    restart = Option(
        "no", "as systemd's Restart=", choices=[rule for rule in RESTART_RULES if rule != "no"]
    )
    spare = spare_option()

    def __init__(self, words: Sequence[str] = ()) -> None:
        super().__init__(words)
        self.user_config = merge_layers(self.config.parse(SERVER_FILE, filter_settings))
        layers = self.config.layers(SERVER_FILE)
        storages = {kind: files for files in layers if (kind := storage_of(files))}
        if len(storages) > 1:
            raise UsageError("expected the same type of `storage` for all nodes")
        self.list_defaults([] if storages else ["storage"])

        self.storage: str = min(storages, default="raft")
        self.has_raft = self.storage == "raft"
        if not self.has_raft:
            self.title = f"Vault on {self.storage}"
            if "storage" not in self.user_config:  # use the other nodes' storage
                shared = merge_layers(map(filter_settings, storages[self.storage]))
                self.user_config["storage"] = shared["storage"]

        used = ["vault"] if self.has_raft else ["vault", self.storage]
        for option, value in ("programs", self.programs), ("upgrade-to", self.upgrade_to):
            if value:
                find_dirs(option, value, used)

        is_short = USE_SHORT_TIMEOUTS and self.has_raft
        self.parameters = merge(
            SHORT_RAFT if is_short else {},
            self.user_config.pop("storage", {}).get(self.storage, {}),
            {name: value for name, value in self.overrides.items() if "." not in name},
        )
        self.autopilot = merge(
            SHORT_AUTOPILOT if is_short else {}, with_prefix(self.overrides, "autopilot.")
        )
        self.seeds = relocate_seeds(self.config, SERVER_FILE, "storage.raft.retry_join", seeds_of)
        self._unsealer = Thread()
        if "unseal" in self.option_values:
            self.unseals_itself = all_unseal_themselves = self.unsealing == "auto"
        else:
            files = self.config.files(SERVER_FILE)
            self.unseals_itself = not files or has_auto_unseal(files)
            all_unseal_themselves = all(map(has_auto_unseal, layers))
        if all_unseal_themselves:
            self.list_defaults(["seal"])
        else:
            self.procedures = dict.fromkeys(SEALING_FAULTS, "unseal")
        if self.storage == "etcd":
            self.procedures = {**self.procedures, "wipe": "replace-etcd"}

    def version(self) -> str:
        return "Vault " + run_program("vault", "version").split()[1].strip("v,")

    def failover_s(self) -> float:
        if KIND == "witness":
            return 0

        parameters = {**self.parameters, **self.effective_settings}
        if self.storage == "consul":
            # A session lasts up to twice its TTL, followed by the lock delay.
            return 2 * seconds(parameters.get("session_ttl", 15)) + 15
        if self.storage == "etcd":
            return seconds(parameters.get("lock_timeout", 15)) + 5
        return 3.5 * (seconds(parameters.get("performance_multiplier")) or 5) + 2.5

    def fixed_addresses(self) -> str:
        return find_fixed(self.config_files) if self.has_raft else super().fixed_addresses()

    def variables(self) -> Mapping[str, str]:
        return {
            "VAULT_ADDR": url_of("{host}", self.entry_port(PORT)),
            "VAULT_TOKEN": APPLICATION_TOKEN,
        }

    def exec_variables(self) -> Mapping[str, str | None]:
        return {"VAULT_ADDR": url_of(NODE), "VAULT_TOKEN": APPLICATION_TOKEN}

    # ---- starting ----

    def check_options(self) -> None:
        for name in self.overrides:
            if name.rpartition(".")[0] not in ("", "autopilot", "server", "listener"):
                raise UsageError(
                    f"invalid option {name}: expected autopilot., server. or listener."
                )

        if self.has_raft and KIND == "witness":
            raise UsageError("a witness runs Consul or etcd: give a file with that storage")
        if not self.has_raft and self.autopilot:
            raise UsageError(f"there is no autopilot on {self.storage}")
        if not self.has_raft and not shutil.which(self.storage):
            raise UsageError(f"{self.storage} is not installed: {STORAGE_INSTALLS[self.storage]}")

    def etcd_hosts(self, servers: Sequence[str]) -> Sequence[str]:
        """Returns as many of the etcd servers as this node's file names."""
        addresses = etcd_addresses(self.config.files(SERVER_FILE))
        if addresses and NODE in servers and not all(map(specific_host, addresses)):
            servers = sorted(servers, key=lambda server: server != NODE)
        return servers[: len(addresses) or None]

    def _storage_addresses(self) -> Tree:
        if not self.has_raft:
            hosts = (
                ["127.0.0.1"] if self.storage == "consul" else self.etcd_hosts(storage_servers())
            )
            urls = (url_of(host, STORAGE_PORTS[self.storage]) for host in hosts)
            return {"address": ",".join(urls)}

        # Only a blank node reads the list. Setup and `join` add it whatever its own list says.
        seeds = [node for node in MEMBERS if node in self.seeds or IS_JOINING or not WAS_READY]
        IS_JOINING.clear()
        peers = [{"leader_api_addr": url_of(peer)} for peer in seeds if peer != NODE]
        identity = {"path": str(NODE_DIR), NODE_ID: self.config.identity_owner(NODE_ID)}
        return identity | ({"retry_join": peers} if peers else {})

    def _command(self) -> list[str]:
        """Writes the configuration."""
        parameters = {
            name: value if isinstance(value, str) else json.dumps(value)
            for name, value in self.parameters.items()
        }
        listener = {"address": f"0.0.0.0:{PORT}", "tls_disable": True}
        managed = {
            "storage": {self.storage: parameters | self._storage_addresses()},
            "listener": {"tcp": with_prefix(self.overrides, "listener.") | listener},
            "api_addr": url_of(NODE),
            "cluster_addr": f"https://{NODE}:{CLUSTER_PORT}",
            "disable_mlock": True,
        }
        settings = merge(self.user_config, with_prefix(self.overrides, "server."), managed)
        write_lines(CONFIGURATION, [json.dumps(settings)])
        return ["vault", "server", self.server_pattern]

    def _unseal_again(self, _: Process) -> None:
        if self.unseals_itself and WAS_READY and not self._unsealer.is_alive():
            self._unsealer = Thread(target=Api(timeout_s=2).unseal, daemon=True)
            self._unsealer.start()

    def start(self) -> int:
        os.chdir(NODE_DIR)
        os.environ["HOME"] = str(RUN_DIR)
        register_as("spare" if self.spare else KIND)
        if KIND == "witness":
            return Server(storage_command(self.storage), "always", stop_signal=signal.SIGINT).run()

        if not self.has_raft:
            if self.storage == "consul" or NODE in storage_servers():
                Thread(target=keep_storage_running, args=[self.storage], daemon=True).start()
            wait_until(lambda: WAS_READY or storage_responds(self.storage))

        settings = merge(self.user_config, self.parameters)
        return Server(
            self._command,
            self.restart,
            config_error=CONFIG_ERROR,
            settings=settings,
            on_start=self._unseal_again,
        ).run()

    def after_start(self) -> None:
        """Initializes Vault, and waits until all nodes vote, so that it survives losing A."""
        initial_members = registered_as("member")
        first = Api(initial_members[0], timeout_s=60)
        wait_until(first.health)
        try:
            created = first.request("sys/init", {"secret_shares": 1, "secret_threshold": 1})
        except HttpError as error:  # Vault parses most Raft parameters only now
            raise Failed(redact_values(str(error), self.parameters)) from None

        write_lines(SECRETS, [created["keys"][0], created["root_token"]])
        first.unseal()
        wait_until(first.is_primary)

        first.request("auth/token/create", {"id": APPLICATION_TOKEN})
        first.request("sys/mounts/secret", {"type": "kv-v2"})
        first.request("sys/mounts/writes", {"type": "kv"})
        if self.autopilot:
            first.request("sys/storage/raft/autopilot/configuration", self.autopilot)

        for peer in initial_members[1:]:
            Api(peer).unseal()
        if self.has_raft:
            wait_until(lambda: len(first.voters()) == len(initial_members), every_s=0.3)

    # ---- monitoring ----

    def role(self) -> Role | None:
        if KIND == "witness":
            return Role("witness") if is_listening(NODE, STORAGE_PORTS[self.storage]) else None

        health = Api().health()
        if health.get("removed_from_cluster"):
            return Role("removed")
        if health["sealed"]:
            return Role("sealed")
        if not health["standby"]:
            return Role("leader")

        address = (attempt(Api().request, "sys/leader") or {}).get("leader_address")
        named = (node for node in MEMBERS if node != NODE and url_of(node) == address)
        # A standby keeps naming a leader that it has lost. Older versions do not report that.
        if not health.get("ha_connection_healthy", True):
            return Role("disconnected")
        return Role("follower", leader=next(named, None))

    def holds_data(self) -> bool:
        return self.has_raft or NODE in storage_servers()

    def check_replication(self) -> None:
        {"raft": check_raft, "consul": check_consul, "etcd": check_etcd}[self.storage]()

    def running_version(self) -> str:
        if KIND == "witness":
            return self.version()
        return f"Vault {Api(timeout_s=5).health()['version']}"

    def read_settings(self) -> Mapping[str, object]:
        """Returns the settings. A standby does not expose its own; autopilot's are cluster-wide."""
        if KIND == "witness":
            return {}

        api = Api(timeout_s=5)
        known = {"storage": api.request("sys/seal-status")["storage_type"]}
        if reply := attempt(api.request, "sys/config/state/sanitized"):
            known |= {f"server.{name}": value for name, value in reply["data"].items()}
            known |= reply["data"]["storage"].get("raft", {})
            for name, value in pick(known, SERVER_DURATIONS).items():
                known[name] = f"{seconds(value, SERVER_DURATIONS[name]):.0f}s"
        if self.has_raft:
            leader = Api(active().host, timeout_s=5)
            autopilot = leader.request("sys/storage/raft/autopilot/configuration")["data"]
            known |= {f"autopilot.{name}": value for name, value in autopilot.items()}

        names = "storage", "autopilot.server_stabilization_time", *self.configured_settings()
        return pick(known, names)

    def configured_settings(self) -> Mapping[str, object]:
        if KIND == "witness":
            return {}
        autopilot = {f"autopilot.{name}": value for name, value in self.autopilot.items()}
        configured = pick(self.parameters, STORAGE_TIMEOUTS) | autopilot | self.overrides
        durations = pick(configured, SERVER_DURATIONS)
        return configured | {name: f"{seconds(value):.0f}s" for name, value in durations.items()}

    def client(self) -> Client:
        return PrimaryClient(
            lambda host: Api(host, self.client_timeout_s), proxies() or MEMBERS_LOCAL_FIRST
        )

    # ---- actions ----

    def _require_raft(self) -> None:
        if not self.has_raft:
            raise Refused(f"there is no Raft on {self.storage}")

    @action
    def resign(self) -> str:
        """`operator step-down`"""
        api = Api(timeout_s=10)
        if not api.is_primary():
            raise Refused(f"{NODE} is not the active node")
        api.request("sys/step-down", method="POST")
        return f"{NODE} steps down"

    @action
    def seal(self) -> str:
        """`operator seal`, which only the active node accepts"""
        Api(timeout_s=30).request("sys/seal", method="POST")
        return f"{NODE} is sealed"

    @action
    def unseal(self) -> str:
        """`operator unseal`

        Without auto-unseal, each restart needs this. See "Seal/Unseal" in Vault's concepts."""
        if KIND == "witness":
            return f"{NODE} runs no Vault, so nothing was done"
        if (health := attempt(Api().health)) and not health["sealed"]:
            return f"{NODE} is not sealed, so nothing was done"

        Api().unseal(timeout_s=30 + 2 * self.failover_s())
        return f"{NODE} is unsealed"

    @action
    def replace_etcd(self) -> str:
        """`etcdctl member remove` and `member add` for this node's etcd, and then `unseal`

        See "Replace a failed machine" in etcd's guide to runtime reconfiguration."""
        if KIND == "witness":
            raise Refused("only an etcd on a Vault node can be replaced")

        done = f"{NODE} runs no etcd"
        if self.storage == "etcd" and NODE in (servers := storage_servers()):
            others = [node for node in servers if node != NODE]
            write_lines(ETCD_JOIN_FLAGS, etcd.replace_etcd_member(others))
            done = f"{NODE} is a new member of etcd"
        return done if self.unseals_itself else f"{done}; {self.unseal()}"

    @action
    def join(self) -> str:
        """Starts and unseals this spare, and waits until it votes."""
        require_spare()
        IS_JOINING.set()
        activate_spare()
        if not self.unseals_itself:
            self.unseal()

        def is_removed() -> bool:
            return self.role() == Role("removed")

        def has_joined() -> bool:
            return NODE in active().voters() if self.has_raft else not Api().health()["sealed"]

        if not wait_until(lambda: is_removed() or has_joined(), timeout_s=90, every_s=0.3):
            raise Failed(f"{NODE} has not joined")
        if is_removed():
            raise Failed(f"{NODE} reports itself as removed: call leave, and join again")
        return f"{NODE} has joined"

    @action
    def remove(self, target: str) -> str:
        """`operator raft remove-peer`"""
        self._require_raft()
        active().request("sys/storage/raft/remove-peer", {"server_id": target})
        return f"{target} is removed"

    @action
    def leave(self) -> str:
        """Removes this node, stops it and deletes its data. It is a spare then.

        The active node steps down first, because one that has removed itself may not shut down."""
        self._require_raft()
        if attempt(self.resign) and not wait_until(lambda: active().host != NODE, timeout_s=60):
            raise Failed("no other node has become active")

        self.remove(NODE)
        become_spare()
        shutil.rmtree(NODE_DIR / "raft")
        (NODE_DIR / "vault.db").unlink()
        return f"{NODE} has left the cluster"

    @action
    def recover(self) -> str:
        """Restarts this node with a peers.json of the reachable members."""
        self._require_raft()
        nodes = [node for node in MEMBERS if node == NODE or is_listening(node, PORT)]
        peers = [{"id": node, "address": f"{node}:{CLUSTER_PORT}"} for node in nodes]

        stop_server()
        write_lines(NODE_DIR / "raft/peers.json", [json.dumps(peers)])
        start_server()
        return f"{NODE} starts with the peers {' '.join(nodes)}"

    def _snapshot_command(self, *words: str) -> None:
        self._require_raft()
        variables = {"VAULT_ADDR": url_of(active().host), "VAULT_TOKEN": APPLICATION_TOKEN}
        variables |= {"PATH": os.environ["PATH"], "HOME": str(RUN_DIR)}
        run_program("vault", "operator", "raft", "snapshot", *words, SNAPSHOT, env=variables)

    @action
    def snapshot(self) -> str:
        """`operator raft snapshot save`, to a location that faults do not affect"""
        self._snapshot_command("save")
        return "a snapshot is saved"

    @action
    def restore_snapshot(self) -> str:
        """`operator raft snapshot restore -force`"""
        if not SNAPSHOT.exists():
            raise Refused("there is no snapshot: call snapshot first")
        self._snapshot_command("restore", "-force")
        return "Vault has accepted the snapshot"
