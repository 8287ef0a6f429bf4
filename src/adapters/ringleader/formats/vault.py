"""Parses a Vault server's configuration, in HCL or JSON."""

from collections.abc import Iterable, Iterator, Sequence
from typing import Any

from ringleader.assignment import FileKind
from ringleader.config import ConfigFile, Reason, Rules, literal_name, specific_host
from ringleader.formats.blocks import Bare, Block, has_settings, parse_blocks
from ringleader.settings import Tree, flatten, merge, parse_value, seconds
from ringleader.user_files import check_tree

RULES = Rules(
    replaced={
        Reason.ADDRESS: "api_addr cluster_addr listener.tcp.*address storage.*.address *.node_id",
        Reason.PEERS: "storage.raft.retry_join",
        Reason.PATH: "storage.raft.path",
        Reason.CERTIFICATE: "listener.tcp.tls_disable",
        Reason.PROCESS: "disable_mlock",
    },
    dropped={
        Reason.ADDRESS: "storage.*_addr storage.*.service_address storage.*.discovery_srv*",
        Reason.SERVICE: "service_registration reporting cloud telemetry.*_addr* "
        "telemetry.circonus* telemetry.stackdriver*",
        Reason.PATH: "listener.unix plugin_directory plugin_tmpdir license_path",
        Reason.CERTIFICATE: "*.tls_* storage.*.scheme seal hsm kms_library entropy",
        Reason.PROCESS: "pid_file log_file log_rotate_* log_format log_level plugin_file_*",
        Reason.ACCESS: "*.proxy_protocol_* *.x_forwarded_for_* *.redact_addresses "
        "*.chroot_namespace storage.*.token storage.*.username storage.*.password",
    },
    secrets="*.pin",
    local="storage.*.address",
    lasting="cluster_addr storage.raft.retry_join",
)

NODE_ID = "node_id"

_DISTINCTIVE_NAMES = (
    r"(ha_)?storage|ha_backend|seal|(api|cluster)_addr|disable_mlock|(max|default)_lease_ttl"
    r"|service_registration|user_lockout|raw_storage_endpoint"
)
_COMMON_NAMES = (
    r"backend|listener|ui|telemetry|cluster_\w+|cache_size|log_\w+|pid_file|plugin_\w+|entropy"
    r"|(disable|enable)_\w+|license_path|default_max_request_duration|introspection_endpoint"
    r"|reporting|replication|kms_library|detect_deadlocks|experiments"
)
# Exceptions to Vault's merge rule that a later file replaces a setting or stanza.
_ADDED = ("listener", "user_lockout")
_LONGEST = ("max_lease_ttl", "default_lease_ttl", "default_max_request_duration")
_ON_IN_ANY = (
    *("ui", "disable_cache", "disable_sentinel_trace", "disable_sealwrap", "disable_indexing"),
    *("disable_performance_standby", "raw_storage_endpoint", "introspection_endpoint"),
    *("enable_response_header_hostname", "enable_response_header_raft_node_id"),
)


def as_tree(value: Any) -> Any:
    """Converts a Block to a dictionary. Merges same-named stanzas, also from JSON lists."""
    if isinstance(value, Block):
        return merge(*({name: as_tree(item)} for name, item in value))
    if not isinstance(value, list):
        return parse_value(value) if isinstance(value, Bare) else value

    values = [as_tree(item) for item in value]
    return merge(*values) if values and all(isinstance(item, dict) for item in values) else values


def _is_on(value: object) -> bool:
    return str(value).lower() in ("true", "1")


def _parse(file: ConfigFile) -> Tree:
    tree: Tree = as_tree(parse_blocks(file))
    check_tree(file.name, tree)
    if "backend" in tree:  # the old name of `storage`
        tree["storage"] = tree.pop("backend")
    if tree.keys() & {"ha_storage", "ha_backend"}:
        raise file.error("ha_storage cannot be run here, only the storage raft, consul or etcd")

    storages = tree.get("storage", {})
    if not isinstance(storages, dict) or not all(
        isinstance(item, dict) for item in storages.values()
    ):
        raise file.error('expected storage "TYPE" { ... }')
    return tree


def _values_at(value: Any, path: Sequence[str]) -> list[str]:
    """Returns a setting's value in each of the same-named stanzas that have it."""
    if isinstance(value, Block):
        items = (item for name, item in value if [name] == path[:1])
        return [found for item in items for found in _values_at(item, path[1:])]
    if isinstance(value, list):
        return [found for item in value for found in _values_at(item, path)]
    return [] if path else [str(value)]


