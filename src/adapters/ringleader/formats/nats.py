"""Reads and writes nats-server.conf, and lets our clients in."""

import json
import os
import re
from collections.abc import Iterator, Mapping, Sequence
from pathlib import PurePath
from typing import Any

from ringleader.config import ConfigFile, Reason, Rules, Tree
from ringleader.formats.blocks import Bare, Block, parse_blocks

CLIENT = {"user": "ringleader", "pass": "ringleader"}
OPERATOR = {"user": "ringleader-operator", "pass": "ringleader"}  # of the system account

_OFF = ("false", "off", "no", "disable", "disabled")
_SECTIONS = ("jetstream", "cluster", "authorization", "accounts")
_USUAL = {*_SECTIONS, "port", "listen", "server_name", "http", "http_port", "max_payload"}
# Any name can serve as a variable. These are settings nevertheless.
_ALSO_SETTINGS = re.compile(r"default_permissions|write_deadline|(max|ping|lame_duck)_\w+")
_RULES = Rules(
    replaced={
        Reason.ADDRESS: "server_name listen host net port http http_port monitor_port "
        "cluster.listen cluster.host cluster.net cluster.port",
        Reason.PEERS: "cluster.routes",
        Reason.PATH: "store_dir storedir jetstream.store jetstream.store_dir jetstream.storedir",
    },
    left_out={
        Reason.ADDRESS: "client_advertise cluster.advertise cluster.cluster_advertise "
        "http_base_path prof_port websocket ws mqtt",
        Reason.PEERS: "gateway leaf leafnodes cluster.authorization jetstream.extension_hint",
        Reason.CERTIFICATE: "tls cluster.tls https https_port ocsp* jetstream.tpm",
        Reason.PROCESS: "log* *syslog pid_file pidfile ports_file_dir trace*",
        Reason.ACCESS: "operator operators trusted* resolver* authorization.auth_callout",
    },
    secrets="jetstream.*key jetstream.ek",
)


class _Resolver:
    """Fills in the includes and the variables of a file."""

    def __init__(self, file: ConfigFile, files: Sequence[ConfigFile]) -> None:
        self._file = file
        self._others = {other.name: other for other in files if other is not file}
        self._variables: set[tuple[int, str]] = set()  # the depth and name of those that are used

    def _pairs(self, block: Block) -> Iterator[tuple[str, Any]]:
        for name, value in block:
            if name != "include":
                yield name, value
            elif other := self._others.pop(PurePath(str(value)).name, None):
                yield from self._pairs(parse_blocks(other))
                self._others[other.name] = other
            else:
                self._file.leave_out(f"include {PurePath(str(value)).name}", Reason.PATH)

    def _variable(self, name: str, scopes: Sequence[Tree]) -> Any:
        """One that is not set stays as it is, for the server to refuse it."""
        for depth, scope in reversed(list(enumerate(scopes))):
            if name in scope:
                if not _ALSO_SETTINGS.fullmatch(name):
                    self._variables.add((depth, name))
                return scope[name]
        return Bare(os.getenv(name, f"${name}"))

    def resolved(self, value: Any, scopes: Sequence[Tree] = ()) -> Any:
        if isinstance(value, str):
            is_variable = isinstance(value, Bare) and value.startswith("$")
            return self._variable(value[1:], scopes) if is_variable else value
        if not isinstance(value, Block):
            return [self.resolved(one, scopes) for one in value]

        tree: Tree = {}
        for name, one in self._pairs(value):
            tree[name] = self.resolved(one, [*scopes, tree])

        used = {(len(scopes), name) for name in tree} & self._variables
        self._variables -= used
        return {name: one for name, one in tree.items() if (len(scopes), name) not in used}


def _is_hashed(password: object) -> bool:
    return bool(re.match(r"\$2[abxy]\$", str(password)))


