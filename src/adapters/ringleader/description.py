"""Generates the header that describes an adapter to the C program."""

import ast
import dataclasses
import difflib
import inspect
import math
import re
import sys
from collections.abc import Callable, Iterable, Iterator
from itertools import islice

from ringleader import haproxy, removed
from ringleader.addresses import find_repaired
from ringleader.config import Reason, shareable_values
from ringleader.errors import UsageError
from ringleader.library import Library
from ringleader.node import LETTERS
from ringleader.system import System

_MAX_FAILOVER_S = 3600
_MAX_FILE_SETTINGS = 1000
_UPGRADE_ACTIONS = ("upgrade", "downgrade")
_SESSIONS_ADVICE = (
    "Add `on-marked-down shutdown-sessions` to the servers in haproxy.cfg, so that HAProxy closes "
    "their connections when a check fails."
)
_PROXY_ADVICE = (
    "It only ever contacted this address: if it cannot be given several, it needs a proxy "
    "(--set kinds=D=proxy), or must look up $LEADER_HOST again after each error."
)


def target_of(action: Callable[..., str]) -> str:
    """Returns "required", "optional" or "none"."""
    target = inspect.signature(action).parameters.get("target")
    if target is None:
        return "none"
    return "required" if target.default is target.empty else "optional"


def _duration(seconds: float) -> str:
    return f"{round(1000 * seconds)}ms"


def whole_seconds(time_s: float) -> str:
    return f"{math.ceil(min(time_s, _MAX_FAILOVER_S))}s"


def _checks_replicas(system: System) -> bool:
    """Returns true if replicas can be checked. A built-in read_local() does not know where a custom
    client writes."""
    if not system.defines("read_local"):
        return system.defines("check_replication")

    prefix = f"{__package__}."
    is_built_in = system.read_local.__module__.startswith(prefix)
    return not is_built_in or system.client.__module__.startswith(prefix)


def _driver_name(driver: Library | str) -> str:
    if isinstance(driver, str):
        return driver
    return f"{driver.title} {driver.installed_version()}".strip()


def _quote(value: str) -> str:
    """Escapes spaces, backslashes and braces that start no known placeholder."""
    return re.sub(r"[\\ ]|\{(?!(host|hosts(:\d+)?|shared)\})", r"\\\g<0>", value)


def node_kinds(system: System) -> list[str]:
    return [*system.kinds, "proxy"] if system.proxy else list(system.kinds)


def _listed_kinds(system: System) -> list[str]:
    """Returns the default for `--set kinds`, from the member list in the user's files."""
    members = zip(LETTERS, system.config.members, strict=False)
    return [f"{letter}={item.kind}" for letter, item in members if item.kind in system.kinds]


def _letters(nodes: Iterable[int]) -> str:
    return "".join(LETTERS[node] for node in nodes)


def _config_lines(system: System) -> Iterator[tuple[str, object]]:
    config = system.config
    needed = config.highest_node + 1
    yield "config-nodes", len(config.members) or (needed if needed > system.nodes else 0)
    for letter, member in zip(LETTERS, config.members, strict=False):
        yield "listed", f"{letter}\t{member.kind}"
    for name, nodes in config.nodes_by_file().items():
        yield "assigned", f"{_letters(nodes)}\t{name}"
    for file in system.config_files:
        if file.is_empty():
            yield "assigned", f"\t{file.name}, which has no settings,"
    for kind, nodes in config.nodes_without_file.items():
        yield "without-file", f"{_letters(nodes)}\t{kind.name}"
    for name, nodes in config.equal_identities():
        yield "same-identity", f"{_letters(nodes)}\t{name}"

    proxy_files = []
    if proxy := system.user_proxy:
        proxy.preview()
        yield "proxy-port", proxy.port
        yield "proxy-servers", max(len(item.members) for item in proxy.configs)
        proxy_files = [item.file for item in proxy.configs]
    for file in proxy_files:
        yield "proxy-file", f"{_letters(file.nodes)}\t{file.name}"

    count = max(system.nodes, len(config.members), needed)
    layers = [config.files_by_node(kind)[:count] for kind in system.config_kinds]
    repaired = {(file.path, name) for file, name in find_repaired(layers)}
    for file in *system.config_files, *proxy_files:
        for secret in file.secrets:
            yield "secret", secret
        for change in file.changes:
            key = "replaced" if change.is_replaced else "dropped"
            reason = Reason.BEHAVIOUR if (file.path, change.name) in repaired else change.reason
            yield key, f"{reason.value}\t{file.name}\t{change.name}"

    values = shareable_values([*system.config_files, *proxy_files])
    for name, value in islice(values.items(), _MAX_FILE_SETTINGS):
        yield "file-setting", f"{name:.200}\t{value:.200}"


def _ports(system: System) -> str:
    """Returns the ports forwarded from an application's localhost, including the proxy's."""
    ports = dict(system.ports)
    if system.user_proxy and system.proxy:
        for config in system.user_proxy.configs:
            for port in config.cluster_ports():
                ports[port] = system.ports.get(port, "proxy")
    return " ".join(f"{port}={name}" for port, name in ports.items())


