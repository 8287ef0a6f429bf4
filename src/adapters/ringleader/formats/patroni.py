"""patroni.yml, and the dynamic settings that `patronictl show-config` prints."""

import re
from collections.abc import Mapping
from typing import Any

from ringleader import UsageError
from ringleader.assignment import Assignment, FileKind
from ringleader.config import ConfigFile, Reason, Rules, own_host, yaml
from ringleader.formats.postgres import is_on, kept_parameters
from ringleader.node import MEMBERS
from ringleader.settings import Tree, merged, picked

TIMEOUTS = {"ttl": 30, "loop_wait": 10, "retry_timeout": 10}  # with Patroni's defaults

_DYNAMIC = re.compile(
    r"ttl|loop_wait|retry_timeout|failsafe_mode|check_timeline|(ignore_)?slots|member_slots_ttl"
    r"|synchronous_(mode|mode_strict|node_count)|maximum_lag_on_(failover|syncnode)"
    r"|(primary|master)_(start|stop)_timeout|max_timelines_history"
)
_SECTION = re.compile(
    r"restapi|log|tags|watchdog|bootstrap(\.dcs|\.users(\.[^.]+)?)?"
    r"|(bootstrap\.dcs\.)?postgresql(\.parameters|\.authentication(\.[^.]+)?)?"
)
_DYNAMIC_POSTGRESQL = {"parameters", "recovery_conf", "use_pg_rewind", "use_slots"}
_FRAGMENT_KEYS = {"name", "tags", "watchdog", "log", "postgresql"}
_CLUSTER_NAMES = "scope", "namespace", "postgresql.authentication.superuser.username"

RULES = Rules(
    replaced={
        Reason.ADDRESS: "*.listen *.connect_address *.use_unix_socket*",
        Reason.PEERS: "name etcd etcd3 consul zookeeper exhibitor kubernetes raft",
        Reason.PATH: "*.data_dir *.bin_dir *.config_dir *.pgpass watchdog.device watchdog.driver",
        Reason.COMMAND: "bootstrap.method *.create_replica_method*",
        Reason.PROCESS: "log",
        Reason.ACCESS: "*.pg_hba *postgresql.database",
    },
    left_out={
        Reason.ADDRESS: "*.proxy_address restapi.allowlist*",
        Reason.PATH: "*.custom_conf *.bin_name *.waldir *.xlogdir *.tablespace-mapping *.pwfile",
        Reason.CERTIFICATE: "restapi.*file* restapi.ciphers restapi.verify_client "
        "*.authentication.*.ssl* *.gssencmode *.channel_binding",
        Reason.COMMAND: "*.callbacks *.pre_promote *.before_stop *.post_init *.post_bootstrap "
        "*command",
        Reason.INSTALLED: "*.initdb.*locale* *.initdb.lc-* *.initdb.icu-*",
        Reason.ACCESS: "ctl restapi.auth* *.pg_ident *.initdb.auth*",
    },
    secrets="restapi.auth",
)


def at(tree: Any, path: str, default: Any = None) -> Any:
    """Returns a nested setting, such as that at "watchdog.mode"."""
    for key in path.split("."):
        if not isinstance(tree, Mapping) or key not in tree:
            return default
        tree = tree[key]
    return tree


def _flags_by_name(flags: object) -> Tree:
    """Those of initdb and pg_basebackup are a list of words and of pairs. A word gets True."""
    items = flags if isinstance(flags, list) else [flags]
    return merged(*(item if isinstance(item, dict) else {str(item): True} for item in items))


def as_flags(flags: Mapping[str, object]) -> list[object]:
    return [name if value is True else {name: str(value)} for name, value in flags.items() if value]


