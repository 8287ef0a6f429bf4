"""Parses patroni.yml and the dynamic settings from `patronictl show-config`."""

import re
from collections.abc import Mapping, Sequence
from copy import deepcopy
from typing import Any

from ringleader import UsageError
from ringleader.assignment import Assignment, FileKind
from ringleader.config import ConfigFile, Reason, Rules, has_host_name, specific_host
from ringleader.formats.postgres import filter_parameters, is_on
from ringleader.peers import host_key, relocate
from ringleader.settings import Tree, merge, pick
from ringleader.user_files import check_tree
from ringleader.yaml_files import load_yaml

TIMEOUTS = {"ttl": 30, "loop_wait": 10, "retry_timeout": 10}  # Patroni's defaults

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
_STORES = "etcd3", "etcd", "consul", "zookeeper", "exhibitor", "kubernetes", "raft"
_CLUSTER_NAMES = "scope", "namespace", "postgresql.authentication.superuser.username"

RULES = Rules(
    replaced={
        Reason.ADDRESS: "*.listen *.connect_address *.use_unix_socket*",
        Reason.PEERS: "name etcd3",
        Reason.BEHAVIOUR: " ".join(_STORES[1:]),
        Reason.PATH: "*.data_dir *.bin_dir *.config_dir *.pgpass watchdog.device watchdog.driver",
        Reason.COMMAND: "bootstrap.method *.create_replica_method*",
        Reason.PROCESS: "log",
        Reason.ACCESS: "*.pg_hba *postgresql.database",
    },
    dropped={
        Reason.ADDRESS: "*.proxy_address",
        Reason.BEHAVIOUR: "*.custom_conf",
        Reason.PATH: "*.bin_name *.waldir *.xlogdir *.tablespace-mapping *.pwfile",
        Reason.CERTIFICATE: "restapi.*file* restapi.ciphers restapi.verify_client "
        "*.authentication.*.ssl* *.gssencmode *.channel_binding",
        Reason.COMMAND: "*.callbacks *.pre_promote *.before_stop *.post_init *.post_bootstrap "
        "*command",
        Reason.INSTALLED: "*.initdb.*locale* *.initdb.lc-* *.initdb.icu-*",
        Reason.ACCESS: "ctl restapi.auth* restapi.allowlist* *.pg_ident *.initdb.auth*",
    },
    secrets="restapi.auth",
    local="etcd3 *.proxy_address",
)


def get_path(tree: Any, path: str, default: Any = None) -> Any:
    """Returns the nested setting at a dotted path such as "watchdog.mode"."""
    for key in path.split("."):
        if not isinstance(tree, Mapping) or key not in tree:
            return default
        tree = tree[key]
    return tree


def _flags_by_name(flags: object) -> Tree:
    """Converts a list of initdb or pg_basebackup flags to a dictionary. Bare flags map to True."""
    items = flags if isinstance(flags, list) else [flags]
    return merge(*(item if isinstance(item, dict) else {str(item): True} for item in items))


def as_flags(flags: Mapping[str, object]) -> list[object]:
    return [name if value is True else {name: str(value)} for name, value in flags.items() if value]


def _validate(file: ConfigFile, tree: Mapping[Any, Any], prefix: str = "") -> Tree:
    """Validates and normalizes the settings, and omits those without a value."""
    result = {}
    for key, value in tree.items():
        name = f"{prefix}{key}"
        if value is None:
            continue
        if key in ("initdb", "basebackup"):
            value = _flags_by_name(value)

        if isinstance(value, dict):
            value = _validate(file, value, f"{name}.")
        elif _SECTION.fullmatch(name):
            raise file.error(f"{name} must be a section, with lines NAME: VALUE")

        if key in TIMEOUTS and prefix in ("", "bootstrap.dcs.") and not str(value).isdecimal():
            raise file.error(f"{name} must be a whole number of seconds")
        reaches_shell = prefix == "bootstrap.initdb." or name.endswith("superuser.username")
        if reaches_shell and not re.fullmatch(r"""[\w.,:=@/'" -]+""", f"{key}{value}"):
            raise file.error(f"{name} must be plain text: no variable is filled in")
        result[str(key)] = str(value) if key in ("scope", "username", "password") else value
    return result


def _filter(config: Assignment, file: ConfigFile, tree: Tree, prefix: str = "") -> Tree:
    if tree.get("standby_cluster") or tree.get("citus"):
        raise file.error("standby_cluster and citus need further clusters, and only one runs here")
    if is_on(tree.get("pause")):
        raise file.error("a cluster cannot begin with `pause`: use `call maintenance-on`")

    parameters = tree.get("postgresql", {}).pop("parameters", {})
    parameters = filter_parameters(file, parameters, config.nodes_by_identity("name"))
    if get_path(tree, "postgresql.create_replica_methods") == ["basebackup"]:  # the default
        del tree["postgresql"]["create_replica_methods"]
    return merge(file.filter(tree, RULES, prefix), {"postgresql": {"parameters": parameters}})


