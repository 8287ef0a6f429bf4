"""Parses etcd's YAML and environment files."""

import re
import shlex
from collections.abc import Callable
from dataclasses import replace

from ringleader.assignment import FileKind, Member
from ringleader.config import ConfigFile, Reason, Rules, literal_name, specific_host
from ringleader.errors import UsageError
from ringleader.options import parse_flags
from ringleader.settings import Tree
from ringleader.user_files import check_lines

ELECTION_SETTINGS = ("heartbeat-interval", "election-timeout", "pre-vote")
RULES = Rules(
    replaced={
        Reason.ADDRESS: "name listen-peer-urls listen-client-urls *advertise-*-urls",
        Reason.PEERS: "initial-cluster",
        Reason.PATH: "data-dir",
        Reason.ACCESS: "enable-grpc-gateway",
    },
    dropped={
        Reason.ADDRESS: "listen-*",
        Reason.SERVICE: "*distributed-tracing*",
        Reason.BEHAVIOUR: "discovery discovery-srv discovery-endpoints config-file",
        Reason.PEERS: "discovery-*",
        Reason.PATH: "wal-dir",
        Reason.CERTIFICATE: "*-transport-security *-file *cert-* *tls* cipher-suites",
        Reason.PROCESS: "log-* debug enable-log-rotation *memory-mlock version",
        Reason.ACCESS: "host-whitelist",
    },
    local="listen-metrics-urls listen-client-http-urls",
    lasting="initial-cluster initial-advertise-peer-urls",
)

PEER_URLS = "initial-advertise-peer-urls"

_PEER_SOURCES = ("initial-cluster", "discovery", "discovery-srv", "discovery-endpoints")
_FLAG_VARIABLES = ("DAEMON_ARGS", "ETCD_OPTS")
# etcd ignores unknown names, so it would accept any program's file.
_DISTINCTIVE_NAME = re.compile(
    r"(listen|initial|advertise|snapshot|quota|auto-compaction|backend|grpc-keepalive|peer"
    r"|experimental|discovery)-[a-z-]+|(data|wal)-dir|client-(transport-security|cert-auth)"
    r"|max-(snapshots|wals|request-bytes|txn-ops|learners)|enable-(v2|pprof|grpc-gateway)"
    r"|strict-reconfig-check|unsafe-no-fsync|force-new-cluster|" + "|".join(ELECTION_SETTINGS)
)
# Names that other programs use too.
_COMMON_NAME = re.compile(
    r"name|debug|logger|log-(level|outputs?)|metrics|discovery|auth-token|auto-tls|feature-gates"
    r"|(cert|key|trusted-ca|config)-file|cipher-suites"
)


def _flag_of(variable: str) -> str:
    return variable.removeprefix("ETCD_").lower().replace("_", "-")


def _is_environment(file: ConfigFile) -> bool:
    """Ignores variables such as ETCD_IMAGE, which are only for Compose."""
    names = re.findall(r"(?m)^[ \t]*(?:export +)?(ETCD_\w+|DAEMON_ARGS) *=", file.text)
    flags = map(_flag_of, names)
    is_known = any(
        _DISTINCTIVE_NAME.fullmatch(flag) or _COMMON_NAME.fullmatch(flag) for flag in flags
    )
    is_manifest = re.search(r"(?m)^[\w.-]+:\s*$", file.text)
    return (is_known or any(name in _FLAG_VARIABLES for name in names)) and not is_manifest


def _is_yaml(file: ConfigFile) -> bool:
    try:
        names = list(map(str, file.yaml()))
    except UsageError:
        names = re.findall(r"""(?m)^(?:[{ \t]*")?([\w-]+)"?:""", file.text)
    is_common = bool(names) and all(map(_COMMON_NAME.fullmatch, names))
    return is_common or any(map(_DISTINCTIVE_NAME.fullmatch, names))


