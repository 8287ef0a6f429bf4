"""The base class of all systems."""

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
from ringleader.programs import UPGRADED, contains_program, find_folders, put_on_path
from ringleader.proxy import Proxy, UserProxy
from ringleader.server import has_exited, start_server

Action = TypeVar("Action", bound=Callable[..., str])


def action(method: Action) -> Action:
    """Offers a method to scenarios: `call stop-app A` runs stop_app() on the node A, and `resign`
    is the switchover. A parameter `target` gets the second node of the call, which may be left out
    if it has a default. The method returns a line that says what it has done, or raises a failure.
    The first paragraph of its docstring is its help."""
    vars(method)["is_action"] = True
    return method


@dataclass(frozen=True)
class Role:
    """What a node says of itself."""

    name: str  # leader, follower, candidate, or a word of the system's own
    term: int | str | None = None
    leader: str | None = None  # the name or address of the node that it follows
    voters: Sequence[str] = ()  # if they are not those with which the cluster began

    def __str__(self) -> str:
        line = f"{self.name} {'-' if self.term is None else self.term}"
        if self.leader:  # any third word would say that this system's followers name their leader
            line += f" {self.leader}"
        return f"{line} voters={','.join(self.voters)}" if self.voters else line


@dataclass(frozen=True)
class Cost:
    """What one node uses, with its clients. It decides how many clusters run at once."""

    millicores: int  # on average over a row of `survey`, including the start
    memory_mib: int
    disk_mib: int

    def __str__(self) -> str:
        return f"{self.millicores} {self.memory_mib} {self.disk_mib}"


@dataclass(frozen=True)
class Advice:
    """The advice that follows each kind of failure. That for applications is whole sentences.

    The rest is clauses, separated by "; ". To avoid recommending what is already in force, a
    clause may end in conditions on read_settings() and configured_settings(), such as ` [fsync=off|no]`
    or ` [fsync!=on]`. A setting that they do not report has the empty value."""

    lost_writes: str = ""
    lost_on_restart: str = ""  # writes were lost although no other node took over
    split_brain: str = ""
    downtime: str = ""  # the dashboard shows each `setting` in it during a failover
    app_blocked: str = ""  # one connection got no answer for most of the outage
    # The next two apply only if no pooler or proxy is between the application and the nodes.
    app_old_primary: str = ""  # it kept using a node that no longer leads; "" if any node serves
    app_silent_node: str = ""  # it kept reconnecting to a node that does not answer, and no other


