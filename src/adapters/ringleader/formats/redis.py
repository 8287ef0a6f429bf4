"""Parses redis.conf and sentinel.conf."""

import re
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass
from functools import cache, cached_property
from itertools import islice

from ringleader.assignment import FileKind, Include, Member
from ringleader.config import ConfigFile, Reason, Rules, specific_host

RULES = Rules(
    replaced={
        Reason.ADDRESS: "bind port *announce-ip cluster-announce-hostname",
        Reason.ACCESS: "protected-mode",
        Reason.PEERS: "replicaof slaveof sentinel?known-* sentinel?myid",
        Reason.PATH: "dir logfile cluster-config-file",
    },
    dropped={
        Reason.ADDRESS: "*announce-*port *announce-client-* bind-source-addr cluster-port rdma-*",
        Reason.PEERS: "sentinel?*-epoch",
        Reason.PATH: "pidfile unixsocket*",
        Reason.INSTALLED: "loadmodule",
        Reason.CERTIFICATE: "tls-*",
        Reason.COMMAND: "sentinel?*-script",
        Reason.PROCESS: "daemonize supervised syslog-* *proc-title* *cpulist",
    },
)

# A token as the server parses it: a quote may open anywhere, and its end closes the token.
_WORD = re.compile(r"""(?=\S)([^\s"']*)(?:"((?:[^"\\]|\\.)*)"|'((?:\\'|[^'])*)'|(["'].*|))""")
_ESCAPES = {"n": "\n", "r": "\r", "t": "\t", "b": "\b", "a": "\a"}
_REPLICAOF = ("replicaof", "slaveof")
# The directives that name a host, by their current names, and the index of that argument.
_HOST_ARGUMENTS = {
    "replicaof": 0,
    "sentinel monitor": 1,
    "replica-announce-ip": 0,
    "sentinel announce-ip": 0,
    "cluster-announce-ip": 0,
    "cluster-announce-hostname": 0,
}
_NAME = re.compile(r"(sentinel )?[a-z][\w.-]*")
# Nearly all other directives contain a dash, unlike the names in other formats.
_KNOWN_NAME = re.compile(
    r"sentinel .+|[a-z\d]+(-[a-z\d]+)+|port|bind|dir|save|timeout|daemonize|supervised|pidfile|hz"
    r"|loglevel|logfile|databases|rdb\w+|dbfilename|replicaof|slaveof|(master|primary)(auth|user)"
    r"|requirepass|maxclients|maxmemory|append\w+|active\w+|include|loadmodule|user|aclfile"
    r"|unixsocket\w*|\w+_cpulist"
)


def _unquote(word: re.Match[str]) -> str:
    def unescape(escape: re.Match[str]) -> str:
        return chr(int(escape[1], 16)) if escape[1] else _ESCAPES.get(escape[2], escape[2])

    plain, double_quoted, single_quoted, unbalanced = word.groups("")
    escaped = re.sub(r"\\(?:x([\da-fA-F]{2})|(.))", unescape, double_quoted)
    return plain + escaped + single_quoted.replace("\\'", "'") + unbalanced


@dataclass(frozen=True)
class Directive:
    """A line of redis.conf or sentinel.conf. The last line with a given name wins."""

    name: str  # lowercase; two words for Sentinel, as in "sentinel monitor"
    text: str  # the arguments as written

    @cached_property
    def words(self) -> list[str]:
        return [_unquote(word) for word in _WORD.finditer(self.text)] or [""]

    def __str__(self) -> str:
        return f"{self.name} {self.text}"


def directives(settings: Mapping[str, object]) -> list[Directive]:
    return [Directive(name, str(value) or '""') for name, value in settings.items()]


def value_of(lines: Sequence[Directive], *names: str) -> str:
    """Returns the last argument of the last directive with one of these names, or ""."""
    return next((line.words[-1] for line in reversed(lines) if line.name in names), "")


@cache
def _directive(line: str) -> Directive:
    words = list(islice(_WORD.finditer(line), 2))
    words = words if _unquote(words[0]).lower() == "sentinel" else words[:1]
    return Directive(" ".join(map(_unquote, words)).lower(), line[words[-1].end() :].strip())


def _parse(file: ConfigFile) -> list[Directive]:
    return [_directive(line) for _, line in file.lines()]


def _with_includes(file: ConfigFile) -> Iterator[Directive]:
    for line in _parse(file):
        yield line
        for part in file.parts.get(line.words[0], ()) if line.name == "include" else ():
            yield from _with_includes(part)


def filter_directives(file: ConfigFile) -> list[Directive]:
    """Returns the accepted directives of a file, with includes expanded."""
    kept = []
    for number, text in file.lines():
        line = _directive(text)
        if not _NAME.fullmatch(line.name):
            raise file.error("expected a directive and its arguments, with blanks between", number)
        if line.name == "user":
            file.secrets += [word[1:] for word in line.words if word.startswith((">", "#"))]

        value = line.text if line.name in ("bind", *_REPLICAOF) else line.words[-1]
        is_as_needed = str(line).lower() == "protected-mode no"
        if line.name in ("include", "aclfile") and (parts := file.parts.get(line.words[0])):
            file.mark_replaced(line.name, Reason.PATH)
            kept += [item for part in parts for item in filter_directives(part)]
        elif line.name in ("include", "aclfile"):
            file.mark_missing_include(line.name, line.words[0])
        elif is_as_needed or file.accepts(line.name, value, RULES):
            kept.append(line)
            file.record(line.name, line.text)
    return kept