def _checked(file: ConfigFile, tree: Mapping[Any, Any], prefix: str = "") -> Tree:
    """Returns the settings that have a value, in the shapes that the code here relies on."""
    if prefix.count(".") > 20:
        raise file.error("the settings are nested too deeply")

    result = {}
    for key, value in tree.items():
        name = f"{prefix}{key}"
        if value is None:
            continue
        if key in ("initdb", "basebackup"):
            value = _flags_by_name(value)

        if isinstance(value, dict):
            value = _checked(file, value, f"{name}.")
        elif _SECTION.fullmatch(name):
            raise file.error(f"{name} must be a section, with lines NAME: VALUE")

        if key in TIMEOUTS and prefix in ("", "bootstrap.dcs.") and not str(value).isdecimal():
            raise file.error(f"{name} must be a whole number of seconds")
        reaches_shell = prefix == "bootstrap.initdb." or name.endswith("superuser.username")
        if reaches_shell and not re.fullmatch(r"""[\w.,:=@/'" -]+""", f"{key}{value}"):
            raise file.error(f"{name} must be plain text: no variable is filled in")
        result[str(key)] = str(value) if key in ("scope", "username", "password") else value
    return result


def _kept(file: ConfigFile, tree: Tree, prefix: str = "") -> Tree:
    if tree.get("standby_cluster") or tree.get("citus"):
        raise file.error("standby_cluster and citus need further clusters, and only one runs here")
    if is_on(tree.get("pause")):
        raise file.error("a cluster cannot begin with `pause`: use `call maintenance-on`")

    parameters = tree.get("postgresql", {}).pop("parameters", {})
    kept = file.kept(tree, RULES, prefix)
    return merged(kept, {"postgresql": {"parameters": kept_parameters(file, parameters)}})


# ---- the two kinds of file ----


def _outline(file: ConfigFile) -> Tree:
    """Returns the settings. Of invalid YAML it returns the outermost names, without values."""
    try:
        return file.yaml()
    except (UsageError, RecursionError):
        return dict.fromkeys(re.findall(r"^(\w+):", file.text, re.MULTILINE))


def _is_whole(tree: Tree) -> bool:
    return bool(tree.keys() & {"scope", "bootstrap", "restapi"} or at(tree, "postgresql.data_dir"))


def _is_for_member(file: ConfigFile) -> bool:
    """Patroni also takes a folder of fragments."""
    tree = _outline(file)
    has_sections = any(isinstance(tree.get(key), dict) for key in ("tags", "watchdog"))
    is_fragment = has_sections or "name" in tree or at(tree, "postgresql.connect_address")
    return _is_whole(tree) or bool(is_fragment and tree.keys() <= _FRAGMENT_KEYS)


def _is_dynamic(file: ConfigFile) -> bool:
    tree = _outline(file)
    has_postgresql = any(at(tree, f"postgresql.{key}") is not None for key in _DYNAMIC_POSTGRESQL)
    return any(_DYNAMIC.fullmatch(str(key)) for key in tree) or (has_postgresql and len(tree) == 1)


def _address(file: ConfigFile) -> dict[str, str]:
    """On one machine, the members differ only in their ports."""
    tree, address = file.yaml(), {}
    for section in "restapi", "postgresql":
        given = at(tree, f"{section}.connect_address") or at(tree, f"{section}.listen") or ""
        address[f"{section} host"] = own_host(given).rpartition(":")[0] or own_host(given)
        address[f"{section} port"] = "".join(re.findall(r":(\d+)$", str(given)))
    return address


MEMBER_FILE = FileKind(
    "patroni.yml",
    matches=_is_for_member,
    source="cat /run/postgres.yml",
    is_layered=True,
    identity=lambda file: {"name": file.yaml().get("name")},
    address=_address,
)
DYNAMIC_FILE = FileKind(
    "dynamic.yml", matches=_is_dynamic, source="patronictl show-config", is_layered=True
)


# ---- what stays ----


