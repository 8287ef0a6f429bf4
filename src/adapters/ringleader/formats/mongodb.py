"""Parses mongod.conf."""

import re
from collections.abc import Iterator
from typing import Any

from ringleader.assignment import FileKind
from ringleader.config import ConfigFile, Reason, Rules, specific_host
from ringleader.errors import UsageError
from ringleader.settings import Tree

RULES = Rules(
    replaced={
        Reason.ADDRESS: "net.port* net.bindIp*",
        Reason.PATH: "storage.dbPath systemLog.path systemLog.destination",
        Reason.PROCESS: "*.cacheSize*",
    },
    dropped={
        Reason.ADDRESS: "net.ipv6",
        Reason.BEHAVIOUR: "sharding.*",
        Reason.CERTIFICATE: "net.tls.* net.ssl.* security.*encryption* security.kmip.* "
        "security.vault.* setParameter.tls* setParameter.*ssl* setParameter.ocsp*",
        Reason.PATH: "net.unixDomainSocket.* *Path",
        Reason.PROCESS: "processManagement.* systemLog.* auditLog.*",
        Reason.SERVICE: "cloud.* snmp.*",
        Reason.ACCESS: "security.*auth* security.keyFile security.cluster* security.ldap.* "
        "security.sasl.* setParameter.*auth* setParameter.ldap*",
    },
)

_SECTION = re.compile(
    r"(storage|net|systemLog|replication|processManagement|security|setParameter|sharding"
    r"|operationProfiling|auditLog|cloud|snmp)(\..+)?"
)
_OLD_FORMAT = re.compile(r"(?mi)^(dbpath|replSet)\s*=")


def flatten(tree: Tree, prefix: str = "") -> Iterator[tuple[str, Any]]:
    for key, value in tree.items():
        if isinstance(value, dict):
            yield from flatten(value, f"{prefix}{key}.")
        elif value != "":
            yield f"{prefix}{key}", value


def _settings(file: ConfigFile) -> Tree:
    if _OLD_FORMAT.search(file.text):
        raise file.error("this is the old format with lines NAME=VALUE; give the file as YAML")

    return dict(flatten(file.yaml("CBaseLoader")))  # like mongod, it reads `off` as text


def filter_settings(file: ConfigFile) -> Tree:
    """Returns the accepted settings by dotted name."""
    settings = _settings(file)
    if unknown := [name for name in settings if "." not in name]:
        raise file.error(f"{unknown[0]} is not a section of mongod.conf")
    if "sharding.configDB" in settings:
        raise file.error("this is a file of mongos; give that of a member of a replica set")

    if "replication.replSet" in settings:
        settings["replication.replSetName"] = settings.pop("replication.replSet")
    return file.filter(settings, RULES)


def _has_sections(file: ConfigFile) -> bool:
    try:
        names = list(map(str, file.yaml()))
    except UsageError:
        names = re.findall(r"(?m)^([\w.-]+):", file.text)
    return 2 * sum(bool(_SECTION.fullmatch(name)) for name in names) > len(names)


def _address(file: ConfigFile) -> dict[str, object]:
    settings = _settings(file)
    hosts = re.findall(r"[^\s,'\[\]]+", str(settings.get("net.bindIp", "")))
    return {
        "net.bindIp": ",".join(filter(specific_host, hosts)),
        "net.port": settings.get("net.port", 27017),
        "storage.dbPath": settings.get("storage.dbPath"),
    }


MONGOD_FILE = FileKind(
    "mongod.conf",
    matches=lambda file: _OLD_FORMAT.search(file.text) or _has_sections(file),
    source="cat /etc/mongod.conf",
    address=_address,
)
