"""The file of a Vault server, in HCL or JSON."""

from typing import Any

from ringleader.config import ConfigFile, Reason, Rules, Tree, merged
from ringleader.formats.blocks import Bare, Block, parse_blocks
from ringleader.options import typed

RULES = Rules(
    replaced={
        Reason.ADDRESS: "api_addr cluster_addr listener.tcp.*address storage.*.address *.node_id",
        Reason.PEERS: "storage.raft.retry_join",
        Reason.PATH: "storage.raft.path",
        Reason.CERTIFICATE: "listener.tcp.tls_disable",
        Reason.PROCESS: "disable_mlock",
    },
    left_out={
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
)


def as_tree(value: Any) -> Any:
    """Merges stanzas of the same name, which JSON may also have in a list."""
    if isinstance(value, Block):
        return merged(*({name: as_tree(one)} for name, one in value))
    if not isinstance(value, list):
        return typed(value) if isinstance(value, Bare) else value

    values = [as_tree(one) for one in value]
    return merged(*values) if values and all(isinstance(one, dict) for one in values) else values


def kept_settings(file: ConfigFile) -> Tree:
    tree = as_tree(parse_blocks(file))
    if "backend" in tree:  # its older name
        tree["storage"] = tree.pop("backend")
    if tree.keys() & {"ha_storage", "ha_backend"}:
        raise file.error("ha_storage cannot be run here, only the storage raft, consul or etcd")

    storages = tree.get("storage", {})
    if not isinstance(storages, dict) or not all(
        isinstance(one, dict) for one in storages.values()
    ):
        raise file.error('expected storage "TYPE" { ... }')
    for kind, parameters in storages.items():
        if kind not in ("raft", "consul", "etcd"):
            raise file.error(f"a cluster here needs the storage raft, consul or etcd, not {kind}")
        if kind == "etcd" and str(parameters.get("ha_enabled")).lower() not in ("true", "1"):
            raise file.error("without ha_enabled, Vault has no failover on etcd")
    return file.kept(tree, RULES)