def filter_settings(file: ConfigFile) -> Tree:
    tree = _parse(file)
    listener = tree.get("listener", {})
    if isinstance(listener, dict) and _is_on(flatten(listener).get("tcp.tls_disable")):
        del listener["tcp"]["tls_disable"]
    kept = file.filter(tree, RULES)

    for name in file.addresses:  # all listeners count, but `tree` has merged them
        if name.startswith("listener."):
            file.addresses[name] = " ".join(_values_at(parse_blocks(file), name.split(".")))
    return kept


def _values(value: Any, name: str) -> Iterator[Any]:
    """Yields every value with this name, at any depth, also from repeated stanzas."""
    for item in value if isinstance(value, list) else ():
        if not isinstance(value, Block):
            yield from _values(item, name)
        elif item[0] == name:
            yield item[1]
        else:
            yield from _values(item[1], name)


def seeds_of(files: Sequence[ConfigFile]) -> list[str] | None:
    """Returns the addresses in `retry_join`. Returns None if a cloud's API lists the nodes, or if
    the files have no storage raft."""
    if storage_of(files) != "raft":
        return None
    blocks = parse_blocks(next(file for file in reversed(files) if _parse(file).get("storage")))
    return None if any(_values(blocks, "auto_join")) else [*_values(blocks, "leader_api_addr")]


def etcd_addresses(files: Iterable[ConfigFile]) -> list[str]:
    """Returns the addresses of the storage etcd, or [] if there is none or DNS lists them."""
    etcd = merge_layers(map(_parse, files)).get("storage", {}).get("etcd")
    if not etcd or "discovery_srv" in etcd:
        return []
    return str(etcd.get("address", "127.0.0.1")).split(",")


def has_auto_unseal(files: Iterable[ConfigFile]) -> bool:
    seals = merge(*({"seal": _parse(file).get("seal", {})} for file in files)).get("seal")
    return isinstance(seals, dict) and any(
        kind != "shamir" and isinstance(seal, dict) and not _is_on(seal.get("disabled"))
        for kind, seal in seals.items()
    )


def merge_layers(trees: Iterable[Tree]) -> Tree:
    """Merges the settings of several files as the server does."""
    result: Tree = {}
    for tree in trees:
        for name, value in tree.items():
            if name in _ADDED:
                result = merge(result, {name: value})
            elif name in _LONGEST:
                result[name] = max(value, result.get(name, value), key=seconds)
            elif name not in _ON_IN_ANY or not _is_on(result.get(name)):
                result[name] = value
    return result


def storage_of(files: Iterable[ConfigFile]) -> str | None:
    """Returns a node's storage type. Raises UsageError if that type cannot fail over."""
    for file in reversed([*files]):
        storages: dict[str, Tree] = _parse(file).get("storage", {})
        if len(storages) > 1:
            raise file.error("expected only one stanza `storage`")
        for kind, parameters in storages.items():
            if kind not in ("raft", "consul", "etcd"):
                raise file.error(
                    f"a cluster here needs the storage raft, consul or etcd, not {kind}"
                )
            if kind == "etcd" and not _is_on(parameters.get("ha_enabled")):
                raise file.error("without ha_enabled, Vault has no failover on etcd")
            return kind
    return None


def _identity(file: ConfigFile) -> dict[str, str]:
    return {NODE_ID: literal_name(flatten(_parse(file)).get(f"storage.raft.{NODE_ID}"))}


def _address(file: ConfigFile) -> dict[str, str]:
    """Compares listeners only in complete files, because a fragment may just add a listener."""
    tree = _parse(file)
    address = {name: specific_host(tree.get(name)) for name in ("api_addr", "cluster_addr")}
    if "storage" in tree:
        listener = str(flatten(tree).get("listener.tcp.address", ""))
        address |= {"listener": specific_host(listener), "port": listener.rpartition(":")[2]}
    return address


SERVER_FILE = FileKind(
    "vault.hcl",
    matches=lambda file: has_settings(file, _DISTINCTIVE_NAMES, _COMMON_NAMES),
    source="sh -c 'cat /vault/config/*'",
    is_layered=True,
    identity=_identity,
    address=_address,
)