# ---- file detection ----


def _outline(file: ConfigFile) -> Tree:
    """Returns the settings, or only the top-level names if the YAML is invalid."""
    try:
        return file.yaml()
    except UsageError:
        return dict.fromkeys(re.findall(r"^(\w+):", file.text, re.MULTILINE))


def _is_complete(tree: Tree) -> bool:
    return bool(
        tree.keys() & {"scope", "bootstrap", "restapi"} or get_path(tree, "postgresql.data_dir")
    )


def _is_for_member(file: ConfigFile) -> bool:
    """Also matches fragments, since Patroni accepts a directory of them."""
    tree = _outline(file)
    has_sections = any(isinstance(tree.get(key), dict) for key in ("tags", "watchdog"))
    is_fragment = has_sections or "name" in tree or get_path(tree, "postgresql.connect_address")
    return _is_complete(tree) or bool(is_fragment and tree.keys() <= _FRAGMENT_KEYS)


def _is_dynamic(file: ConfigFile) -> bool:
    tree = _outline(file)
    has_postgresql = any(
        get_path(tree, f"postgresql.{key}") is not None for key in _DYNAMIC_POSTGRESQL
    )
    return any(_DYNAMIC.fullmatch(str(key)) for key in tree) or (has_postgresql and len(tree) == 1)


def _address(file: ConfigFile) -> dict[str, str]:
    """Includes the ports, the only difference between members on one machine."""
    address = {}
    for section in "restapi", "postgresql":
        configured = connect_address([file], section)
        address[f"{section} host"] = specific_host(configured).rpartition(":")[0] or specific_host(
            configured
        )
        address[f"{section} port"] = "".join(re.findall(r":(\d+)$", str(configured)))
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


# ---- filtering ----


def _rename_upstreams(config: Assignment, trees: Mapping[ConfigFile, Tree]) -> None:
    """Maps each replicatefrom tag to a test node, or drops it if no file has that member."""
    nodes = config.nodes_by_identity("name")
    for file, tree in trees.items():
        upstream = str(tree.get("tags", {}).pop("replicatefrom", ""))
        if upstream in nodes:
            file.mark_replaced("tags.replicatefrom", Reason.PEERS)
            tree["tags"]["replicatefrom"] = nodes[upstream]
        elif upstream:
            file.mark_dropped("tags.replicatefrom", Reason.BEHAVIOUR)


def _etcd_hosts(section: Tree) -> tuple[str, list[str]]:
    """Returns the name and the entries of the setting that lists etcd's hosts."""
    name = next((name for name in ("hosts", "host", "url") if section.get(name)), "")
    return name, re.findall(r"(?:[\w.:/-]|\$[({]?)+", str(section.get(name, "")))


def names_etcd_hosts(files: Sequence[ConfigFile]) -> bool:
    """Returns true if one node's files have a host name for etcd."""
    tree = merge(*(file.yaml() for file in files))
    sections = (tree[name] for name in ("etcd3", "etcd") if isinstance(tree.get(name), dict))
    return any(has_host_name(host) for item in sections for host in _etcd_hosts(item)[1])


def connect_address(files: Sequence[ConfigFile], section: str) -> object:
    """Returns the address that one node's files announce for `restapi` or `postgresql`."""
    tree = merge(*(file.yaml() for file in files))
    return get_path(tree, f"{section}.connect_address") or get_path(tree, f"{section}.listen") or ""


def _etcd_nodes(config: Assignment, files: Sequence[ConfigFile]) -> list[str] | None:
    """Returns the nodes that stand for the etcd hosts in one node's files, or [] for its own host.
    Returns None for all nodes that run etcd."""
    tree = merge(*(file.yaml() for file in files))
    store = next((name for name in _STORES if tree.get(name)), "")
    if not store:
        files[0].mark_replaced("etcd3", Reason.UNSET)
        return []
    if not store.startswith("etcd") or not isinstance(section := tree[store], dict):
        return None

    for name in sorted(section.keys() & {"use_proxies", "proxy", "username", "cacert", "cert"}):
        if section[name]:
            files[-1].mark_dropped(f"{store}.{name}", Reason.BEHAVIOUR)

    name, hosts = _etcd_hosts(section)
    own = {host_key(value) for file in files for value in _address(file).values()}
    if hosts and all(not specific_host(host) or host_key(host) in own for host in hosts):
        return []

    files[-1].record_peers(f"{store}.{name}", list(filter(specific_host, hosts)))
    # A host that is no member's cannot be told from a load balancer. Three are a whole cluster.
    names = config.described_names(MEMBER_FILE)
    is_beside = {*map(host_key, hosts)} <= {host_key(item) for items in names for item in items}
    if hosts and is_beside:
        return relocate(hosts, names)
    if 0 < len(hosts) < 3:
        files[-1].mark_replaced(f"{store}.{name}", Reason.BEHAVIOUR)
    return None


