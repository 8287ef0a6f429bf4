"""Reads and writes nats-server.conf, and adds logins for our clients."""

import json
import os
import re
from collections.abc import Iterator, Mapping, Sequence
from pathlib import PurePath
from typing import Any

from ringleader.assignment import FileKind, Include
from ringleader.config import ConfigFile, Reason, Rules, has_host_name, literal_name, specific_host
from ringleader.formats.blocks import Bare, Block, has_settings, parse_blocks
from ringleader.node import NODE
from ringleader.settings import Tree, flatten, merge, nested
from ringleader.user_files import check_depth, check_tree

CLIENT = {"user": "ringleader", "pass": "ringleader"}
OPERATOR = {"user": "ringleader-operator", "pass": "ringleader"}  # in the system account

_OFF = ("false", "off", "no", "disable", "disabled")
_SECTIONS = ("jetstream", "cluster", "authorization", "accounts")
_DISTINCTIVE_NAMES = (
    r"jetstream|leafnodes|accounts|system_account|no_auth_user|max_payload|write_deadline"
    r"|server_tags|client_advertise|lame_duck_\w+|ping_(interval|max)|resolver_preload"
)
_COMMON_NAMES = (
    r"include|server_name|listen|host|net|port|https?|(https?|monitor|prof)_port|cluster|gateway"
    r"|authorization|tls|websocket|mqtt|leaf|operator|resolver|mappings|debug|trace\w*|logtime\w*"
    r"|log_\w+|logfile\w*|(remote_)?syslog|pid_?file|store_?dir|no_\w+|\w+_error_reports"
    r"|max_(conn\w*|control_line|pending|sub\w+|closed_clients|traced_msg_len)"
)
# Names that remain settings even when they are also used as variables.
_ALSO_SETTINGS = re.compile(r"default_permissions|write_deadline|(max|ping|lame_duck)_\w+")
_ANNOUNCED = "client_advertise cluster.advertise cluster.cluster_advertise"
_RULES = Rules(
    replaced={
        Reason.ADDRESS: "server_name listen host net port http http_port monitor_port "
        "cluster.listen cluster.host cluster.net cluster.port",
        Reason.PEERS: "cluster.routes",
        Reason.PATH: "store_dir storedir jetstream.store jetstream.store_dir jetstream.storedir",
    },
    dropped={
        Reason.ADDRESS: f"{_ANNOUNCED} http_base_path prof_port",
        Reason.SERVICE: "websocket ws mqtt",
        Reason.BEHAVIOUR: "gateway leaf leafnodes jetstream.extension_hint",
        Reason.CERTIFICATE: "tls cluster.tls https https_port ocsp* jetstream.tpm",
        Reason.PROCESS: "log* *syslog pid_file pidfile ports_file_dir trace*",
        Reason.ACCESS: "operator operators trusted* resolver* authorization.auth_callout "
        "cluster.authorization",
    },
    secrets="jetstream.*key jetstream.ek",
    local="http",
    lasting="cluster.routes",
)


def _with_includes(file: ConfigFile, value: Any, depth: int = 1) -> Any:
    """Returns `value` with its includes expanded."""
    if isinstance(value, str):
        return value
    check_depth(file.name, depth)
    if not isinstance(value, Block):
        return [_with_includes(file, item, depth + 1) for item in value]

    block = Block()
    for name, item in value:
        if name != "include":
            block.append((name, _with_includes(file, item, depth + 1)))
        else:
            for part in file.parts.get(str(item), ()):
                block += _with_includes(part, parse_blocks(part), depth)
    return block


def _included_paths(value: Any) -> Iterator[str]:
    if isinstance(value, Block):
        for name, item in value:
            yield from [str(item)] if name == "include" else _included_paths(item)
    elif isinstance(value, list):
        for item in value:
            yield from _included_paths(item)


def _record_missing_includes(file: ConfigFile) -> None:
    for path, parts in file.parts.items():
        if not parts:
            file.mark_missing_include(f"include {PurePath(path).name}", path)
        for part in parts:
            _record_missing_includes(part)