class System(ABC):
    """A real system. The docstring of a subclass is its help.

    Each verb has a process and so an instance of its own. __init__() is the place to parse the
    files in `config`, and to change the attributes below where they depend on the options. It also
    runs on no node, so it must change nothing outside the instance."""

    title: str
    install = ""  # the command that installs it; programs are also sought in its `-p FOLDER`
    libraries: Sequence[Library] = ()  # all that it needs
    # The programs that decide its version. A folder of `programs` must hold at least one, and each
    # that it holds must be used. See program_folders.
    program_names: Sequence[str] = ()
    config_kinds: Sequence[FileKind] = ()  # that --config takes; the first that matches applies
    settings: Mapping[str, object] = {}  # as if they were given on the command line
    advice = Advice()

    # Where the system's manual requires an operator: the action for each fault of `survey`, as in
    # {"wipe": "replace"}. It runs right after the repair, on each node that the fault targeted.
    procedures: Mapping[str, str] = {}
    # Likewise, the action that runs on those nodes before the fault, if the procedure needs one.
    preparations: Mapping[str, str] = {}

    # The shape of the cluster.
    nodes = 3
    minimum_nodes = 2
    store_nodes = ""  # the sizes that it can have as a store, the usual first: "1 3 5" or "1+"
    kinds: Sequence[str] = ()  # of nodes that are no members: witness, monitor or arbiter
    proxy: Proxy | None = None  # what a node of the kind `proxy` runs, unless the user gives a file
    voters: Sequence[str] = ()  # if not all nodes vote
    has_many_leaders = False
    quorum_kind = "majority"  # whose consent a leader needs; or "store", or "none"
    preempts = False  # a preferred node takes the leadership back when it returns
    has_durable_terms = True  # a Role's term never falls, and has one leader
    overlap_s: float = 0  # how long two leaders may overlap, if that is to be limited
    has_short_timeouts = True  # it heeds `node.USE_SHORT_TIMEOUTS`

    # For the dashboard's countdown, if all nodes wait a fixed time after the leader falls silent.
    detector = ""  # who waits: "Sentinel"
    detector_timeout = ""  # a key of read_settings(); a value without a unit is in milliseconds

    # Its processes.
    cost: Cost | None = None  # None: that of a small program
    # A label for the packets of each port. Applications connect to the first.
    ports: Mapping[int, str] = {}
    server_pattern = ""  # a part of the server's command line, for `crash-server`
    manager_pattern = ""  # likewise of the process that decides on failovers
    stop_signal = "SIGTERM"  # or SIGINT, for `stop-server`
    needs_root = False  # inside its sandbox
    has_fencing = False  # see node.fence()

    # Its clients.
    driver: Library | str = ""  # what client() uses, which is told beside each downtime
    client_timeout_s: float = 1
    has_external_client = True
    has_lookup = False
    stores_data = True

    programs = Option("", "a folder with another release's programs; or several, as in PATH")
    upgrade_to = Option("", "likewise, the release for `upgrade` and the survey's rows for that")
    run_commands = Option(False, "keeps the commands in the files of --config")

    def __init__(self, words: Sequence[str] = ()) -> None:
        """Takes the words after the system's name. Those that are no declared option are settings
        of the server, and go into `overrides`. Raises UsageError."""
        arguments = parse_words(words)
        for name, value in arguments.items():
            if find_secrets(name, value):
                raise UsageError(f"{name} would stand in each report: give it in a file, --config")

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

        self._old_folders, self._new_folders = (
            find_folders(option, self.option_values[option], self.program_names)
            if option in self.option_values
            else []
            for option in ("programs", "upgrade-to")
        )
        self.use_programs(upgraded=bool(UPGRADED))

    def _read_proxy(self, files: Sequence[ConfigFile]) -> UserProxy:
        if not self.proxy:
            raise files[0].error(
                f"this is a {haproxy.NAME}, but {self.title} cannot have a proxy node. Run HAProxy "
                "as an --app beside your application (ringleader help proxies)"
            )
        return UserProxy(files, self.proxy, self.ports, self.config.names_of)

    def entry_port(self, default: int) -> int:
        """Returns the port of {host} in variables(), which the user's proxy may have changed."""
        return self.user_proxy.port if self.user_proxy else default

    def use_programs(self, upgraded: bool) -> None:
        """Sets `program_folders` to those of `programs`, after those of `upgrade-to` if upgraded.
        They come first on the PATH, so most systems need nothing else."""
        self.program_folders = (self._new_folders if upgraded else []) + self._old_folders
        put_on_path(self.program_folders)

    def choose_program(self, *names: str) -> str:
        """For a program with several names: returns the one that the first of `program_folders`
        holds, or else the first name."""
        found = (
            name
            for folder in self.program_folders
            for name in names
            if contains_program(folder, name)
        )
        return next(found, names[0])

    def list_defaults(self, names: Iterable[str], configured: Iterable[str] = ()) -> None:
        """Tells a user who has given files that these settings have values of ours in place of the
        server's defaults, unless they are among `given`. It is for all that bear on the cluster."""
        changed = (change.name for file in self.config_files for change in file.changes)
        known = {*configured, *changed, *self.overrides}
        for name in names:
            if self.config_files and name not in known:
                self.config_files[0].mark_replaced(name, Reason.UNSET)

    # ---- on no node ----

    @abstractmethod
    def version(self) -> str:
        """Returns a line such as "Redis 7.0.15", for the programs that would be started. A failure
        means that it is not installed."""

    def check_upgrade(self, old: str, new: str) -> None:
        """Raises UsageError if going from one version() to another needs more than a restart."""
        return

    def failover_s(self) -> float:
        """Returns about how long a failover takes. It is called again on each running node, with
        the result of read_settings() in `effective_settings`, which wins over what the server was given."""
        return 10

    def retry_s(self) -> float:
        """Returns how long the system waits after a failed attempt to fail over, such as a split
        vote. Deadlines are extended by up to this much while a node has the role `backoff`."""
        return 0

    def variables(self) -> Mapping[str, str]:
        """Returns the environment in which an application or service finds the system. {host} is
        one node or the proxy, {hosts} and {hosts:PORT} are all, and {shared} is SHARED_DIR."""
        return {}

    def cluster_variables(self) -> Mapping[str, str]:
        """Returns what is added to these, or replaces them, if there are several nodes."""
        return {}

    # ---- on a node ----

    def check_options(self) -> None:
        """Raises UsageError if the options do not suit this node. It also runs before start()."""
        return

    @abstractmethod
    def start(self) -> int:
        """Runs the node until it is shut down, and returns an exit status. See server.Server."""

    @abstractmethod
    def role(self) -> Role | None:
        """Asks this node's server, five times a second. None or a failure means `unknown`."""

    def can_fail_over(self) -> bool:
        """Tells whether this node's part of the cluster is complete. It is `starting` until then,
        unless it is killed first."""
        return True

    def holds_data(self) -> bool:
        """Tells whether this member should have our clients' writes. One of another shard need not.
        The answer must not depend on its health."""
        return True

    def read_local(self) -> Iterable[int]:
        """Returns the numbers in this member's own copy, each as often as it is stored, to be
        compared with the leader's. The request must not be forwarded to another member."""
        raise NotImplementedError

    def check_replication(self) -> None:
        """Replaces read_local() in a system without local reads. Raises a failure with the reason
        unless the system's own replication status shows that this member has caught up."""
        raise NotImplementedError

    def client(self) -> Client:
        """Without this method, nothing is written to the system."""
        raise NotImplementedError

    def running_version(self) -> str:
        """Asks this node's server for its version, in the form of version(). The default is for
        servers that cannot be asked."""
        return self.version()

    def read_settings(self) -> Mapping[str, object]:
        """Asks this node for the settings that bear on a failover. It runs on every node but a
        proxy or a spare, once the cluster has formed, and each difference between them is reported.
        So it should omit what is merely a node's identity or role."""
        return {}

    def configured_settings(self) -> Mapping[str, object]:
        """Returns such settings as the server was given them, in the units of read_settings(). One
        that is not read is reported as not confirmed, and one that differs as overridden."""
        return {}

    def before_start(self) -> None:
        """Runs once for the cluster, before any node is started."""
        return

    def after_start(self) -> None:
        """Runs once for the cluster, when all nodes have been started."""
        return

    def restart_server(self) -> None:
        """Carries out `revive` after `crash-server` or `stop-server`."""
        if wait_until(has_exited, timeout_s=2):
            start_server()

    def restart_manager(self) -> int:
        """Does the same for the manager. See server.run_manager()."""
        raise NotImplementedError

    @action
    def upgrade(self) -> str:
        """Restarts the node with its data on the programs of `upgrade-to`."""
        return self._switch_programs(upgraded=True)

    @action
    def downgrade(self) -> str:
        """Restarts an upgraded node with its data on the programs with which it began."""
        return self._switch_programs(upgraded=False)

    def _switch_programs(self, upgraded: bool) -> str:
        """ringleader restarts the node once one of these two actions has succeeded."""
        old = self.version()
        if bool(UPGRADED) == upgraded:
            raise Refused(f"{NODE} already runs {old}")

        self.use_programs(upgraded)
        new = self.version()
        self.check_upgrade(*((old, new) if upgraded else (new, old)))
        (UPGRADED.set if upgraded else UPGRADED.clear)()
        return f"it has restarted on {new}"

    # ---- the class ----

    @classmethod
    def _attributes(cls) -> dict[str, Any]:
        """Returns them in the order of their definitions, those of subclasses first."""
        names = (name for base in cls.__mro__ for name in vars(base))
        return {name: inspect.getattr_static(cls, name) for name in names}

    @classmethod
    def options(cls) -> list[Option[Any]]:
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
        """Tells whether a subclass has replaced this method of System."""
        return getattr(cls, method) is not getattr(System, method)