def _settings(file: ConfigFile, files: Sequence[ConfigFile]) -> Tree:
    resolved = _Resolver(file, files).resolved(parse_blocks(file))
    tree = {name.lower(): value for name, value in resolved.items()}
    if not tree.keys() & _USUAL:
        raise file.error("this is no nats-server.conf, and no other file includes it")

    if str(tree.get("jetstream")).lower() in _OFF:
        raise file.error("it turns JetStream off, without which NATS has no leader")
    if not isinstance(tree.get("jetstream"), dict):
        file.replace("jetstream", Reason.PATH if "jetstream" in tree else Reason.UNSET)
        tree["jetstream"] = {}
    for name in _SECTIONS:
        if not isinstance(tree.get(name, {}), dict):
            raise file.error(f"expected {name} {{ ... }}")
    for group in tree.get("authorization", {}), *tree.get("accounts", {}).values():
        if not isinstance(group, dict) or not isinstance(group.get("users", []), list):
            raise file.error("expected each account as NAME { ... }, and users as a list")

    if "resolver" in tree and tree.pop("system_account", None):
        file.leave_out("system_account", Reason.ACCESS)
    kept = file.kept(tree, _RULES)
    if _is_hashed(kept.get("authorization", {}).get("token")):
        file.leave_out("authorization.token", Reason.ACCESS)
        del kept["authorization"]["token"]
    return kept


def parse_files(files: Sequence[ConfigFile]) -> list[Tree]:
    """Returns what is kept of each file that no other includes."""
    text = "\n".join(line for file in files for _, line in file.lines("#/"))
    included = {
        PurePath(path).name for path in re.findall(r"""\binclude\s+['"]?([^\s'";]+)""", text)
    }
    mains = [file for file in files if file.name not in included] or files[:1]
    trees = [_settings(file, files) for file in mains]

    if len(trees) == 1 and trees[0]["jetstream"].pop("unique_tag", None):
        mains[0].leave_out("jetstream.unique_tag", Reason.PEERS)  # all nodes have the same tags
    return trees


def rendered(value: object) -> str:
    if isinstance(value, Mapping):
        return "{\n" + "".join(f"{line}\n" for line in rendered_lines(value)) + "}"
    if isinstance(value, list):
        return "[\n" + "".join(f"{rendered(one)}\n" for one in value) + "]"
    return value if isinstance(value, Bare) else json.dumps(value, ensure_ascii=False)


def rendered_lines(settings: Mapping[str, object]) -> list[str]:
    return [f'"{name}": {rendered(value)}' for name, value in settings.items()]


class Logins:
    """Adds our users to the settings, where the server asks for any. Each attribute has the fields
    of a CONNECT. `operator` is empty if there can be no user of the system account."""

    def __init__(self, settings: Tree) -> None:
        self.client: dict[str, str] = {}
        self.application: dict[str, str] = {}
        self.operator: dict[str, str] = {}

        system = str(settings.get("system_account", settings.get("system", "$SYS")))
        accounts = settings.setdefault("accounts", {})
        authorization = settings.get("authorization", {})
        if others := [account for name, account in accounts.items() if name != system]:
            able = [one for one in others if str(one.get("jetstream", "no")).lower() not in _OFF]
            self.application = self._first_login([*able, *others, authorization])
            home = able[0] if able else accounts.setdefault("ringleader", {"jetstream": True})
            self.client = self._add(CLIENT, home)
        elif "token" in authorization:
            self.client = self.application = {"auth_token": authorization["token"]}
        elif authorization.keys() & {"users", "user", "username"}:
            single = authorization.keys() & {"user", "username", "pass", "password"}
            authorization.setdefault("users", [{name: authorization.pop(name) for name in single}])
            self.application = self._first_login([authorization])
            self.client = self._add(CLIENT, authorization)

        # A first account would change the meaning of their block `authorization`.
        if accounts or not self.client:
            self.operator = self._add(OPERATOR, accounts.setdefault(system, {}))

    @staticmethod
    def _add(login: dict[str, str], group: Tree) -> dict[str, str]:
        user = {**login, "permissions": {"publish": ">", "subscribe": ">"}}
        group["users"] = [*group.get("users", []), user]
        return login

    @staticmethod
    def _first_login(groups: Sequence[Tree]) -> dict[str, str]:
        """Returns the first user whose password can be read, or else ours."""
        users = (one for group in groups for one in group.get("users", []) if isinstance(one, dict))
        for user in users:
            password = user.get("password", user.get("pass"))
            if password and not _is_hashed(password):
                return {"user": str(user.get("user", user.get("username"))), "pass": str(password)}
        return CLIENT
