"""Base class and connections for Redis and Valkey, with Sentinel or in cluster mode."""

import re
from abc import abstractmethod
from collections import Counter
from collections.abc import Iterable, Mapping, Sequence
from contextlib import suppress
from subprocess import run
from typing import Any
from urllib.parse import quote

from ringleader import Advice, Failed, Library, Refused, Role, System, UsageError
from ringleader.assignment import FileKind
from ringleader.config import has_host_name
from ringleader.errors import attempt
from ringleader.formats.redis import (
    SENTINEL_FILE,
    SERVER_FILE,
    Directive,
    bound_hosts,
    directives,
    filter_directives,
    named_hosts,
    value_of,
)
from ringleader.membership import await_position
from ringleader.node import (
    IP,
    NODE,
    NODES,
    RUN_DIR,
    USE_SHORT_TIMEOUTS,
    WAS_READY,
    address_of,
    write_lines,
)
from ringleader.process import add_wrapper, run_program
from ringleader.proxy import port_of
from ringleader.server import raise_config_error
from ringleader.settings import pick

redis = Library("redis", errors=("RedisError",), title="redis-py")

PORT = 6379
KEY = "writes"  # a hash from each number to its write count
PROBE_KEY = f"{{{KEY}}}ringleader-probe"  # never exists; in the same hash slot
USER = "ringleader"  # added if the user's files restrict access
OPERATOR_TIMEOUT_S = 10
SYNC_ERROR = RUN_DIR / "sync.error"
_END = "end-of-check"  # an invalid directive

# Captures the directive and the reason, but not the arguments, which may be a password.
CONFIG_ERROR = (
    r"FATAL CONFIG FILE ERROR.*\n(?:Reading.*\n)?(?:>>> '((?:sentinel )?[^\s']+).*\n)?(.+)"
)


def raise_startup_error(output: str) -> None:
    """Raises UsageError if a server's output shows that it rejected its configuration.

    Redis 8 assumes that an unknown directive belongs to a module. It rejects such directives only
    after it has loaded the modules, which is too late for RedisBase.check_directives()."""
    raise_config_error(CONFIG_ERROR, output)
    unresolved = output.partition("Unresolved Configuration(s) Detected")[2]
    if names := sorted(set(re.findall(r">>> '([^\s']+)", unresolved))):
        raise UsageError("; ".join(f"{name}: unknown directive" for name in names))


def initial_id(node: str) -> str:
    """Returns the initial ID of a Sentinel or cluster node."""
    return f"{NODES.index(node) + 1:02x}" * 20


def host_of(node: str, by_name: bool) -> str:
    return node if by_name else address_of(node)


def ip_of(host: str) -> str:
    """Returns the address that a server means by `host`. One that a node has left stays so."""
    return address_of(host) if host in NODES else host


class RedisConnection:
    def __init__(self, server: Any) -> None:
        self._server = server
        self._address = ""
        # Ask for the server's address, since the host may be a proxy. CLIENT may be renamed.
        with suppress(redis.ResponseError):
            self._address = server.client_info()["laddr"].partition(":")[0]

    def close(self) -> None:
        self._server.connection_pool.disconnect()

    def is_primary(self) -> bool:
        return bool(self._server.execute_command("ROLE")[0] == "master")

    def node(self) -> str | None:
        return self._address or None

    def put(self, number: int) -> None:
        try:
            self._server.hincrby(KEY, number)
        except redis.ResponseError as error:
            raise Refused(str(error)) from error

    def has(self, number: int) -> bool:
        return bool(self._server.hexists(KEY, number))

    def numbers(self) -> Iterable[int]:
        counts = self._server.hgetall(KEY)
        return Counter({int(number): int(count) for number, count in counts.items()}).elements()