def master_address(files: Sequence[ConfigFile]) -> str:
    """Returns HOST:PORT from a server's `replicaof`, or "" if it begins as a master."""
    lines = [line for file in files for line in _with_includes(file) if line.name in _REPLICAOF]
    address = ":".join(lines[-1].words[:2]) if lines else ""
    return "" if address.lower() == "no:one" else address


def named_hosts(files: Sequence[ConfigFile]) -> dict[str, str]:
    """Returns the host name or address in each directive that names the master or this node."""
    lines = [line for file in files for line in _with_includes(file)]
    master = next((line.words[0] for line in lines if line.name == "sentinel monitor"), "")
    hosts = {}
    for line in lines:
        name = line.name.replace("slave", "replica")
        if name in _HOST_ARGUMENTS and (name != "sentinel monitor" or line.words[0] == master):
            is_off = line.text.lower().split() == ["no", "one"]
            hosts[name] = "" if is_off else "".join(line.words[_HOST_ARGUMENTS[name] :][:1])
    return {name: host for name, host in hosts.items() if host}


def known_hosts(files: Sequence[ConfigFile], master: str, directive: str) -> list[str]:
    """Returns the hosts that a Sentinel has recorded as `known-replica` or `known-sentinel`."""
    lines = (line for file in files for line in _with_includes(file) if line.words[0] == master)
    name = f"sentinel {directive}"
    named = (line for line in lines if line.name.replace("slave", "replica") == name)
    return [host for line in named for host in line.words[1:2]]


def bound_hosts(files: Sequence[ConfigFile]) -> list[str]:
    """Returns the hosts in `bind`, except wildcards and loopback."""
    lines = [line for file in files for line in _with_includes(file) if line.name == "bind"]
    return [host for line in lines[-1:] for word in line.words if (host := _specific(word))]


def _specific(bind_word: str) -> str:
    return specific_host(bind_word.lstrip("-"))


# ---- file detection ----


def _has_directives(file: ConfigFile) -> bool:
    """A lone word on a line indicates a section heading of another format."""
    lines = _parse(file)
    others = [line for line in lines if not _KNOWN_NAME.fullmatch(line.name)]
    has_sections = any(line.name.isalpha() and not line.text for line in others)
    has_assignments = all(line.text.startswith("=") for line in lines)
    return 2 * len(others) <= len(lines) and not has_sections and not has_assignments


def _is_for_sentinel(file: ConfigFile) -> bool:
    return any(line.name.startswith("sentinel ") for line in _parse(file))


def _is_acl(file: ConfigFile) -> bool:
    return all(line.name == "user" for line in _parse(file))


def _includes(file: ConfigFile) -> list[Include]:
    lines = (line for line in _parse(file) if line.name in ("include", "aclfile"))
    return [Include(line.words[0], _is_acl if line.name == "aclfile" else None) for line in lines]


def _address(file: ConfigFile) -> dict[str, str]:
    lines = list(_with_includes(file))
    hosts = (word for line in lines if line.name == "bind" for word in line.words)
    announced = (line for line in lines if line.name.endswith(("announce-ip", "announce-port")))
    return {
        "bind": " ".join(filter(None, map(_specific, hosts))),
        "port": value_of(lines, "port").lstrip("0"),
        **{line.name.replace("slave", "replica"): line.text for line in announced},
    }


def _server_address(file: ConfigFile) -> dict[str, str]:
    """Includes the role, so complete master and replica files differ even with the same port."""
    lines = list(_with_includes(file))
    role = "replica" if master_address([file]) else "master"
    return _address(file) | ({"role": role} if value_of(lines, "port", "bind", "dir") else {})


def _known_members(file: ConfigFile) -> list[Member]:
    """Returns the replicas and Sentinels that a running Sentinel has recorded in its file."""
    lines = list(_with_includes(file))
    master = next((line.words[0] for line in lines if line.name == "sentinel monitor"), "")
    names = [line.name for line in lines if line.words[0] == master]
    servers = 1 + names.count("sentinel known-replica") + names.count("sentinel known-slave")
    sentinels = 1 + names.count("sentinel known-sentinel")
    if servers == 1 or sentinels == 1:
        return []

    extra = Member(kind="monitor" if sentinels > servers else WITHOUT_SENTINEL)
    return [Member()] * min(servers, sentinels) + [extra] * abs(servers - sentinels)


WITHOUT_SENTINEL = "without-sentinel"  # a Member.kind
SENTINEL_ID = "sentinel myid"

SERVER_FILE = FileKind(
    "redis.conf",
    matches=lambda file: _has_directives(file) and not _is_for_sentinel(file),
    source="cat /etc/redis/redis.conf",
    is_layered=True,
    address=_server_address,
    includes=_includes,
)
SENTINEL_FILE = FileKind(
    "sentinel.conf",
    matches=lambda file: _has_directives(file) and _is_for_sentinel(file),
    source="cat /etc/redis/sentinel.conf",
    is_layered=True,
    identity=lambda file: {SENTINEL_ID: value_of(list(_with_includes(file)), SENTINEL_ID)},
    address=_address,
    members=_known_members,
    includes=_includes,
)