def _variables(file: ConfigFile) -> dict[str, str]:
    def joined(lines: re.Match[str]) -> str:
        """Joins continuation lines, and preserves later line numbers."""
        return lines[0].replace("\\\n", "") + "\n" * lines[0].count("\n")

    text = re.sub(r"(?m)^(?![ \t]*[#;])(?:.*\\\n)+.*", joined, file.text)
    check_lines(file.name, text)
    variables = {}
    for left, right in replace(file, text=text).assignments("#;").items():
        name = left.removeprefix("export").strip()
        try:
            variables[name] = " ".join(shlex.split(right, comments=True))
        except ValueError:
            if name.startswith("ETCD_") or name in _FLAG_VARIABLES:
                raise file.error(f"the value of {name} is missing a closing quote") from None
            variables[name] = right
    return variables


def _parse_environment(file: ConfigFile) -> Tree:
    """Returns the settings by flag name."""
    settings: Tree = {}
    for name, value in _variables(file).items():
        if name in _FLAG_VARIABLES:
            settings |= parse_flags(value.split())
        elif name.startswith("ETCD_") and value:
            settings[_flag_of(name)] = value
    return settings


def _parse_yaml(file: ConfigFile) -> Tree:
    return {str(name): value for name, value in file.yaml().items() if value not in (None, "")}


def filter_variables(file: ConfigFile) -> Tree:
    for name in _variables(file):
        if not name.startswith("ETCD_") and name not in _FLAG_VARIABLES:
            file.mark_dropped(name, Reason.PROCESS)
    return _filter(file, _parse_environment(file))


def filter_yaml(file: ConfigFile) -> Tree:
    return _filter(file, _parse_yaml(file))


def _filter(file: ConfigFile, settings: Tree) -> Tree:
    if settings.get("proxy") in ("on", "readonly"):
        raise file.error("this is the file of a proxy; give that of a member")
    if "key=" in str(settings.get("auth-token")):
        file.mark_dropped("auth-token", Reason.CERTIFICATE)
        del settings["auth-token"]

    names = [name for member in _members(settings) for name in member.names]
    lists_itself = names and _identity(settings)["name"] in ("", *names)
    if settings.get("initial-cluster") and not lists_itself:
        file.mark_replaced("initial-cluster", Reason.BEHAVIOUR)
    if str(settings.get("enable-grpc-gateway")).lower() == "true":
        del settings["enable-grpc-gateway"]

    no_secrets = ("auth-token", "initial-cluster-token")
    tokens = {name: settings.pop(name) for name in no_secrets if name in settings}
    return file.filter(settings, RULES) | tokens


def _specific_urls(urls: object) -> str:
    return ",".join(filter(None, map(specific_host, literal_name(urls).split(","))))


def _identity(settings: Tree) -> dict[str, str]:
    return {
        "name": literal_name(settings.get("name")),
        PEER_URLS: _specific_urls(settings.get(PEER_URLS)),
    }


def _address(settings: Tree) -> dict[str, str]:
    names = "listen-peer-urls", "advertise-client-urls"
    return {name: _specific_urls(settings.get(name)) for name in names}


def _members(settings: Tree) -> list[Member]:
    """Parses initial-cluster. A name repeats for each URL; a variable may hide any entries."""
    entries = str(settings.get("initial-cluster", "")).strip(", \n").split(",")
    if not all("=" in entry for entry in entries):
        return []
    names = dict.fromkeys(entry.partition("=")[0].strip() for entry in entries)
    return [Member([name]) for name in names]


def names_peers(file: ConfigFile) -> bool:
    """Returns true if a file has a list of members, or a way to discover them."""
    settings = _parse_yaml(file) if _is_yaml(file) else _parse_environment(file)
    return any(settings.get(name) for name in _PEER_SOURCES)


def _kind(
    name: str,
    matches: Callable[[ConfigFile], bool],
    parse: Callable[[ConfigFile], Tree],
    source: str,
    is_layered: bool,
) -> FileKind:
    return FileKind(
        name,
        matches,
        source,
        is_layered,
        identity=lambda file: _identity(parse(file)),
        address=lambda file: _address(parse(file)),
        members=lambda file: _members(parse(file)),
    )


YAML_FILE = _kind(
    "etcd.conf.yml", _is_yaml, _parse_yaml, "cat /etc/etcd/etcd.conf.yml", is_layered=False
)
VARIABLES_FILE = _kind(
    "etcd.env", _is_environment, _parse_environment, "env | grep ^ETCD_", is_layered=True
)
