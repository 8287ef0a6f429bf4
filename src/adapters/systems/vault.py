#!/usr/bin/env python3
# system: Vault with integrated storage
# install: micromamba create -y -p ~/.local/share/ringleader/vault -c conda-forge vault python
# check-options: yes
# nodes: 3
# minimum-nodes: 2
# failover: 6s 20s
# ports: 8200=http 8201=tls 8300=consul 8301=gossip 2379=etcd 2380=etcd-peer 5432=postgres 3306=mysql
# once: after-start
# kinds: proxy witness monitor
# actions: resign seal unseal join leave remove recover snapshot restore load watch erase starve-on starve-off
# required-target: remove
# server: -config=/run/vault.json
# outside-client: yes
# lookup: yes
# tools: vault consul etcdctl http signal file
# remedy downtime: for a quicker failover, see `performance_multiplier`
"""Vault, by default on its own Raft and with one Shamir key.

A node counts as the leader if sys/health says that it is active. The others are not asked, because
they name a dead leader until the next one is elected. The client puts secrets into a kv engine, and
stays with the first active node that it finds. A proxy runs HAProxy, which checks sys/health.
Its options are proxy-inter-ms, proxy-fall, proxy-rise, proxy-sessions and proxy-balance.
The roles are leader, follower, sealed, removed, exited, spare and the kinds. On a busy machine, a
new node of Vault 2.0.1 has taken itself for `removed` while it was catching up.
`crash-server`, `pause-server` and `stop-server` strike only Vault, and the machine stays up.

Actions:
    resign               operator step-down
    seal, unseal         operator seal, which only the active node accepts, and operator unseal
    join                 starts a spare, which joins Raft, and unseals it
    remove               operator raft remove-peer, with the target
    leave                steps down, removes this node, stops it and deletes its data: it is a spare
    recover              restarts this node with a peers.json of the members that it reaches
    snapshot, restore    operator raft snapshot save, and snapshot restore -force
    load                 writes `load-mb=32` megabytes of other secrets, of 50 kB each

Options:
    D:join=manual        D is a spare until `join`
    unseal=manual        a node that restarts stays `sealed` until `unseal`; by default it is
                         given the key at once, as if Vault had auto-unseal
    unseal=transit       real auto-unseal, by another Vault that runs on `--set kinds=D=monitor`
    restart=on-failure   a server that has ended starts again, as under Vault's unit; also on-abort
                         and always. By default it stays `exited`
    storage=consul       or etcd, postgresql or mysql (MariaDB), in place of Raft. Its servers run
                         on the witnesses (`--set kinds=D=witness`), or without any beside each member.
                         The last two need exactly one. With Consul, each member has its own agent
    ha_storage=mysql     or one of the other three, holds only the lock. The data is in a folder that
                         all nodes share and no fault reaches, which stands for S3 and the like
    retry-join=no        there is no retry_join: the first nodes and `join` use `raft join`, and a
                         node that has lost its disk stays `sealed`
    tls=yes              the API has TLS, with a certificate for the nodes' names that lasts 30 days
    client=forwarded     a client stays with any node that serves it, and a standby forwards its
                         requests. The client outside begins with the last member
    config=FILE          a further configuration file, with any stanzas
    autopilot.NAME=VALUE as for `autopilot set-config`, such as autopilot.min_quorum=3
    server.NAME=VALUE    a setting outside all stanzas, such as server.log_level=debug
    listener.NAME=VALUE  a parameter of the stanza `listener "tcp"`

Any other OPTION is a parameter of the stanza `storage`:

    ringleader -- vault unseal=manual performance_multiplier=2 trailing_logs=100
    ringleader --set kinds=C=witness -- vault storage=consul session_ttl=30s

An audit device is 'action.audit=vault audit enable file file_path=audit.log' and `call audit A`.
Then `disk A full "audit"` blocks it.

`watch` logs how this node sees each member, by Raft's configuration, which only the active node
tells: voter or non-voter. One that is not listed is absent. `erase` deletes the data under the
running server. These two, `leave`, `remove`, `recover`, `snapshot` and `restore` need Raft.
"""
import os
import sys