def file_kinds(system: System, has_proxy: bool) -> list[str]:
    return [kind.name for kind in system.config_kinds] + [haproxy.NAME] * has_proxy


def _fixed_addresses(system: System) -> str:
    proxy = system.user_proxy
    return (proxy and proxy.fixed_addresses()) or system.fixed_addresses()


def _cluster_lines(system: System) -> dict[str, object]:
    targets = {
        name: target_of(action)
        for name, action in system.actions().items()
        if system.upgrade_to or name not in _UPGRADE_ACTIONS
    }
    steps = [step for step in ("before_start", "after_start") if system.defines(step)]
    return {
        "system": system.title,
        "interpreter": sys.executable,
        "install": system.install,
        "config": " ".join(file_kinds(system, bool(system.user_proxy) and not system.config_files)),
        "check-options": True,
        "settings": True,
        "replica-status": system.defines("check_replication"),
        "nodes": system.nodes,
        "minimum-nodes": system.minimum_nodes,
        "store-nodes": system.store_nodes,
        "kinds": " ".join([*node_kinds(system), *_listed_kinds(system)]),
        "voters": " ".join(system.voters),
        "leaders": system.has_many_leaders and "many",
        "quorum": system.quorum_kind,
        "fixed-addresses": _fixed_addresses(system),
        "preempts": system.preempts,
        "durable-terms": not system.has_durable_terms and "no",
        "failover": system.defines("failover_s") and whole_seconds(system.failover_s()),
        "failover-retry": system.retry_s() and whole_seconds(system.retry_s()),
        "detector": system.detector,
        "detector-timeout": system.detector_timeout,
        "overlap": system.overlap_s and _duration(system.overlap_s),
        "timeouts": not system.has_short_timeouts and "default",
        "cost": system.cost,
        "ports": _ports(system),
        "server": system.server_pattern,
        "manager": system.manager_pattern,
        "stop-server": system.stop_signal,
        "user": system.needs_root and "root",
        "fencing": system.has_fencing,
        "setup-steps": " ".join(steps).replace("_", "-"),
        "actions": " ".join(targets),
        "procedures": " ".join(f"{fault}={name}" for fault, name in system.procedures.items()),
        "preparations": " ".join(f"{fault}={name}" for fault, name in system.preparations.items()),
        "optional-target": " ".join(name for name in targets if targets[name] == "optional"),
        "required-target": " ".join(name for name in targets if targets[name] == "required"),
    }


def _client_lines(system: System) -> dict[str, object]:
    if not system.defines("client"):
        return {"client": "none"}
    return {
        "client": _driver_name(system.driver) or "the file's client",
        "client-timeout": system.driver and _duration(system.client_timeout_s),
        "external-client": system.has_external_client,
        "replica": _checks_replicas(system),
        "lookup": system.has_lookup,
        "stores-data": not system.stores_data and "no",
    }


def _header_lines(system: System) -> Iterator[tuple[str, object]]:
    yield from _cluster_lines(system).items()
    yield from _client_lines(system).items()
    for case, advice in dataclasses.asdict(system.advice).items():
        yield f"advice {case.replace('_', '-')}", advice
    if system.proxy:
        yield "advice app-one-address", _PROXY_ADVICE
    if system.user_proxy and not all(item.closes_sessions for item in system.user_proxy.configs):
        yield "advice proxy-sessions", _SESSIONS_ADVICE

    for name, value in system.variables().items():
        yield "variables", f"{name}={_quote(value)}"
    for name, value in system.cluster_variables().items():
        yield "cluster-variables", f"{name}={_quote(value)}"

    yield from _config_lines(system)


def check_spelling(system_class: type[System]) -> None:
    """Raises UsageError if a user's class has a member that nothing uses, and whose name resembles
    that of a member of System, such as `cleint`, or was once one. Otherwise the default would
    apply silently."""
    if system_class.__module__ != "__main__" or not hasattr(sys.modules["__main__"], "__file__"):
        return

    nodes = list(ast.walk(ast.parse(inspect.getsource(sys.modules["__main__"]))))
    used = {node.attr for node in nodes if isinstance(node, ast.Attribute)}
    used |= {n.id for n in nodes if isinstance(n, ast.Name) and isinstance(n.ctx, ast.Load)}
    members = vars(system_class)
    inherited = {name for base in system_class.__bases__ for name in dir(base)}
    known = {*dir(System), *System.__annotations__}
    missing = sorted(name for name in known - members.keys() if name[0] != "_")
    for name in sorted(members.keys() - known - inherited - used):
        if name[0] == "_" or hasattr(members[name], "is_action"):
            continue
        if renamed := removed.describe_override(name):
            raise UsageError(f"{system_class.__name__}: {renamed}")
        if similar := difflib.get_close_matches(name, missing, n=1, cutoff=0.8):
            raise UsageError(
                f"{system_class.__name__}.{name} is never used; did you mean `{similar[0]}`?"
            )


def header(system: System) -> str:
    """Returns the `# KEY: VALUE` lines, which a script adapter has as comments."""
    lines = (
        f"# {key}: {'yes' if value is True else ' '.join(str(value).splitlines())}"
        for key, value in _header_lines(system)
        if value
    )
    return "\n".join(dict.fromkeys(lines))