class RedisBase(System):
    """Base class for all Redis and Valkey adapters."""

    product = "Redis"
    install = "sudo apt install redis-server python3-redis"
    libraries = (redis,)
    program_names: Sequence[str] = ("redis-server", "valkey-server")  # the default first
    config_kinds: Sequence[FileKind] = (SERVER_FILE, SENTINEL_FILE)
    driver = redis
    has_lookup = True
    advice = Advice(
        lost_writes="see `min-replicas-to-write` [min-replicas-to-write=0|]; "
        "replication is asynchronous, so let clients confirm each write with WAIT "
        "[min-replicas-to-write!=0|]",
        lost_on_restart="see `appendonly` [appendonly!=yes]; "
        "set `appendfsync` to always [appendonly=yes] [appendfsync!=always|]",
        lost_on_wipe="keep a master without its data down until a replica has taken over",
        split_brain="see `min-replicas-to-write` [min-replicas-to-write=0|]; "
        "a lower `min-replicas-max-lag` shortens it [min-replicas-to-write!=0|] "
        "[min-replicas-max-lag!=1]",
    )
    reported: Sequence[str] = (
        "min-replicas-to-write",
        "min-replicas-max-lag",
        "appendonly",
        "appendfsync",
    )

    def __init__(self, words: Sequence[str] = ()) -> None:
        super().__init__(words)
        layers = self.config.parse(SERVER_FILE, filter_directives)
        self.user_config: list[Directive] = [line for lines in layers for line in lines]

        files = (file for kind in self.config_kinds for file in self.config.all_files(kind))
        names = {line.name for file in files for line in filter_directives(file)}
        self.is_restricted = bool(names & {"requirepass", "user", "sentinel auth-pass"})
        self._connections: dict[tuple[str, int, float], Any] = {}
        self._is_syncing = False

    @property
    def program(self) -> str:
        return self.choose_program(*self.program_names)

    def version(self) -> str:
        """Valkey may be installed as redis-server."""
        name, _, rest = run_program(self.program, "--version").partition(" v=")
        return f"{'Redis' if name.startswith('Redis') else 'Valkey'} {rest.split()[0]}"

    def running_version(self) -> str:
        return self.version_at(PORT)

    def version_at(self, port: int) -> str:
        info = self.admin_connection(port=port).info("server")
        if "valkey_version" in info:
            return f"Valkey {info['valkey_version']}"
        return f"Redis {info['redis_version']}"

    def _default_password(self) -> str:
        """Returns the default user's password, unless it is hashed. An ACL beats requirepass."""
        users = (line.words for line in self.user_config if line.name == "user")
        rules = next((words[1:] for words in users if words[0] == "default"), None)
        if rules is None:
            return value_of(self.user_config, "requirepass")
        return next((rule[1:] for rule in reversed(rules) if rule.startswith(">")), "")

    def variables(self) -> Mapping[str, str]:
        password = self._default_password()
        # redis-cli sends an empty user name as it is, and the server rejects that.
        login = f"default:{quote(password, safe='')}@" if password else ""
        port = self.entry_port(PORT)
        values = {
            "URL": f"redis://{login}{{host}}:{port}",
            "HOST": "{host}",
            "PORT": str(port),
            "ADDR": f"{{host}}:{port}",
            "PASSWORD": password,
        }
        return {
            f"{prefix}_{name}": value
            for prefix in ("REDIS", self.product.upper())
            for name, value in values.items()
            if value
        }

    @abstractmethod
    def cli_flags(self) -> Sequence[str]:
        """Returns the flags that redis-cli needs on this node, except for the login."""

    def exec_variables(self) -> Mapping[str, str | None]:
        """Logs in as our own user, who needs none of the user's passwords."""
        login = ("--user", USER, "--pass", "-", "--no-auth-warning") if self.is_restricted else ()
        for name in "redis-cli", "valkey-cli":
            add_wrapper(name, [*self.cli_flags(), *login])
        return {"REDISCLI_AUTH": None, "VALKEYCLI_AUTH": None}

    # ---- host names and addresses ----

    def host_forms(self, kind: FileKind, node: str = NODE) -> dict[str, bool]:
        """Returns the directives that name a host in a node's file, each with true for a host name
        and false for an address."""
        hosts = named_hosts(self.config.files(kind, node))
        return {name: has_host_name(host) for name, host in hosts.items()}

    def announcing_lines(self, kind: FileKind) -> list[str]:
        """Returns the directives with which this node tells its peers where it is."""
        forms = self.host_forms(kind)
        return [f"{name} {host_of(NODE, forms[name])}" for name in forms if "announce" in name]

    def fixed_addresses(self) -> str:
        for kind in self.config_kinds:
            for files in self.config.layers(kind):
                hosts = [*named_hosts(files).items(), *(("bind", h) for h in bound_hosts(files))]
                for name, host in hosts:
                    if not has_host_name(host):
                        return f"{kind.name} has an IP address in `{name}`"
        return ""

    # ---- redis.conf ----

    def server_lines(self) -> list[Directive]:
        """Returns redis.conf without node-specific settings."""
        short = (
            {"min-replicas-max-lag": 2, "repl-diskless-sync-delay": 0} if USE_SHORT_TIMEOUTS else {}
        )
        return [*directives(short), *self.user_config, *directives(self.overrides)]

    def listening_lines(self, port: int) -> list[str]:
        user = [f"user {USER} on nopass ~* &* +@all"] if self.is_restricted else []
        return [f"port {port}", "protected-mode no", *user]

    def check_replica_login(self) -> None:
        """Raises UsageError if a replica could not authenticate with its master."""
        has_password = value_of(self.user_config, "masterauth", "primaryauth")
        if value_of(self.user_config, "requirepass") and not has_password:
            raise UsageError("the file has requirepass but no masterauth, so no replica can log in")

        user = value_of(self.user_config, "masteruser", "primaryuser")
        users = [line.words[0] for line in self.user_config if line.name == "user"]
        if user not in ("", "default", *users):
            raise UsageError("masteruser is not defined: give the aclfile with --config, too")

    def check_directives(self) -> None:
        """Raises UsageError with all directives that this release rejects. The server stops at the
        first error, so it is run repeatedly, with an invalid last line that prevents startup."""
        if not self.user_config or WAS_READY:
            return

        lines, problems = [*self.user_config, Directive(_END, "")], []
        while True:
            text = "".join(f"{line}\n" for line in lines)
            reply = run(
                [self.program, "-"], input=text, capture_output=True, text=True, errors="replace"
            )
            match = re.search(CONFIG_ERROR, reply.stderr)
            if not match or match[1] == _END or all(line.name != match[1] for line in lines):
                break
            problems.append(f"{match[1]}: {match[2]}")
            lines = [line for line in lines if line.name != match[1]]

        if problems:
            raise UsageError("; ".join(problems))

    def _reported_names(self) -> list[str]:
        return [*self.reported, *self.overrides]

    def read_settings(self) -> Mapping[str, object]:
        """Tolerates errors, because the user's file may have renamed CONFIG."""
        replies = (
            attempt(self.admin_connection().config_get, name) or {}
            for name in self._reported_names()
        )
        return {name: value for reply in replies for name, value in reply.items()}

    def configured_settings(self) -> Mapping[str, object]:
        configured = {
            line.name.replace("slave", "replica"): line.text for line in self.server_lines()
        }
        return pick(configured, self._reported_names())

    # ---- connections ----

    def driver_options(self, timeout_s: float) -> dict[str, Any]:
        """Returns redis-py options that disable retries, which newer releases enable by default."""
        return {
            "socket_timeout": timeout_s,
            "socket_connect_timeout": timeout_s,
            "retry": redis.retry.Retry(redis.backoff.NoBackoff(), 0),
            "decode_responses": True,
            "encoding_errors": "replace",  # a setting may be a path in any encoding
            **({"username": USER, "password": "-"} if self.is_restricted else {}),
        }

    def connection(self, host: str = NODE, port: int = PORT, timeout_s: float = 1) -> Any:
        """Returns a cached redis.Redis for monitoring, which needs no name to resolve."""
        address = ip_of(host)
        key = address, port, timeout_s
        if key not in self._connections:
            self._connections[key] = redis.Redis(address, port, **self.driver_options(timeout_s))
        return self._connections[key]

    def admin_connection(self, host: str = NODE, port: int = PORT) -> Any:
        """Returns a cached redis.Redis with a long timeout."""
        return self.connection(host, port, OPERATOR_TIMEOUT_S)

    def connect(self, host: str) -> RedisConnection:
        """Connects without a pool, which could silently reconnect to another node via a proxy."""
        options = self.driver_options(self.client_timeout_s)
        port = port_of(host, PORT)
        return RedisConnection(redis.Redis(host, port, single_connection_client=True, **options))

    def master_role(self) -> str:
        try:
            self.connection().delete(PROBE_KEY)  # a no-op write
        except redis.ResponseError:
            return "refusing"
        return "leader"

    # ---- replication ----

    def replica_role(self) -> Role:
        info = self.connection().info("replication")
        offset = info.get("slave_repl_offset")
        if info.get("master_link_status") == "up":
            return Role("follower", position=offset)

        never_synced = info.get("master_link_down_since_seconds") == -1
        if never_synced or info.get("master_sync_in_progress"):
            return Role("syncing")
        return Role("disconnected", position=offset)

    def watch_log(self, line: str) -> None:
        """Saves the first warning of each sync attempt, since INFO does not report the cause."""
        if "sync started" in line:
            self._is_syncing = True
        elif "Finished with success" in line or "Successful partial resync" in line:
            self._is_syncing = False
            attempt(SYNC_ERROR.unlink)
        elif self._is_syncing and " # " in line and "with success" not in line:
            self._is_syncing = False
            attempt(write_lines, SYNC_ERROR, [line.partition(" # ")[2].strip()])

    def _replication_info(self) -> Any:
        """Returns INFO replication. Raises Failed on a replica without a link."""
        info = self.admin_connection().info("replication")
        if info.get("master_link_status") == "down":
            error = attempt(SYNC_ERROR.read_text)
            raise Failed("its link to the master is down" + (f": {error}" if error else ""))
        return info

    def read_local(self) -> Iterable[int]:
        self._replication_info()
        return RedisConnection(self.admin_connection()).numbers()

    def check_replication(self) -> None:
        local = self._replication_info()
        if local["role"] == "master":
            return

        # A link stays `up` for a minute after the master has lost it, so ask both ends.
        host = local["master_host"]
        master = self.connection(host).info("replication")
        if master["role"] != "master" or master["master_replid"] != local["master_replid"]:
            raise Failed(f"it does not have the history of a master at {host}")
        replicas = (item for item in master.values() if isinstance(item, dict))
        if not any(ip_of(item["ip"]) == IP and item["state"] == "online" for item in replicas):
            raise Failed("the master does not list it as online")

        await_position(
            lambda: self._replication_info().get("slave_repl_offset", 0),
            master["master_repl_offset"],
            "offset",
        )