import ringleader_system as rl
from ringleader_system import NODE

PART, LOAD_MB = rl.take_join_option(), rl.take_load_option()
UNSEAL = rl.take_option("unseal", "auto", "manual", "transit")
BACKENDS = "consul", "etcd", "postgresql", "mysql"
HA_STORAGE = rl.take_option("ha_storage", "none", *BACKENDS)
KEEPS_DATA_APART = HA_STORAGE != "none"
STORAGE = HA_STORAGE if KEEPS_DATA_APART else rl.take_option("storage", "raft", *BACKENDS)
HAS_RAFT = STORAGE == "raft"
HAS_TLS = rl.take_option("tls", "no", "yes") == "yes"
RETRIES_JOIN = rl.take_option("retry-join", "yes", "no") == "yes"
IS_FORWARDED = rl.take_option("client", "active", "forwarded") == "forwarded"
FURTHER_CONFIGURATION = rl.take_option("config", "")
RESTARTS = rl.take_restart_option("no")

PORT = 8200
STORAGE_PORTS = {"consul": 8500, "etcd": 2379, "postgresql": 5432, "mysql": 3306}
TIMEOUTS = {"performance_multiplier": 1, "autopilot_update_interval": "1s",
            "autopilot_reconcile_interval": "1s"} if rl.SHORT and HAS_RAFT else {}
# This is the time until a new node may vote.
AUTOPILOT = {"server_stabilization_time": "1s"} if rl.SHORT and HAS_RAFT else {}
SECRETS = f"{rl.SHARED_DIR}/secrets"  # the unseal key and the root token
CONFIGURATION, SNAPSHOT = "/run/vault.json", f"{rl.SHARED_DIR}/snapshot"
TRANSIT_SECRETS = f"{rl.SHARED_DIR}/transit-secrets"
CERTIFICATE, PRIVATE_KEY = f"{rl.SHARED_DIR}/certificate.pem", f"{rl.SHARED_DIR}/key.pem"
TRANSIT_IS_MADE = rl.Mark("transit-is-made")

if HAS_TLS:
    rl.TLS_PORTS.add(PORT)


def url_of(host):
    return f"{'https' if HAS_TLS else 'http'}://{host}:{PORT}"


def secrets_of(host):
    return TRANSIT_SECRETS if host == NODE and rl.KIND == "monitor" else SECRETS