class _Resolver:
    """Expands the variables of a file."""

    def __init__(self, environment: Mapping[str, str]) -> None:
        self._environment = environment
        self._variables: set[tuple[int, str]] = set()  # depth and name of each one used

    def _variable(self, name: str, scopes: Sequence[Tree]) -> Any:
        """Returns a variable's value. An unset variable is left for the server to reject."""
        for depth, scope in reversed(list(enumerate(scopes))):
            if name in scope:
                if not _ALSO_SETTINGS.fullmatch(name):
                    self._variables.add((depth, name))
                return scope[name]
        return Bare(self._environment.get(name, f"${name}"))

    def resolve(self, value: Any, scopes: Sequence[Tree] = ()) -> Any:
        if isinstance(value, str):
            is_variable = isinstance(value, Bare) and value.startswith("$")
            return self._variable(value[1:], scopes) if is_variable else value
        if not isinstance(value, Block):
            return [self.resolve(item, scopes) for item in value]

        tree: Tree = {}
        for name, item in value:
            tree[name] = self.resolve(item, [*scopes, tree])

        used = {(len(scopes), name) for name in tree} & self._variables
        self._variables -= used
        return {name: item for name, item in tree.items() if (len(scopes), name) not in used}


def _is_hashed(password: object) -> bool:
    return bool(re.match(r"\$2[abxy]\$", str(password)))


def _parse(file: ConfigFile, environment: Mapping[str, str]) -> Tree:
    resolve = _Resolver(environment).resolve(_with_includes(file, parse_blocks(file)))
    check_tree(file.name, resolve)
    return {name.lower(): value for name, value in resolve.items()}


def _take_announced_names(file: ConfigFile, tree: Tree) -> Tree:
    """Removes the settings that announce a host name, and returns them with this node's. Without
    them, the server would announce its IP address. It adds the port itself."""
    announced: Tree = {}
    for name in _ANNOUNCED.split():
        section, _, key = name.rpartition(".")
        settings = tree.get(section, {}) if section else tree
        if has_host_name(settings.get(key)):
            file.accepts(name, settings.pop(key), Rules(replaced={Reason.ADDRESS: name}))
            announced = merge(announced, nested(name, NODE))
    return announced


def filter_settings(file: ConfigFile) -> Tree:
    tree = _parse(file, os.environ)
    _record_missing_includes(file)
    if str(tree.get("jetstream")).lower() in _OFF:
        raise file.error("it turns JetStream off, without which NATS has no leader")
    if not isinstance(tree.get("jetstream"), dict):
        file.mark_replaced("jetstream", Reason.PATH if "jetstream" in tree else Reason.UNSET)
        tree["jetstream"] = {}
    for name in _SECTIONS:
        if not isinstance(tree.get(name, {}), dict):
            raise file.error(f"expected {name} {{ ... }}")
    for group in tree.get("authorization", {}), *tree.get("accounts", {}).values():
        if not isinstance(group, dict) or not isinstance(group.get("users", []), list):
            raise file.error("expected each account as NAME { ... }, and users as a list")

    if "resolver" in tree and tree.pop("system_account", None):
        file.mark_dropped("system_account", Reason.ACCESS)
    announced = _take_announced_names(file, tree)
    kept = merge(file.filter(tree, _RULES), announced)
    if _is_hashed(kept.get("authorization", {}).get("token")):
        file.mark_dropped("authorization.token", Reason.ACCESS)
        del kept["authorization"]["token"]
    return kept


def routes_of(files: Sequence[ConfigFile]) -> list[str] | None:
    """Returns the URLs of a node's routes, or None if its file has no cluster."""
    cluster = _parse(files[0], os.environ).get("cluster")
    if cluster is None:
        return None
    routes = cluster.get("routes", [])
    return re.findall(
        r"[^,\s]+", ",".join(map(str, routes)) if isinstance(routes, list) else str(routes)
    )


