"""The base class of all adapters."""

import inspect
from abc import ABC, abstractmethod
from collections.abc import Callable, Iterable, Mapping, Sequence
from dataclasses import dataclass
from typing import Any, TypeVar

from ringleader import haproxy
from ringleader.assignment import Assignment, FileKind
from ringleader.client import Client
from ringleader.config import ConfigFile, Reason, find_secrets, read_files
from ringleader.errors import Refused, UsageError, wait_until
from ringleader.library import Library
from ringleader.node import NODE
from ringleader.options import Option, parse_words
from ringleader.programs import UPGRADED, contains_program, find_dirs, put_on_path
from ringleader.proxy import Proxy, UserProxy
from ringleader.server import has_exited, start_server

Action = TypeVar("Action", bound=Callable[..., str])


def action(method: Action) -> Action:
    """Exposes a method to scenarios: `call stop-app A` runs stop_app() on node A. `resign` is the
    switchover. A `target` parameter receives the call's second node, which is optional if it has a
    default. The method returns a one-line result or raises a failure. The first paragraph of its
    docstring is its help text."""
    vars(method)["is_action"] = True
    return method


@dataclass(frozen=True)
class Role:
    """A node's self-reported role."""

    name: str  # leader, follower, candidate, or a system-specific word
    term: int | str | None = None
    leader: str | None = None  # name or address of the node that it follows
    voters: Sequence[str] = ()  # only if they differ from the initial voters
    # How far its copy of the data has got, in a number that is comparable between the nodes, such
    # as an offset or a log index. The dashboard derives the replication lag from it.
    position: int | None = None

    def __str__(self) -> str:
        line = f"{self.name} {'-' if self.term is None else self.term}"
        if self.leader:  # no placeholder: any third word means that followers report their leader
            line += f" {self.leader}"
        if self.position is not None:
            line += f" position={self.position}"
        return f"{line} voters={','.join(self.voters)}" if self.voters else line


@dataclass(frozen=True)
class Cost:
    """Resource use of one node and its clients. Limits how many clusters run concurrently."""

    # At least the average over a `survey` row, including startup.  A row that restarts nodes needs
    # spare cores, so raise it if a whole survey marks times as busy on an idle machine.
    millicores: int
    memory_mib: int
    disk_mib: int

    def __str__(self) -> str:
        return f"{self.millicores} {self.memory_mib} {self.disk_mib}"


@dataclass(frozen=True)
class Advice:
    """Advice to print after each kind of failure.

    The app_* fields are full sentences. The others are clauses separated by "; ". A clause may end
    in conditions on read_settings() and configured_settings(), such as ` [fsync=off|no]` or `
    [fsync!=on]`, to avoid recommending a setting that is already in effect. Unreported settings are
    empty."""

    lost_writes: str = ""
    lost_on_restart: str = ""  # writes were lost without a failover, or in a power loss
    lost_on_wipe: str = ""  # writes were lost after a node had led with a wiped disk
    split_brain: str = ""
    downtime: str = ""  # the dashboard shows each `setting` in it during a failover
    # How to get one more vote, if a majority of the voters is needed. With it, a failure without
    # such a majority is reported as that.
    no_majority: str = ""
    app_blocked: str = ""  # a connection got no response for most of the outage
    # The next two apply only if no pooler or proxy is between the application and the nodes.
    app_old_primary: str = ""  # the application kept using a former leader; "" if any node serves
    app_silent_node: str = ""  # the application only retried one unresponsive node