class Server:
    # A standby must not forward a request, so that it is known which node has answered.
    HEADERS = {"X-Vault-No-Request-Forwarding": "true"}

    def __init__(self, host, timeout_s=1):
        self.host, self.timeout_s = host, timeout_s

    def ask(self, path, body=None, method=None):
        _, token = (rl.attempt(rl.read_text, secrets_of(self.host)) or "- -").split()
        headers = {"X-Vault-Token": token, **self.HEADERS}
        return rl.ask_http(self.host, PORT, f"/v1/{path}", body, method, headers, self.timeout_s)

    def health(self):
        try:
            return self.ask("sys/health")
        except rl.HttpError as error:  # only the active node answers with 200
            if "sealed" not in error.answer:
                raise
            return error.answer

    def is_primary(self):
        health = self.health()
        return not health["sealed"] and not health["standby"]

    def node(self):
        """A proxy may send each request to another node."""
        return None

    def peers(self):
        """Returns for each member of Raft whether it votes."""
        need_raft()
        servers = self.ask("sys/storage/raft/configuration")["data"]["config"]["servers"]
        return {server["node_id"]: server["voter"] for server in servers}

    def put(self, number):
        self.ask(f"writes/{number}", {"written": True})

    def has(self, number):
        try:
            return bool(self.ask(f"writes/{number}"))
        except rl.HttpError as error:
            if error.status != 404 or error.answer != {"errors": []}:
                raise
            return False

    def numbers(self):
        return Server(self.host, timeout_s=10).ask("writes/", method="LIST")["data"]["keys"]

    def initialize(self):
        """With auto-unseal, the key is a recovery key."""
        kind = "recovery" if rl.wait_until(self.seal_status)["recovery_seal"] else "secret"
        made = self.ask("sys/init", {f"{kind}_shares": 1, f"{kind}_threshold": 1})
        key = (made["keys"] or made["recovery_keys"])[0]
        rl.write_lines(secrets_of(self.host), [key, made["root_token"]])
        self.unseal_new()
        rl.wait_until(self.is_primary)

    def seal_status(self):
        return self.ask("sys/seal-status")

    def join_raft(self, leader):
        rl.wait_until(self.health)
        trust = {"leader_ca_cert": rl.read_text(CERTIFICATE)} if HAS_TLS else {}
        self.ask("sys/storage/raft/join", {"leader_api_addr": url_of(leader), **trust})

    def unseal_new(self):
        if not rl.wait_until(self.seal_status)["recovery_seal"]:
            self.unseal()
        rl.wait_until(lambda: not self.health()["sealed"])

    def unseal(self, timeout_s=float("inf")):
        """Returns whether that has succeeded. A new node must have found the cluster first, and
        stays sealed until it has joined. It must not get the key again meanwhile: it would be
        unsealed twice, and then not notice when it loses the leadership."""
        def give_key():
            key, _ = rl.read_text(secrets_of(self.host)).split()
            return (self.seal_status()["initialized"]
                    and Server(self.host, timeout_s=30).ask("sys/unseal", {"key": key}))

        return (rl.wait_until(give_key, timeout_s, every_s=0.3)
                and rl.wait_until(lambda: not self.health()["sealed"], timeout_s))


class ForwardingServer(Server):
    HEADERS = {}


def need_raft():
    if not HAS_RAFT:
        raise rl.Refused(f"there is no Raft with storage={STORAGE}")


def version():
    rl.print_version("Vault " + rl.output("vault", "version").split()[1].strip("v,"),
                     {"unseal": UNSEAL, **TIMEOUTS, **AUTOPILOT,
                      **({} if HAS_RAFT else {"storage": STORAGE})})


def options_of(section):
    """Returns the options SECTION.NAME=VALUE by name, and for "" those without a section."""
    found = {}
    for path, value in rl.named_options().items():
        prefix, _, name = path.rpartition(".")
        if prefix not in ("", "autopilot", "server", "listener"):
            sys.exit(f"invalid option {path}: the sections are autopilot, server and listener")
        if prefix == section:
            found[name] = value
    return found


def check_kinds():
    witnesses, monitors = rl.began_as("witness"), rl.began_as("monitor")
    if witnesses and HAS_RAFT:
        sys.exit("a witness runs the storage, and needs an option such as storage=consul")
    if STORAGE in ("postgresql", "mysql") and len(witnesses) != 1:
        sys.exit(f"storage={STORAGE} needs exactly one witness, such as --set kinds=D=witness")
    if len(monitors) != (UNSEAL == "transit"):
        sys.exit("unseal=transit and one monitor, such as --set kinds=D=monitor, need each other")


def check_options():
    if "storage" in options_of(""):
        sys.exit("invalid option storage: with ha_storage, the data is always in a shared folder")
    if FURTHER_CONFIGURATION and not os.path.isfile(FURTHER_CONFIGURATION):
        sys.exit(f"invalid option config={FURTHER_CONFIGURATION}: there is no such file")
    if options_of("autopilot") or not RETRIES_JOIN:
        need_raft()


# ---- storage other than Raft ----

def storage_servers():
    return rl.began_as("witness") or rl.began_as("member")