def read_etcd_nodes(config: Assignment) -> list[str] | None:
    """Returns this node's _etcd_nodes(), and records the changes in all nodes' files."""
    nodes = {files: _etcd_nodes(config, files) for files in config.layers(MEMBER_FILE)}
    return nodes.get(tuple(config.files(MEMBER_FILE)), [])


def _as_patroni_reads(file: ConfigFile) -> Tree:
    """Patroni uses PyYAML's own parser, which is slow, and rejects a tab between tokens."""
    return file.yaml("SafeLoader") if re.search(r"(?m)^[^#\t\n]*\t", file.text) else file.yaml()


def read_members(config: Assignment) -> dict[tuple[ConfigFile, ...], Tree]:
    """Returns the accepted local settings, keyed by a node's files. A node without a complete
    patroni.yml inherits the other nodes' cluster name and credentials."""
    trees = {
        file: _validate(file, _as_patroni_reads(file)) for file in config.all_files(MEMBER_FILE)
    }
    for tree in trees.values():
        tree.get("bootstrap", {}).pop("dcs", None)
    _rename_upstreams(config, trees)

    configured = {
        files: merge(*map(trees.__getitem__, files)) for files in config.layers(MEMBER_FILE)
    }
    complete = [files for files, tree in configured.items() if _is_complete(tree)]
    for name in _CLUSTER_NAMES:
        if len({str(get_path(configured[files], name)) for files in complete}) > 1:
            raise UsageError(f"the files are of different clusters: they differ in {name}")

    kept = {file: _filter(config, file, tree) for file, tree in trees.items()}
    members = {files: merge(*map(kept.__getitem__, files)) for files in [*configured, ()]}
    first = members[complete[0]] if complete else {}
    cluster = {
        **pick(first, ["scope", "namespace"]),
        "postgresql": pick(first.get("postgresql", {}), ["authentication"]),
    }
    return {
        files: tree if files in complete else merge(cluster, tree)
        for files, tree in members.items()
    }


def read_dynamic(config: Assignment) -> Tree:
    """Returns the accepted dynamic settings: from patronictl's output, or else from the first node
    that has `bootstrap.dcs`."""
    shown = {file: _validate(file, file.yaml()) for file in config.all_files(DYNAMIC_FILE)}
    for file in shown:
        if file.nodes:
            raise file.error("the dynamic settings are for the whole cluster: give no node")

    initial = {
        file: tree
        for file in config.all_files(MEMBER_FILE)
        if (tree := get_path(_validate(file, file.yaml()), "bootstrap.dcs"))
    }
    first = next((files for files in config.layers(MEMBER_FILE) if initial.keys() & files), ())
    chosen = shown or {file: initial[file] for file in first if file in initial}
    for file, tree in initial.items():
        if tree not in chosen.values():
            file.mark_dropped("bootstrap.dcs", Reason.PEERS)

    prefix = "" if shown else "bootstrap.dcs."
    return merge(*(_filter(config, file, tree, prefix) for file, tree in chosen.items()))


def read_overrides(overrides: Mapping[str, str]) -> tuple[Tree, Tree]:
    """Splits the command line into local and dynamic settings. PostgreSQL's are in both: Patroni
    reads some only from the cluster, and prefers the local value for the rest."""
    tree: Tree = {}
    for name, text in overrides.items():
        try:
            value = deepcopy(load_yaml(name, text))
        except UsageError:
            value = text
        # Parameter names may contain dots.
        for key in reversed(name.split(".", 2 if ".parameters." in name else -1)):
            value = {key: value}
        tree = merge(tree, value)

    check_tree("invalid option", tree)
    tree = _validate(ConfigFile("invalid option", ""), tree)
    local = {key: tree[key] for key in tree if key in ("postgresql", "tags", "watchdog", "log")}
    dynamic = {key: tree[key] for key in tree if key == "postgresql" or _DYNAMIC.fullmatch(key)}
    if unknown := tree.keys() - local.keys() - dynamic.keys():
        example = "try ttl=20 or postgresql.parameters.NAME=VALUE"
        raise UsageError(f"invalid option {min(unknown)}: {example}")
    return local, dynamic
