"""mongod.conf."""

import re
from collections.abc import Iterator
from typing import Any

from ringleader.config import ConfigFile, Reason, Rules, Tree, yaml

RULES = Rules(
    replaced={
        Reason.ADDRESS: "net.port* net.bindIp*",
        Reason.PATH: "storage.dbPath systemLog.path systemLog.destination",
        Reason.PROCESS: "*.cacheSize*",
    },
    left_out={
        Reason.ADDRESS: "net.ipv6",
        Reason.PEERS: "sharding.*",
        Reason.CERTIFICATE: "net.tls.* net.ssl.* security.*encryption* security.kmip.* "
        "security.vault.* setParameter.tls* setParameter.*ssl* setParameter.ocsp*",
        Reason.PATH: "net.unixDomainSocket.* *Path",
        Reason.PROCESS: "processManagement.* systemLog.* auditLog.*",
        Reason.SERVICE: "cloud.* snmp.*",
        Reason.ACCESS: "security.*auth* security.keyFile security.cluster* security.ldap.* "
        "security.sasl.* setParameter.*auth* setParameter.ldap*",
    },
)


def flattened(tree: Tree, prefix: str = "") -> Iterator[tuple[str, Any]]:
    for key, value in tree.items():
        if isinstance(value, dict):
            yield from flattened(value, f"{prefix}{key}.")
        elif value != "":
            yield f"{prefix}{key}", value


def kept_settings(file: ConfigFile) -> Tree:
    """Returns what stays of a mongod.conf, by names with dots."""
    if re.search(r"(?mi)^(dbpath|replSet)\s*=", file.text):
        raise file.error("this is the old format with lines NAME=VALUE; give the file as YAML")

    file.yaml()  # checks it, but takes `off` for false, which mongod does not
    settings = dict(flattened(yaml.load(file.text, yaml.BaseLoader)))
    if odd := [name for name in settings if "." not in name]:
        raise file.error(f"{odd[0]} is no section of a mongod.conf")
    if "sharding.configDB" in settings:
        raise file.error("this is a file of mongos; give that of a member of a replica set")

    if "replication.replSet" in settings:
        settings["replication.replSetName"] = settings.pop("replication.replSet")
    return file.kept(settings, RULES)