def require_program(program, command):
    import shutil
    if not shutil.which(program):
        sys.exit(f"{program} is not installed: {command}")


def consul_command(data):
    require_program("consul", "micromamba install -y -p ~/.local/share/ringleader/vault"
                              " -c conda-forge consul")
    servers = storage_servers()
    return ["consul", "agent", f"-data-dir={data}", f"-node={NODE}", f"-bind={rl.IP}",
            "-client=0.0.0.0", "-hcl=disable_update_check = true", "-retry-interval=1s",
            *["-hcl=performance { raft_multiplier = 1 }"] * rl.SHORT,
            *["-server", f"-bootstrap-expect={len(servers)}"] * (NODE in servers),
            *(f"-retry-join={server}" for server in servers if server != NODE)]


def etcd_command(data):
    require_program("etcd", "sudo apt install etcd-server")
    cluster = ",".join(f"{server}=http://{server}:2380" for server in storage_servers())
    return ["etcd", f"--name={NODE}", f"--data-dir={data}", f"--initial-cluster={cluster}",
            "--listen-peer-urls=http://0.0.0.0:2380", "--listen-client-urls=http://0.0.0.0:2379",
            f"--initial-advertise-peer-urls=http://{NODE}:2380",
            f"--advertise-client-urls=http://{NODE}:2379"]


def postgresql_command(data):
    """Vault expects its two tables to be there."""
    programs = rl.postgres_programs()
    server = [*rl.not_root(), f"{programs}/postgres"]
    if not os.path.exists(data):
        rl.output(*rl.not_root(), f"{programs}/initdb", "--no-sync", "--no-locale",
                  "--username=postgres", data)
        rl.write_lines(f"{data}/pg_hba.conf", ["host all all all trust"])
        rl.output(*server, "--single", "-D", data, "postgres", input=(
            "create table vault_kv_store (parent_path text, path text, key text, value bytea,"
            " primary key (path, key)); create table vault_ha_locks (ha_key text primary key,"
            " ha_identity text, ha_value text, valid_until timestamptz)"))

    rl.attempt(os.unlink, f"{data}/postmaster.pid")  # after a boot, another process has that ID
    return [*server, "-D", data, "-h", "0.0.0.0", "-k", "/run", "--shared-buffers=16MB"]


def mysql_command(data):
    """Vault makes its database and its tables itself."""
    require_program("mariadb-install-db", "sudo apt install mariadb-server")
    settings = ["--no-defaults", f"--datadir={data}", "--innodb-log-file-size=8M",
                "--innodb-use-native-aio=0"]
    if not os.path.exists(data):
        rl.output("mariadb-install-db", *settings, "--debug-no-sync")
    return [*rl.not_root(), "mariadbd", *settings, "--socket=/run/mysqld.sock",
            "--skip-grant-tables", "--skip-name-resolve"]


def storage_command():
    commands = {"consul": consul_command, "etcd": etcd_command, "postgresql": postgresql_command,
                "mysql": mysql_command}
    return commands[STORAGE](f"{rl.NODE_DIR}/{STORAGE}")


def keep_storage_running(command):
    """Beside a member. SIGTERM must not reach it, because Vault needs it to release its lock."""
    import subprocess
    import time
    while True:
        status = subprocess.call(command, start_new_session=True)
        print(f"{STORAGE} has exited with {status}, and starts again.")
        time.sleep(1)


def storage_answers():
    if STORAGE == "consul":
        return rl.ask_http(NODE, STORAGE_PORTS[STORAGE], "/v1/status/leader") != '""'
    return all(rl.listens(node, STORAGE_PORTS[STORAGE]) for node in storage_servers())


# ---- running a node ----