class System(ABC):
    """An adapter for a real system. A subclass's docstring is its help text.

    Each verb has its own instance, and its own process unless the class `is_thread_safe`. Use
    __init__() to parse the files in `config` and to set attributes that depend on options. It also
    runs outside any node, so it must have no side effects."""

    title: str  # the name in reports
    install = ""  # the install command; its `-p DIR` is also searched for programs
    libraries: Sequence[Library] = ()  # required Python modules
    # The programs that determine the version. A `programs` directory must contain at least one, and
    # the adapter must use each one that it contains. See program_dirs.
    program_names: Sequence[str] = ()
    config_kinds: Sequence[FileKind] = ()  # formats for --config; the first match applies
    settings: Mapping[str, object] = {}  # treated like command-line settings
    advice = Advice()  # printed after a failure

    # Operator actions that the system's manual requires, by `survey` fault, as in {"wipe":
    # "replace"}. Each runs on the targeted nodes right after the repair.
    procedures: Mapping[str, str] = {}
    # Actions that run on the targeted nodes before the fault.
    preparations: Mapping[str, str] = {}

    # Cluster topology.
    nodes = 3  # the default number
    minimum_nodes = 2  # the fewest that can fail over
    store_nodes = ""  # supported sizes as a store, default first: "1 3 5" or "1+"
    kinds: Sequence[str] = ()  # non-member node kinds: witness, monitor or arbiter
    proxy: Proxy | None = None  # default configuration of `proxy` nodes
    voters: Sequence[str] = ()  # if not all nodes vote
    has_many_leaders = False  # several primaries are normal
    quorum_kind = "majority"  # the consent that a leader needs: "majority", "store" or "none"
    preempts = False  # a preferred node takes the leadership back when it returns
    has_durable_terms = True  # terms never decrease, and each has at most one leader
    overlap_s: float = 0  # maximum time with two active leaders; 0 for no limit
    has_short_timeouts = True  # the adapter honors node.USE_SHORT_TIMEOUTS

    # For the dashboard, while a failure has not been detected yet.
    detector_timeout = ""  # the keys of read_settings() that determine the wait: "ttl loop_wait"
    # The detecting component, such as "Sentinel", if detector_timeout is one fixed timeout. The
    # dashboard then counts down. A value without a unit is in milliseconds.
    detector = ""

    # Processes.
    cost: Cost | None = None  # None assumes a small program
    # A label for the packets of each port. Applications connect to the first.
    ports: Mapping[int, str] = {}
    server_pattern = ""  # substring of the server's command line, for `crash-server`
    manager_pattern = ""  # substring of the failover manager's command line
    stop_signal = "SIGTERM"  # or SIGINT, for `stop-server`
    needs_root = False  # inside its sandbox
    has_fencing = False  # see node.fence()
    # role(), the clients and the other queries may run as threads of one process, which saves a
    # third of the memory. They must then share no connection, use no signals, always time out, and
    # leave no thread running. A subclass does not inherit this.
    is_thread_safe = False

    # Clients.
    driver: Library | str = ""  # the driver that client() uses; reported with each downtime
    client_timeout_s: float = 1  # the timeout that client() gives it; only reported
    has_external_client = True  # one more client runs on a host that has no server
    has_lookup = False  # the client has lookup(), which finds stale reads
    stores_data = True  # if false, writes only test availability, and are not read back

    programs = Option("", "a directory with another release's programs; or several, as in PATH")
    upgrade_to = Option(
        "", "like `programs`, for the action `upgrade` and the survey's upgrade rows"
    )
    run_commands = Option(False, "allows the commands in the --config files to run")

    def __init_subclass__(cls) -> None:
        super().__init_subclass__()
        cls.is_thread_safe = vars(cls).get("is_thread_safe", False)

    def __init__(self, words: Sequence[str] = ()) -> None:
        """Parses the arguments after the system's name. Arguments that are not declared options are
        server settings, and go into `overrides`. Raises UsageError."""
        arguments = parse_words(words)
        for name, value in arguments.items():
            if find_secrets(name, value):
                raise UsageError(
                    f"{name} would appear in every report: put it in a file and use --config"
                )

        self.overrides = {name: str(value) for name, value in self.settings.items()} | arguments
        self.option_values: dict[str, Any] = {
            option.name: option.parse(self.overrides.pop(option.name))
            for option in self.options()
            if option.name in self.overrides
        }
        files = read_files(self.run_commands)
        proxy_files = list(filter(haproxy.matches, files))
        self.config_files = [file for file in files if file not in proxy_files]
        self.config = Assignment(self.config_files, self.config_kinds)
        self.user_proxy = self._read_proxy(proxy_files) if proxy_files else None
        self.effective_settings: Mapping[str, object] = {}  # see failover_s()

        self._old_dirs, self._new_dirs = (
            find_dirs(option, self.option_values[option], self.program_names)
            if option in self.option_values
            else []
            for option in ("programs", "upgrade-to")
        )
        self.use_programs(upgraded=bool(UPGRADED))

    def _read_proxy(self, files: Sequence[ConfigFile]) -> UserProxy:
        if not self.proxy:
            raise files[0].error(
                f"this is a {haproxy.NAME}, but {self.title} cannot have a proxy node. Run HAProxy "
                "as an --app alongside your application (ringleader help proxies)"
            )
        return UserProxy(files, self.proxy, self.ports, self.config.names_of)

    def entry_port(self, default: int) -> int:
        """Returns the port of {host} in variables(): the user's proxy port, or else `default`."""
        return self.user_proxy.port if self.user_proxy else default

    def use_programs(self, upgraded: bool) -> None:
        """Sets `program_dirs` from `programs`, preceded by `upgrade-to` if `upgraded`, and
        prepends them to PATH."""
        self.program_dirs = (self._new_dirs if upgraded else []) + self._old_dirs
        put_on_path(self.program_dirs)

    def choose_program(self, *names: str) -> str:
        """Returns the name found first in `program_dirs`, or else the first of `names`."""
        found = (
            name
            for directory in self.program_dirs
            for name in names
            if contains_program(directory, name)
        )
        return next(found, names[0])

    def list_defaults(self, names: Iterable[str], configured: Iterable[str] = ()) -> None:
        """Reports that the adapter overrides the server's defaults for `names`, except those in
        `configured`. Has no effect without --config. Use it for all settings that affect the
        cluster."""
        changed = (change.name for file in self.config_files for change in file.changes)
        known = {*configured, *changed, *self.overrides}
        for name in names:
            if self.config_files and name not in known:
                self.config_files[0].mark_replaced(name, Reason.UNSET)

    # ---- called outside any node ----

    @abstractmethod
    def version(self) -> str:
        """Returns the version of the selected programs, such as "Redis 7.0.15". A failure means
        that the system is not installed."""

    def check_upgrade(self, old: str, new: str) -> None:
        """Raises UsageError if going from one version() to another needs more than a restart."""
        return

    def failover_s(self) -> float:
        """Returns the approximate failover time. Called again on each running node, with
        read_settings() in `effective_settings`, which takes precedence over the configuration."""
        return 10

    def retry_s(self) -> float:
        """Returns how long the system waits after a failed attempt to fail over, such as a split
        vote. Deadlines are extended by up to this much while a node has the role `backoff`."""
        return 0

    def fixed_addresses(self) -> str:
        """Returns why this configuration cannot survive a node's new address, as a short clause,
        or "" if it can. A reason rejects `readdress` and `unresolve`, and skips `reschedule`."""
        return "its adapter does not support that"

    def variables(self) -> Mapping[str, str]:
        """Returns the environment variables for applications and services. {host} expands to one
        node or the proxy, {hosts} and {hosts:PORT} to all nodes, and {shared} to SHARED_DIR.
        The hosts are names if the run has movable addresses, and otherwise addresses."""
        return {}

    def cluster_variables(self) -> Mapping[str, str]:
        """Returns additions to, or overrides of, variables() for multi-node clusters."""
        return {}

    # ---- called on a node ----

    def check_options(self) -> None:
        """Raises UsageError if the options are invalid for this node. Also runs before start()."""
        return

    def exec_variables(self) -> Mapping[str, str | None]:
        """Returns the environment in which the system's own client reaches this node's server
        without flags, for `ringleader exec`. None removes a variable. Runs before start(). For a
        client that reads no variables, call process.add_wrapper() here."""
        return {}

    @abstractmethod
    def start(self) -> int:
        """Runs the node until it is shut down, and returns an exit status. See server.Server."""

    @abstractmethod
    def role(self) -> Role | None:
        """Returns this node's role; polled five times a second. None or a failure is `unknown`."""

    def can_fail_over(self) -> bool:
        """Returns true once this node is ready for a failover. Until then it is `starting`, unless
        it is killed first."""
        return True

    def holds_data(self) -> bool:
        """Returns true if this member should have our clients' writes, regardless of its health. A
        member of another shard returns false."""
        return True

    def read_local(self) -> Iterable[int]:
        """Returns the numbers in this member's local copy, with duplicates, for comparison with the
        leader's. The request must not be forwarded to another member."""
        raise NotImplementedError

    def check_replication(self) -> None:
        """Raises a failure unless the system's replication status shows that this member has caught
        up with the leader, and could take part in a failover now. Must not write, and must tolerate
        peers that are down. Used if no clients run, or if there is no read_local()."""
        raise NotImplementedError

    def client(self) -> Client:
        """Returns a test client. If not overridden, nothing is written to the system."""
        raise NotImplementedError

    def running_version(self) -> str:
        """Returns the running server's version, in the format of version()."""
        return self.version()

    def read_settings(self) -> Mapping[str, object]:
        """Queries this node's failover-related settings. Runs on every node except proxies and
        spares once the cluster has formed. Differences between nodes are reported, so omit a node's
        identity and role."""
        return {}

    def configured_settings(self) -> Mapping[str, object]:
        """Returns the configured settings, in the units of read_settings(). Those missing from
        read_settings() are reported as not confirmed, and those that differ as overridden."""
        return {}

    def before_start(self) -> None:
        """Runs once for the cluster, before any node is started."""
        return

    def after_start(self) -> None:
        """Runs once for the cluster, when all nodes have been started."""
        return

    def restart_server(self) -> None:
        """Implements `revive` after `crash-server` or `stop-server`."""
        if wait_until(has_exited, timeout_s=2):
            start_server()

    def restart_manager(self) -> int:
        """Implements `revive` for the failover manager. See server.run_manager()."""
        raise NotImplementedError

    @action
    def upgrade(self) -> str:
        """Restarts the node on the `upgrade-to` programs, keeping its data."""
        return self._switch_programs(upgraded=True)

    @action
    def downgrade(self) -> str:
        """Restarts an upgraded node on its original programs, keeping its data."""
        return self._switch_programs(upgraded=False)

    def _switch_programs(self, upgraded: bool) -> str:
        """Selects the programs. ringleader restarts the node after the action succeeds."""
        old = self.version()
        if bool(UPGRADED) == upgraded:
            raise Refused(f"{NODE} already runs {old}")

        self.use_programs(upgraded)
        new = self.version()
        self.check_upgrade(*((old, new) if upgraded else (new, old)))
        (UPGRADED.set if upgraded else UPGRADED.clear)()
        return f"it has restarted on {new}"

    # ---- introspection ----

    @classmethod
    def _attributes(cls) -> dict[str, Any]:
        """Returns the class attributes in definition order, subclasses first."""
        names = (name for base in cls.__mro__ for name in vars(base))
        return {name: inspect.getattr_static(cls, name) for name in names}

    @classmethod
    def options(cls) -> list[Option[Any]]:
        """Returns the attributes that are an Option."""
        return [value for value in cls._attributes().values() if isinstance(value, Option)]

    @classmethod
    def actions(cls) -> dict[str, Callable[..., str]]:
        """Returns the methods with @action, by their names in scenarios."""
        return {
            name.replace("_", "-"): value
            for name, value in cls._attributes().items()
            if inspect.isfunction(value) and hasattr(value, "is_action")
        }

    @classmethod
    def defines(cls, method: str) -> bool:
        """Returns true if a subclass overrides `method`."""
        return getattr(cls, method) is not getattr(System, method)
