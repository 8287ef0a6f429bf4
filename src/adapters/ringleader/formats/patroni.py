"""patroni.yml, and the dynamic settings that `patronictl show-config` prints."""

import re
from collections.abc import Mapping, Sequence
from typing import Any

from ringleader import UsageError
from ringleader.config import ConfigFile, Reason, Rules, Tree, merged, yaml
from ringleader.formats.postgres import is_on, kept_parameters
from ringleader.node import MEMBERS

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


def is_yaml(file: ConfigFile) -> bool:
    return any(re.match(r"""\{|["']?\w+["']?\s*:(\s|$)""", line) for _, line in file.lines())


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


def _rename_upstreams(members: Sequence[tuple[ConfigFile, Tree]]) -> None:
    """The tag replicatefrom stays if it names the member of another file."""
    nodes = {str(tree.get("name")): node for (_, tree), node in zip(members, MEMBERS, strict=False)}
    for file, tree in members:
        upstream = str(tree.get("tags", {}).pop("replicatefrom", ""))
        if upstream in nodes:
            file.replace("tags.replicatefrom", Reason.PEERS)
            tree["tags"]["replicatefrom"] = nodes[upstream]
        elif upstream:
            file.leave_out("tags.replicatefrom", Reason.PEERS)


def _dynamic_settings(sources: Sequence[tuple[ConfigFile, Tree, str]]) -> Tree:
    """A cluster has one set of them, so the first counts."""
    for file, tree, prefix in sources[1:]:
        if tree != sources[0][1]:
            file.leave_out(prefix.rstrip(".") or "all lines", Reason.PEERS)
    return _kept(*sources[0]) if sources else {}


def read_config(files: Sequence[ConfigFile]) -> tuple[list[Tree], Tree]:
    """Returns what stays of each patroni.yml, and of the dynamic settings."""
    members, shown, bootstraps = [], [], []
    for file in files:
        tree = _checked(file, file.yaml())
        if tree.keys() & {"scope", "bootstrap", "restapi"} or at(tree, "postgresql.data_dir"):
            members.append((file, tree))
        elif any(map(_DYNAMIC.fullmatch, tree)):
            shown.append((file, tree, ""))
        else:
            raise file.error("expected a patroni.yml, or the output of `patronictl show-config`")

        if dynamic := tree.get("bootstrap", {}).pop("dcs", None):
            bootstraps.append((file, dynamic, "bootstrap.dcs."))

    for name in "scope", "namespace", "postgresql.authentication.superuser.username":
        if len({str(at(tree, name)) for _, tree in members}) > 1:
            raise UsageError(f"the files are of different clusters: they differ in {name}")

    _rename_upstreams(members)
    return [_kept(*member) for member in members], _dynamic_settings([*shown, *bootstraps])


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