def make_certificate():
    """All nodes share one, which is its own authority."""
    if NODE == rl.began_as("member")[0] and not os.path.exists(CERTIFICATE):
        require_program("openssl", "sudo apt install openssl")
        names = ",".join(f"DNS:{node}" for node in rl.NODES)
        rl.output("openssl", "req", "-x509", "-nodes", "-days", "30", "-subj", "/CN=vault",
                  "-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:P-256", "-keyout", PRIVATE_KEY,
                  "-addext", f"subjectAltName={names}", "-out", f"{CERTIFICATE}.new")
        os.rename(f"{CERTIFICATE}.new", CERTIFICATE)
    rl.wait_until(lambda: os.path.exists(CERTIFICATE))


def storage_parameters():
    if STORAGE == "consul":
        return {}
    if STORAGE == "etcd":
        return {"address": ",".join(f"http://{node}:2379" for node in storage_servers()),
                "ha_enabled": "true"}
    if STORAGE == "postgresql":
        return {"connection_url": f"postgres://postgres@{storage_servers()[0]}?sslmode=disable",
                "ha_enabled": "true"}
    if STORAGE == "mysql":
        return {"address": f"{storage_servers()[0]}:3306", "username": "root", "password": "none",
                "plaintext_connection_allowed": "true", "ha_enabled": "true"}

    trust = {"leader_ca_cert_file": CERTIFICATE} if HAS_TLS else {}
    peers = [{"leader_api_addr": url_of(peer), **trust} for peer in rl.MEMBERS if peer != NODE]
    return {"path": rl.NODE_DIR, "node_id": NODE, **({"retry_join": peers} if RETRIES_JOIN else {})}


def member_stanzas():
    settings = {name: str(value) for name, value in {**TIMEOUTS, **options_of("")}.items()}
    stanzas = {"storage": {STORAGE: {**storage_parameters(), **settings}}}
    if KEEPS_DATA_APART:
        stanzas = {"ha_storage": stanzas["storage"],
                   "storage": {"file": {"path": f"{rl.SHARED_DIR}/vault-data"}}}
    if UNSEAL == "transit":
        rl.wait_until(lambda: TRANSIT_IS_MADE)
        stanzas["seal"] = {"transit": {
            "address": url_of(rl.began_as("monitor")[0]), "mount_path": "transit/",
            "key_name": "unseal", "token": rl.read_text(TRANSIT_SECRETS).split()[1],
            **({"tls_ca_cert": CERTIFICATE} if HAS_TLS else {})}}
    return {**stanzas, **options_of("server")}


def configure(stanzas):
    """Returns the command of the server."""
    import json
    tls = ({"tls_cert_file": CERTIFICATE, "tls_key_file": PRIVATE_KEY} if HAS_TLS else
           {"tls_disable": True})
    rl.write_lines(CONFIGURATION, [json.dumps({
        "listener": {"tcp": {"address": f"0.0.0.0:{PORT}", **tls, **options_of("listener")}},
        "api_addr": url_of(NODE), "cluster_addr": f"https://{NODE}:{PORT + 1}",
        "disable_mlock": True, **stanzas})])
    return ["vault", "server", f"-config={CONFIGURATION}"]


def in_background(function, *arguments):
    import threading
    thread = threading.Thread(target=function, args=arguments, daemon=True)
    thread.start()
    return thread


def run_transit():
    def prepare():
        server = Server(NODE, timeout_s=60)
        if TRANSIT_IS_MADE:
            server.unseal()
            return
        server.initialize()
        server.ask("sys/mounts/transit", {"type": "transit"})
        server.ask("transit/keys/unseal", method="POST")
        TRANSIT_IS_MADE.set()

    return rl.run_server(configure({"storage": {"file": {"path": f"{rl.NODE_DIR}/transit"}}}),
                         restart=RESTARTS, on_start=lambda _: in_background(prepare))


