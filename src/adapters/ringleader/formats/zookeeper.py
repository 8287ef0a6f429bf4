"""Parses zoo.cfg and its dynamic configuration file."""

import re

from ringleader.assignment import FileKind, Include, Member
from ringleader.config import ConfigFile, Reason, Rules, specific_host
from ringleader.settings import Tree

RULES = Rules(
    replaced={
        Reason.ADDRESS: "clientPort",
        Reason.SERVICE: "admin.enableServer",
        Reason.PEERS: "server.* group.* weight.* dynamicConfigFile peerType",
        Reason.PATH: "dataDir dataLogDir",
        Reason.ACCESS: "4lw.commands.whitelist",
    },
    dropped={
        Reason.ADDRESS: "clientPortAddress admin.*",
        Reason.SERVICE: "metricsProvider.*",
        Reason.PEERS: "version",
        Reason.PATH: "traceFile",
        Reason.BEHAVIOUR: "oraclePath observerMasterPort",
        Reason.CERTIFICATE: "*ssl* secureClientPort* *portUnification",
        Reason.ACCESS: "authProvider.* *sasl* quorum.auth.* kerberos.* enforce.auth.* "
        "requireClientAuthScheme",
    },
    secrets="*superDigest",
    local="admin.*",
    lasting="server.*",
)

FORCED = {"admin.enableServer": "false", "4lw.commands.whitelist": "*"}
OBSERVER = "observer"
SERVER_ID = "myid"

_KNOWN_NAME = re.compile(
    r"tickTime|(init|sync|connectToLearnerMaster|globalOutstanding)Limit|data(Log)?Dir|peerType"
    r"|(secureC|c)lientPort\w*|server\.\d+|max(Client)?Cnxns|(min|max)SessionTimeout|forceSync"
    r"|(standalone|reconfig|sync|localSessions\w*)Enabled|dynamicConfigFile|snapCount|skipACL"
    r"|preAllocSize|cnxTimeout|election(Alg|PortBindRetry)|leaderServes|quorum[A-Z]\w+|sslQuorum"
    r"|tcpKeepAlive|serverCnxnFactory|admin\.(enableServer|serverPort)"
    r"|(autopurge|4lw|metricsProvider|authProvider|fastleader|ssl\.quorum|quorum\.auth)\..+"
)
_DYNAMIC_LINE = re.compile(r"((server|group|weight)\.\d+|version)\s*=")


def _is_zoo_cfg(file: ConfigFile) -> bool:
    lines = [line for _, line in file.lines("#!")]
    names = [match[1] for line in lines if (match := re.match(r"([\w.-]+)\s*=", line))]
    return 2 * len(names) >= len(lines) and any(map(_KNOWN_NAME.fullmatch, names))


def _is_dynamic(file: ConfigFile) -> bool:
    return all(_DYNAMIC_LINE.match(line) for _, line in file.lines("#!"))


def _includes(file: ConfigFile) -> list[Include]:
    """Also matches the dynamic file by content, since each reconfiguration renames it."""
    path = file.assignments("#!").get("dynamicConfigFile")
    return [Include(path, _is_dynamic)] if path else []


def _included_files(file: ConfigFile) -> list[ConfigFile]:
    return [part for parts in file.parts.values() for part in parts]


def _servers(file: ConfigFile) -> dict[int, str]:
    """Returns the server entries sorted by ID, without their client addresses."""
    entries = {
        int(match[1]): value.replace("\\:", ":").partition(";")[0].strip()
        for item in (file, *_included_files(file))
        for name, value in item.assignments("#!").items()
        if (match := re.fullmatch(r"server\.(\d+)", name))
    }
    return dict(sorted(entries.items()))


def _members(file: ConfigFile) -> list[Member]:
    return [
        Member(
            (str(number), entry.partition(":")[0]),
            OBSERVER if entry.lower().endswith(f":{OBSERVER}") else "member",
        )
        for number, entry in _servers(file).items()
    ]


def _identity(file: ConfigFile) -> dict[str, int]:
    """Infers myid: only a server's own entry can have a wildcard address."""
    servers = _servers(file).items()
    local = [number for number, entry in servers if entry.startswith(("0.0.0.0:", "[::]:"))]
    return {SERVER_ID: local[0]} if len(local) == 1 else {}


def _address(file: ConfigFile) -> dict[str, str]:
    settings = file.assignments("#!")
    return {
        "clientPort": settings.get("clientPort", ""),
        "clientPortAddress": specific_host(settings.get("clientPortAddress")),
    }


def is_for_observer(file: ConfigFile) -> bool:
    return file.assignments("#!").get("peerType", "").lower() == OBSERVER


def quorum_lines(file: ConfigFile) -> list[str]:
    """Returns the groups and weights of a hierarchical quorum, with our IDs, which count from 1."""
    ids = {str(theirs): str(ours) for ours, theirs in enumerate(_servers(file), 1)}

    def relocate(text: str) -> str:
        return re.sub(r"\d+", lambda number: ids.get(number[0], f"100{number[0]}"), text)

    return [
        f"{name}={relocate(value)}" if name.startswith("group.") else f"{relocate(name)}={value}"
        for item in (file, *_included_files(file))
        for name, value in item.assignments("#!").items()
        if name.startswith(("group.", "weight."))
    ]


def filter_settings(file: ConfigFile) -> Tree:
    for part in _included_files(file):
        part.filter(part.assignments("#!"), RULES)  # only to record the changes
    settings = file.assignments("#!").items()
    return file.filter(
        {name: value for name, value in settings if FORCED.get(name) != value}, RULES
    )


ZOO_FILE = FileKind(
    "zoo.cfg",
    matches=_is_zoo_cfg,
    source="cat /conf/zoo.cfg",
    identity=_identity,
    address=_address,
    members=_members,
    includes=_includes,
)