def _rename_upstreams(config: Assignment, trees: Mapping[ConfigFile, Tree]) -> None:
    """The tag replicatefrom stays if it names the member of another file."""
    nodes = {
        str(trees[file]["name"]): node
        for node in reversed(MEMBERS)
        for file in config.files(MEMBER_FILE, node)
        if "name" in trees[file]
    }
    for file, tree in trees.items():
        upstream = str(tree.get("tags", {}).pop("replicatefrom", ""))
        if upstream in nodes:
            file.replace("tags.replicatefrom", Reason.PEERS)
            tree["tags"]["replicatefrom"] = nodes[upstream]
        elif upstream:
            file.leave_out("tags.replicatefrom", Reason.PEERS)


def read_members(config: Assignment) -> dict[tuple[ConfigFile, ...], Tree]:
    """Returns what stays of the local settings, by the files of a node. A node that has no whole
    patroni.yml, or no file, gets what makes it a member of the others' cluster."""
    trees = {file: _checked(file, file.yaml()) for file in config.all_files(MEMBER_FILE)}
    for tree in trees.values():
        tree.get("bootstrap", {}).pop("dcs", None)
    _rename_upstreams(config, trees)

    given = {files: merged(*map(trees.__getitem__, files)) for files in config.layers(MEMBER_FILE)}
    whole = [files for files, tree in given.items() if _is_whole(tree)]
    for name in _CLUSTER_NAMES:
        if len({str(at(given[files], name)) for files in whole}) > 1:
            raise UsageError(f"the files are of different clusters: they differ in {name}")

    kept = {file: _kept(file, tree) for file, tree in trees.items()}
    members = {files: merged(*map(kept.__getitem__, files)) for files in [*given, ()]}
    first = members[whole[0]] if whole else {}
    cluster = {
        **picked(first, ["scope", "namespace"]),
        "postgresql": picked(first.get("postgresql", {}), ["authentication"]),
    }
    return {
        files: tree if files in whole else merged(cluster, tree) for files, tree in members.items()
    }


def read_dynamic(config: Assignment) -> Tree:
    """Returns what stays of the dynamic settings. A cluster has one set of them: those that
    patronictl has shown, or else the `bootstrap.dcs` of the first node that has any."""
    shown = {file: _checked(file, file.yaml()) for file in config.all_files(DYNAMIC_FILE)}
    for file in shown:
        if file.nodes:
            raise file.error("the dynamic settings are for the whole cluster: give no node")

    initial = {
        file: tree
        for file in config.all_files(MEMBER_FILE)
        if (tree := at(_checked(file, file.yaml()), "bootstrap.dcs"))
    }
    first = next((files for files in config.layers(MEMBER_FILE) if initial.keys() & files), ())
    chosen = shown or {file: initial[file] for file in first if file in initial}
    for file, tree in initial.items():
        if tree not in chosen.values():
            file.leave_out("bootstrap.dcs", Reason.PEERS)

    prefix = "" if shown else "bootstrap.dcs."
    return merged(*(_kept(file, tree, prefix) for file, tree in chosen.items()))


def read_overrides(overrides: Mapping[str, str]) -> tuple[Tree, Tree]:
    """Returns the local and the dynamic settings of the command line. Those of PostgreSQL are in
    both, because Patroni takes some only from the cluster, and prefers the local of the others."""
    tree: Tree = {}
    for name, text in overrides.items():
        try:
            value = yaml.safe_load(text)
        except (yaml.YAMLError, ValueError):
            value = text
        # The name of a parameter may have dots of its own.
        for key in reversed(name.split(".", 2 if ".parameters." in name else -1)):
            value = {key: value}
        tree = merged(tree, value)

    tree = _checked(ConfigFile("invalid option", ""), tree)
    local = {key: tree[key] for key in tree if key in ("postgresql", "tags", "watchdog", "log")}
    dynamic = {key: tree[key] for key in tree if key == "postgresql" or _DYNAMIC.fullmatch(key)}
    if unknown := tree.keys() - local.keys() - dynamic.keys():
        example = "try ttl=20 or postgresql.parameters.NAME=VALUE"
        raise UsageError(f"invalid option {min(unknown)}: {example}")
    return local, dynamic