def run_member():
    unsealer = None

    def on_start(_):
        nonlocal unsealer
        if UNSEAL == "auto" and rl.WAS_READY and not (unsealer and unsealer.is_alive()):
            unsealer = in_background(Server(NODE, timeout_s=2).unseal)

    if not HAS_RAFT:
        if STORAGE == "consul" or NODE in storage_servers():
            in_background(keep_storage_running, storage_command())
        rl.wait_until(lambda: rl.WAS_READY or storage_answers())

    command = configure(member_stanzas())
    if FURTHER_CONFIGURATION:
        command.append(f"-config={os.path.abspath(FURTHER_CONFIGURATION)}")
    return rl.run_server(command, restart=RESTARTS, on_start=on_start, cwd=rl.NODE_DIR)


def start():
    import signal
    rl.begin_as(PART)
    rl.require_same({"storage": STORAGE, "tls": HAS_TLS, "retry-join": RETRIES_JOIN})
    check_kinds()
    if rl.KIND == "witness":
        sys.exit(rl.run_server(storage_command(), restart=True, stop_signal=signal.SIGINT))

    if HAS_TLS:
        make_certificate()
    sys.exit(run_transit() if rl.KIND == "monitor" else run_member())


def after_start():
    """It ends when all nodes vote. Until then the cluster would not survive the loss of A."""
    founders = rl.began_as("member")
    first = Server(founders[0], timeout_s=60)
    first.initialize()

    first.ask("sys/mounts/writes", {"type": "kv"})
    first.ask("sys/mounts/ballast", {"type": "kv"})
    if autopilot := {**AUTOPILOT, **options_of("autopilot")}:
        first.ask("sys/storage/raft/autopilot/configuration", autopilot)
    for peer in founders[1:]:
        if not RETRIES_JOIN:
            Server(peer, timeout_s=60).join_raft(first.host)
        Server(peer).unseal_new()
    if not HAS_RAFT:
        return "Vault is initialized and unsealed"

    rl.wait_until(lambda: sum(first.peers().values()) == len(founders), every_s=0.3)
    return "Vault is initialized and unsealed, and all nodes vote"


# ---- roles and clients ----

def view():
    return {node: "voter" if votes else "non-voter" for node, votes in Server(NODE).peers().items()}


def state():
    local = Server(NODE)

    def role():
        if rl.KIND == "witness":
            return "witness" if rl.listens(NODE, STORAGE_PORTS[STORAGE]) else None

        health = local.health()
        if health.get("removed_from_cluster"):
            return "removed"
        if health["sealed"]:
            return "sealed"
        if rl.KIND == "monitor":
            return "monitor"
        if not health["standby"]:
            return "leader"
        address = (rl.attempt(local.ask, "sys/leader") or {}).get("leader_address", "")
        leader = address.partition("//")[2].partition(":")[0]
        return f"follower - {leader if leader != NODE else ''}"

    rl.report_roles(role)


def through_any_node(request):
    """Returns a function that calls request(server, number). Nobody knows who has answered."""
    link = rl.Link(ForwardingServer,
                   rl.proxies() or (rl.MEMBERS[::-1] if rl.OUTSIDE else rl.NEAREST))

    def send(number):
        with link as server:
            return request(server, number)

    return send


def write():
    if IS_FORWARDED:
        rl.answer_writes(through_any_node(Server.put))
    else:
        rl.write_to_primary(Server)


def lookup():
    if IS_FORWARDED:
        rl.answer_lookups(through_any_node(lambda server, number: (server.has(number), None)))
    else:
        rl.look_up_at_primary(Server)


def read():
    rl.read_from_primary(Server)


# ---- what an operator does ----

def resign():
    server = Server(NODE, timeout_s=10)
    if not server.is_primary():
        sys.exit(f"{NODE} is not the active node")
    server.ask("sys/step-down", method="POST")
    return f"{NODE} steps down"


def unseal():
    if not Server(NODE).unseal(timeout_s=30):
        sys.exit(f"{NODE} is still sealed")
    return f"{NODE} is unsealed"