def _address(file: ConfigFile) -> dict[str, str]:
    settings = flatten(_parse(file, {}))
    address = {}
    for prefix in "", "cluster.":
        listen = literal_name(settings.get(f"{prefix}listen"))
        host, _, port = listen.rpartition(":")
        address[f"{prefix}host"] = specific_host(literal_name(settings.get(f"{prefix}host", host)))
        address[f"{prefix}port"] = literal_name(settings.get(f"{prefix}port", port))
    names = "client_advertise", "cluster.advertise"
    return address | {name: specific_host(literal_name(settings.get(name))) for name in names}


SERVER_NAME = "server_name"
SERVER_FILE = FileKind(
    "nats-server.conf",
    matches=lambda file: has_settings(file, _DISTINCTIVE_NAMES, _COMMON_NAMES),
    source="cat /etc/nats/nats-server.conf",
    identity=lambda file: {SERVER_NAME: literal_name(_parse(file, {}).get(SERVER_NAME))},
    address=_address,
    includes=lambda file: [Include(path) for path in _included_paths(parse_blocks(file))],
)


def render(value: object) -> str:
    if isinstance(value, Mapping):
        return "{\n" + "".join(f"{line}\n" for line in render_lines(value)) + "}"
    if isinstance(value, list):
        return "[\n" + "".join(f"{render(item)}\n" for item in value) + "]"
    return value if isinstance(value, Bare) else json.dumps(value, ensure_ascii=False)


def render_lines(settings: Mapping[str, object]) -> list[str]:
    return [f'"{name}": {render(value)}' for name, value in settings.items()]


def with_setting_name(message: str, settings: Mapping[str, object]) -> str:
    """Replaces the position at the start of a server error with the setting's name. The position
    refers to the generated file, which the user never sees."""
    if not (position := re.match(r"\S+:(\d+):\d+: ", message)):
        return message
    lines = "\n".join(render_lines(settings)).split("\n")[: int(position[1])]
    names = re.findall(r'(?m)^"(.*?)": ', "\n".join(lines))
    return f"{names[-1]}: {message[position.end() :]}"


class Logins:
    """Adds our users to the settings if the server requires a login. Each attribute holds CONNECT
    fields. `operator` is empty if no system account user can be added."""

    def __init__(self, settings: Tree) -> None:
        self.client: dict[str, str] = {}
        self.application: dict[str, str] = {}
        self.operator: dict[str, str] = {}

        system = str(settings.get("system_account", settings.get("system", "$SYS")))
        accounts = settings.setdefault("accounts", {})
        authorization = settings.get("authorization", {})
        if others := [account for name, account in accounts.items() if name != system]:
            eligible = [
                item for item in others if str(item.get("jetstream", "no")).lower() not in _OFF
            ]
            self.application = self._first_login([*eligible, *others, authorization])
            account_settings = (
                eligible[0] if eligible else accounts.setdefault("ringleader", {"jetstream": True})
            )
            self.client = self._add(CLIENT, account_settings)
        elif "token" in authorization:
            self.client = self.application = {"auth_token": authorization["token"]}
        elif authorization.keys() & {"users", "user", "username"}:
            single = authorization.keys() & {"user", "username", "pass", "password"}
            authorization.setdefault("users", [{name: authorization.pop(name) for name in single}])
            self.application = self._first_login([authorization])
            self.client = self._add(CLIENT, authorization)

        # Adding the first account would change the meaning of the `authorization` block.
        if accounts or not self.client:
            self.operator = self._add(OPERATOR, accounts.setdefault(system, {}))

    @staticmethod
    def _add(login: dict[str, str], group: Tree) -> dict[str, str]:
        user = {**login, "permissions": {"publish": ">", "subscribe": ">"}}
        group["users"] = [*group.get("users", []), user]
        return login

    @staticmethod
    def _first_login(groups: Sequence[Tree]) -> dict[str, str]:
        """Returns the first user with a plaintext password, or else CLIENT."""
        users = (
            item for group in groups for item in group.get("users", []) if isinstance(item, dict)
        )
        for user in users:
            password = user.get("password", user.get("pass"))
            if password and not _is_hashed(password):
                return {"user": str(user.get("user", user.get("username"))), "pass": str(password)}
        return CLIENT