def seal():
    Server(NODE, timeout_s=30).ask("sys/seal", method="POST")
    return f"{NODE} is sealed"


def active():
    """Returns the active node, to which a standby would forward an operator's request."""
    for host in rl.NEAREST:
        if rl.attempt(Server(host).is_primary):
            return Server(host, timeout_s=60)
    raise rl.Refused(f"{NODE} reaches no active node")


def join():
    rl.end_spare()
    if not RETRIES_JOIN:
        Server(NODE, timeout_s=60).join_raft(active().host)
    if UNSEAL == "manual":
        unseal()
    if not HAS_RAFT:
        rl.wait_until(lambda: not Server(NODE).health()["sealed"])
        return f"{NODE} has joined"

    def is_removed():
        return Server(NODE).health().get("removed_from_cluster")

    rl.wait_until(lambda: is_removed() or active().peers().get(NODE), timeout_s=90, every_s=0.3)
    if is_removed():
        sys.exit(f"{NODE} takes itself for removed: call leave, and join again")
    if not active().peers().get(NODE):
        sys.exit(f"{NODE} has not become a voter")
    return f"{NODE} has joined, and votes"


def remove_peer(node):
    need_raft()
    active().ask("sys/storage/raft/remove-peer", {"server_id": node})
    return f"{node} is removed"


def remove():
    return remove_peer(rl.TARGET)


def leave():
    """Vault takes a removed node back only without its data. The active node steps down first,
    because one that has removed itself may not shut down."""
    import shutil
    need_raft()
    if rl.attempt(Server(NODE).is_primary):
        resign()
        if not rl.wait_until(lambda: active().host != NODE, timeout_s=60):
            sys.exit("no other node has become active")

    remove_peer(NODE)
    rl.become_spare()
    shutil.rmtree(f"{rl.NODE_DIR}/raft")
    os.unlink(f"{rl.NODE_DIR}/vault.db")
    return f"{NODE} has left the cluster"


def recover():
    import json
    need_raft()
    nodes = [node for node in rl.MEMBERS if node == NODE or rl.listens(node, PORT)]
    rl.stop_server()
    rl.write_lines(f"{rl.NODE_DIR}/raft/peers.json", [json.dumps(
        [{"id": node, "address": f"{node}:{PORT + 1}", "non_voter": False} for node in nodes])])
    rl.start_again()
    return f"{NODE} starts with the peers {' '.join(nodes)}"


def variables_of_cli(host=NODE):
    return {"PATH": os.environ["PATH"], "HOME": "/run", "VAULT_ADDR": url_of(host),
            "VAULT_TOKEN": rl.read_text(secrets_of(host)).split()[1],
            **({"VAULT_CACERT": CERTIFICATE} if HAS_TLS else {})}


def snapshot_command(*words):
    need_raft()
    variables = variables_of_cli(active().host)
    rl.output("vault", "operator", "raft", "snapshot", *words, SNAPSHOT, env=variables)


def snapshot():
    snapshot_command("save")
    return "a snapshot is saved"


def restore():
    if not os.path.exists(SNAPSHOT):
        sys.exit("there is no snapshot: call snapshot first")
    snapshot_command("restore", "-force")
    return "Vault has accepted the snapshot"


def load():
    server = active()
    return rl.load(LOAD_MB, lambda key, text: server.ask(f"ballast/{key}", {"filler": text}))


rl.main(version, check_options, start, after_start, state, write, lookup, read, resign, seal,
        unseal, join, leave, remove, recover, snapshot, restore, load, rl.server_verb(),
        rl.watch_action(view), rl.erase_action("raft", "vault.db"),
        proxy=rl.Proxy(PORT, (PORT, "/v1/sys/health"), mode="tcp" if HAS_TLS else "http"),
        tools={"vault": rl.program_tool("vault", variables=variables_of_cli),
               **{name: rl.program_tool(name) for name in ("consul", "etcdctl")}})
