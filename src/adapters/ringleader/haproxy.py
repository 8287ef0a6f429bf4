"""Parses haproxy.cfg, finds the cluster's backends, and generates the file that a proxy runs."""

import os
import re
from collections.abc import Collection, Iterator, Mapping, Sequence
from dataclasses import dataclass, field
from functools import cached_property

from ringleader.config import ConfigFile, Reason, Rules, find_secrets, has_host_name
from ringleader.settings import seconds
from ringleader.user_files import check_depth, check_expansion

NAME = "haproxy.cfg"
STAND_IN_CHECK_PORT = 9200  # our health check replies here, in place of a script of the user's
NAMESERVER = "127.0.0.1", 10053  # ours, in place of those in a `resolvers` section
NAMESERVER_LINE = f"nameserver local {NAMESERVER[0]}:{NAMESERVER[1]}"

_PROXIES = ("listen", "frontend", "backend")
_DROPPED_SECTIONS = {
    "peers": Reason.BEHAVIOUR,
    "program": Reason.COMMAND,
    "http-errors": Reason.PATH,
    **dict.fromkeys(("crt-store", "acme"), Reason.CERTIFICATE),
    **dict.fromkeys(("mailers", "ring", "log-forward", "traces", "fcgi-app"), Reason.SERVICE),
}
_SECTIONS = {"global", "defaults", "userlist", "cache", "resolvers", *_PROXIES, *_DROPPED_SECTIONS}

_RULES = Rules(
    replaced={Reason.ADDRESS: "nameserver parse-resolv-conf"},
    dropped={
        Reason.ADDRESS: "source",
        Reason.PEERS: "localpeer",
        Reason.PATH: "chroot pidfile stats?socket unix-bind errorfile*",
        Reason.BEHAVIOUR: "*server-state-*",
        Reason.CERTIFICATE: "ssl-* tune.ssl.* ca-base crt-base key-base issuers-chain-path",
        Reason.PROCESS: "daemon master-worker user group uid gid nbproc nbthread thread-group* "
        "cpu-map *bind-process ulimit-n strict-limits quiet zero-warning log log-send-hostname",
        Reason.SERVICE: "email-alert",
    },
)

# Dropped options of `bind`, `server` and similar lines. "=" marks an argument.
_DROPPED_OPTIONS = {
    Reason.CERTIFICATE: "ssl check-ssl crt= crt-list= ca-file= ca-verify-file= crl-file= verify= "
    "verifyhost= sni= check-sni= alpn= check-alpn= npn= ciphers= ciphersuites= curves= strict-sni "
    "ssl-min-ver= ssl-max-ver= no-sslv3 no-tlsv10 no-tlsv11 no-tls-tickets force-tlsv12 "
    "force-tlsv13",
    Reason.ADDRESS: "resolve-net= source= usesrc= interface= namespace= transparent v4v6 v6only",
    Reason.BEHAVIOUR: "addr= peers= accept-proxy send-proxy send-proxy-v2 check-send-proxy",
    Reason.PROCESS: "process= thread=",
}
_OPTIONS = {
    word.rstrip("="): (reason, word.endswith("="))
    for reason, words in _DROPPED_OPTIONS.items()
    for word in words.split()
}

_WORD = re.compile(r"""#.*|(?:\\.|"(?:\\.|[^"\\])*"|'[^']*'|[^\s#])+""")
_VARIABLE = re.compile(r"\$(?:\{(\w+)(?:-((?:(?!\$\{)[^}])*))?\}|([A-Za-z_]\w*))")
_ESCAPE = re.compile(r"""\\(?:x([\da-fA-F]{2})|([rnt \\#'"$]))""")
_IP_ADDRESS = re.compile(r"\d+(?:\\?\.\d+){3}")
_REDIS_LOGIN = re.compile(r"(?im)^AUTH +(?:\S+ +)?(\S+)")
_SECRET = re.compile(
    r"(?i)(?:stats auth [^\s:]*:|[ -]password |authorization:? +(?:\w+ +)?|-token:? +)(\S+)"
)
_REJECTS = re.compile(r"(tcp-request \w+|http-request) (reject|deny|silent-drop|auth)\b")
_SERVER_STATE = re.compile(r"nbsrv|srv_is_up|connslots")
_PRIMARY_CHECK = re.compile(
    r"expect [^!\n]{0,200}master(?!_)|/(primary|master|leader|read-write)\b"
)
_REPLICA_CHECK = re.compile(
    r"expect (?:[^!\n]{0,200}slave\b|! .{0,200}master)|/(replica|read-only|standby|a?sync)"
)
_REPLICA_NAME = re.compile(r"(?i)replica|slave|standby|read(?!.?write)|(?<![a-z])ro(?![a-z])")
_DATABASE_PORTS = {3306, 5432, 5672, 6379, 8200}
_POOLER_PORTS = {6033, 6432}  # ProxySQL and PgBouncer, which the test bypasses


@dataclass(frozen=True)
class Target:
    """The ports and health check that a system exposes to HAProxy."""

    port: int
    check_port: int | None  # for the HTTP health check
    check_pattern: str  # matches a line that identifies a backend for this system
    sentinel_port: int | None
    other_ports: Collection[int]  # backends on these ports do not serve clients


def _unescape(text: str) -> str:
    def character(escape: re.Match[str]) -> str:
        controls = {"r": "\r", "n": "\n", "t": "\t"}
        return chr(int(escape[1], 16)) if escape[1] else controls.get(escape[2], escape[2])

    return _ESCAPE.sub(character, text)


def _expand(text: str) -> str:
    """Expands variables. Unset ones are preserved, so that two unknown hosts still differ."""
    return _VARIABLE.sub(lambda item: os.getenv(item[1] or item[3], item[2] or item[0]), text)


def _unquote(word: str) -> str:
    parts = re.findall(r"""'([^']*)'|"((?:\\.|[^"\\])*)"|((?:\\.|[^'"\\])+)""", word)
    return "".join(strong + _unescape(_expand(weak) + bare) for strong, weak, bare in parts)


def _quote(text: str) -> str:
    return re.sub(r"""[\0- #'"\\]""", lambda item: f"\\x{ord(item[0]):02x}", text)


@dataclass(frozen=True)
class Line:
    number: int
    words: Sequence[str]  # as written

    @cached_property
    def text(self) -> str:
        return " ".join(map(_unquote, self.words))

    @cached_property
    def name(self) -> str:
        has_two_words = self.words[0] in ("stats", "option", "tcp-check", "http-check")
        return " ".join(self.words[: 2 if has_two_words else 1])


@dataclass(eq=False)
class Section:
    head: Line
    defaults: "Section | None" = None
    lines: list[Line] = field(default_factory=list)

    @property
    def kind(self) -> str:
        return self.head.words[0]

    @cached_property
    def name(self) -> str:
        return "".join(map(_unquote, self.head.words[1:2]))

    def named(self, *names: str) -> list[Line]:
        return [line for line in self.lines if line.name in names and len(line.words) > 1]

    def with_defaults(self) -> list["Section"]:
        return [*(self.defaults.with_defaults() if self.defaults else ()), self]

    @cached_property
    def text(self) -> str:
        """Returns the inherited lines, followed by the section's own."""
        inherited = [self.defaults.text] if self.defaults else []
        return "\n".join([*inherited, *(line.text for line in self.lines)])

    @cached_property
    def server_acls(self) -> set[str]:
        """Returns the names of the ACLs that depend on the state of servers."""
        return {acl.words[1] for acl in self.named("acl") if _SERVER_STATE.search(acl.text)}

    @cached_property
    def queries_sentinels(self) -> bool:
        return bool(re.search(r"(?i)send sentinel ", self.text))


@dataclass(frozen=True)
class Server:
    line: Line
    host: str
    port: int | None  # None: the port that the client connected to

    @property
    def is_template(self) -> bool:
        return self.line.name == "server-template"


def _lines(file: ConfigFile) -> Iterator[Line]:
    for number, text in file.lines():
        yield Line(number, [word for word in _WORD.findall(text) if word[0] != "#"])


def matches(file: ConfigFile) -> bool:
    lines = (line.words for line in _lines(file) if not line.words[0].startswith("."))
    first = next(lines, [""])
    if first[0] in ("global", "defaults"):
        return len(first) <= 4 and not {"=", "{"} & {*first}
    return first[0] in _SECTIONS and any(words[0] in ("bind", "server") for words in lines)


def _sections(file: ConfigFile) -> list[Section]:
    sections = [Section(Line(0, ["global"]))]  # for a leading conditional
    last_defaults: dict[str | None, Section] = {}  # by name; None for any name
    for line in _lines(file):
        if line.name not in _SECTIONS:
            sections[-1].lines.append(line)
            continue

        defaults = last_defaults.get(None) if line.name in _PROXIES else None
        if line.words[-2:-1] == ["from"]:
            defaults = last_defaults.get(line.words[-1])
        sections.append(section := Section(line, defaults))
        check_depth(file.name, len(section.with_defaults()), line.number)
        if section.kind == "defaults":
            last_defaults[None] = last_defaults[section.name] = section

    length = 0
    for section in sections:
        length += len(section.text)
        check_expansion(file.name, length, "defaults", section.head.number)

    # HAProxy makes up this section from /etc/resolv.conf.
    is_used = any(re.search(r" resolvers default(?!\S)", item.text) for item in sections)
    if is_used and all(item.head.text != "resolvers default" for item in sections):
        sections.append(Section(Line(1, ["resolvers", "default"])))
    return sections


def _secrets(line: Line) -> list[str]:
    values = [_unquote(word) for word in line.words]
    found = _SECRET.findall(line.text) + find_secrets("", line.text)
    if line.name in ("setenv", "presetenv") and len(values) > 2:
        found += find_secrets(values[1], values[2])
    if line.name.startswith("tcp-check send"):
        found += _REDIS_LOGIN.findall(" ".join(values[2:]))
    return found


class HaproxyConfig:
    """A parsed haproxy.cfg. The constructor and render() raise UsageError if it is untestable.

    The write frontend selects the cluster. Other backends are used if they share a server with
    it."""

    def __init__(self, file: ConfigFile, target: Target) -> None:
        file.reject_template()
        file.secrets += [secret for line in _lines(file) for secret in _secrets(line)]
        self.file = file
        self._target = target
        self._sections = _sections(file)
        # The Redis adapter adds the ports of servers that have no password in the test.
        self.ports_without_login: set[int] = set()

        self._backends_by_name = {
            item.name: item for item in self._sections if item.kind in ("listen", "backend")
        }
        # The dictionaries of sections are ordered sets.
        self._sentinels = dict.fromkeys(filter(self._is_for_sentinels, self._sections))
        candidates = dict.fromkeys(self._find_backends())
        self._entry = self._find_entry(candidates)
        self.port = self._ports(self._entry)[0]  # the write port
        entry_backends = [item for item in self._reached(self._entry) if item in candidates]
        self.entry_backends = [item.name for item in entry_backends]
        self.closes_sessions = all("shutdown-sessions" in item.text for item in entry_backends)

        servers = self._servers(*entry_backends)
        endpoints = {(item.host, item.port) for item in servers}
        self._shares_hosts = len(endpoints) > len({item.host for item in servers})
        keys = set(map(self._key, servers))
        self._backends = dict.fromkeys(
            item for item in candidates if keys & set(map(self._key, self._servers(item)))
        )
        self._server_ports = {item.port for item in self._servers(*self._backends)}
        in_use = *self._backends, *self._sentinels
        self._in_use = {section for item in in_use for section in item.with_defaults()}

        # Each member's names and hosts in this file.
        self.members: dict[str, set[str]] = {}
        for server in self._servers(*entry_backends, *self._backends):
            if not server.is_template:
                names = self.members.setdefault(self._key(server), set())
                names.update((server.host, server.line.words[1]))

    # ---- analysis ----

    def _split_address(self, address: str, line: Line) -> tuple[str, int | None]:
        host, colon, port = _expand(address).rpartition(":")
        if not colon or port.endswith("]"):
            return host + colon + port, None
        return host, self._port_number(port, line)

    def _port_number(self, word: str, line: Line) -> int:
        port = _expand(_unquote(word)).partition("-")[0]
        if not port.isdecimal() or not 0 < int(port) < 65536:
            raise self.file.error("expected a port number, or a variable that is set", line.number)
        return int(port)

    def _servers(self, *sections: Section) -> list[Server]:
        return [
            Server(line, *self._split_address(_unquote(address), line))
            for section in sections
            if section.kind in _PROXIES
            for line in section.named("server", "server-template")
            for address in line.words[2 if line.name == "server" else 3 :][:1]
        ]

    def _bound_ports(self, line: Line) -> list[int]:
        addresses = _unquote(line.words[1]).split(",")
        is_tcp = re.compile(r"(?!/|(unix|abns|fd|quic\d)@)").match
        return [
            port
            for address in filter(is_tcp, addresses)
            if (port := self._split_address(address, line)[1])
        ]

    def _ports(self, section: Section) -> list[int]:
        return [port for line in section.named("bind") for port in self._bound_ports(line)]

    def _reached(self, frontend: Section) -> list[Section]:
        """Returns the backends to which a section can send a client."""
        names = re.findall(r"(?m)^(?:use|default)_backend (\S+)", frontend.text)
        backends = {
            self._backends_by_name[name] for name in names if name in self._backends_by_name
        }
        if frontend.kind in ("listen", "backend"):
            backends.add(frontend)
        return sorted(backends, key=lambda item: item.head.number)

    def _key(self, server: Server) -> str:
        return f"{server.host}:{server.port}" if self._shares_hosts else server.host

    def _is_for_sentinels(self, section: Section) -> bool:
        ports = {server.port for server in self._servers(section)}
        if not ports or not self._target.sentinel_port:
            return False
        queries = section.queries_sentinels and " port " not in section.text
        return queries or self._target.sentinel_port in ports

    def _find_backends(self) -> list[Section]:
        """Returns this system's backends, identified by port or health check."""
        target = self._target
        ports = {
            section: {item.port or [*self._ports(section), 0][0] for item in self._servers(section)}
            for section in self._sections
            if section not in self._sentinels
        }
        others = {*target.other_ports, *_DATABASE_PORTS} - {target.port}
        possible = [item for item in ports if ports[item] and not ports[item] <= others]
        patterns = filter(None, [target.check_pattern, rf"\bport {target.check_port}\b"])
        pattern = re.compile("|".join(patterns), re.IGNORECASE)
        found = [
            item for item in possible if target.port in ports[item] or pattern.search(item.text)
        ]
        if not found and (len(possible) != 1 or "httpchk" in possible[0].text):
            raise self.file.error(
                f"no backend is for this system: expected one with a server on port {target.port}, "
                "or with the system's usual health check"
            )

        known = {(item.host, item.port) for item in self._servers(*found or possible)}
        return [
            item for item in possible if known & {(s.host, s.port) for s in self._servers(item)}
        ]

    def _find_entry(self, backends: Collection[Section]) -> Section:
        """Returns the first write frontend."""

        def rank(frontend: Section) -> tuple[bool, bool, bool]:
            checks = "\n".join(item.text for item in self._reached(frontend))
            return (
                not _PRIMARY_CHECK.search(checks),
                bool(_REPLICA_NAME.search(frontend.name)),
                bool(_REPLICA_CHECK.search(checks)),
            )

        frontends = self._frontends_of(backends)
        if not frontends:
            raise self.file.error("no `bind` line with a TCP port leads to the system's servers")
        entry = min(frontends, key=rank)
        has_no_primary, _, has_replicas = rank(entry)
        if has_no_primary and has_replicas:
            raise self.file.error("it leads only to replicas, and the test's clients have to write")
        return entry

    def _frontends_of(self, backends: Collection[Section]) -> list[Section]:
        sections = (item for item in self._sections if item.kind in _PROXIES and self._ports(item))
        return [item for item in sections if any(one in backends for one in self._reached(item))]

    def cluster_ports(self) -> list[int]:
        """Returns the ports that lead to the cluster, with `port` first."""
        ports = (port for item in self._frontends_of(self._backends) for port in self._ports(item))
        return list(dict.fromkeys([self.port, *ports]))

    def has_global(self, name: str) -> bool:
        return any(item.named(name) for item in self._sections if item.kind == "global")

    def master_name(self) -> str:
        """Returns the master name in the Sentinel checks, or ""."""
        text = "\n".join(item.text for item in [*self._sentinels, *self._backends])
        match = re.search(r"(?i)send sentinel +(?:master|get-master-addr-by-name) +(\S+)", text)
        return match[1] if match else ""

    def longest_interval_s(self) -> float:
        """Returns the longest time between two checks of a server."""
        text = "\n".join(item.text for item in [*self._sentinels, *self._backends])
        return max([2, *(seconds(item, 0.001) for item in re.findall(r"inter (\S+)", text))])

    def expected_masters(self) -> list[str]:
        """Returns the addresses and host names that checks expect a Sentinel to reply with."""
        sections = *self._sentinels, *self._backends
        lines = (line for item in sections for line in item.named("tcp-check expect"))
        hosts = (self._host_in(_unquote(word)) for line in lines for word in line.words[2:])
        return [host.replace("\\", "") for host in hosts if host]

    def _host_in(self, text: str) -> str:
        """Returns the IP address in the argument of a check, or the server that it is, or ""."""
        address = _IP_ADDRESS.search(text)
        return address[0] if address else text if text in self.members else ""

    def fixed_addresses(self) -> str:
        """See System.fixed_addresses()."""
        servers = self._servers(*self._backends, *self._sentinels)
        if not all(has_host_name(item.host) for item in servers):
            return f"{NAME} names its servers by address"
        if not all(map(has_host_name, self.expected_masters())):
            return f"a check in {NAME} expects the master's address"
        return ""

    def _separate_sentinels(self) -> list[tuple[str, int | None]]:
        servers = (item for item in self._servers(*self._sentinels) if not item.is_template)
        return list(dict.fromkeys((s.host, s.port) for s in servers if s.host not in self.members))

    # ---- rendering ----

    def render(
        self,
        members: Mapping[str, Collection[str]],
        monitors: Sequence[str],
        host_names: Mapping[str, str],
    ) -> list[Line]:
        """Returns the adapted lines, and records the changes. `members` maps each member's address
        to its names in the user's other files. Where the file has a host name, an address is
        replaced by its entry in `host_names`, if there is one."""
        self._host_names = host_names
        self._members = list(members)
        self._addresses = self._match_members(members)
        sentinels = self._separate_sentinels()
        used = {self._addresses.get(item.host) for item in self._servers(*self._sentinels)}
        free = [address for address in (*monitors, *members) if address not in used]
        if len(free) < len(sentinels):
            raise self.file.error(
                f"it checks {len(sentinels) - len(free)} more Sentinels than run: add monitors "
                "with --set kinds"
            )
        self._sentinel_addresses = dict(zip(sentinels, free, strict=False))
        self._bound = set(self._ports(self._entry))
        return [line for section in self._sections for line in self._render_section(section)]

    def _match_members(self, members: Mapping[str, Collection[str]]) -> dict[str, str]:
        """Maps servers to members by name, and the remaining ones in order."""
        addresses: dict[str, str] = {}
        for key, names in self.members.items():
            found = [address for address, known_names in members.items() if names & {*known_names}]
            if len(found) == 1 and found[0] not in addresses.values():
                addresses[key] = found[0]

        keys = [key for key in self.members if key not in addresses]
        free = [address for address in members if address not in addresses.values()]
        return addresses | dict(zip(keys, free, strict=False))

    def _is_unrelated(self, section: Section) -> bool:
        """Returns true if a section routes only to servers outside the cluster."""
        backends = [item for item in self._reached(section) if self._servers(item)]
        return bool(backends) and self._in_use.isdisjoint(backends)

    def _render_section(self, section: Section) -> Iterator[Line]:
        is_foreign = section.kind in _PROXIES and self._is_unrelated(section)
        if reason := Reason.SERVICE if is_foreign else _DROPPED_SECTIONS.get(section.kind):
            self.file.mark_dropped(f"{section.kind} {section.name}".strip(), reason)
            if is_foreign and section.kind != "frontend":  # other sections may refer to it
                yield Line(section.head.number, ["backend", *section.head.words[1:]])
                yield from section.named("mode")
            yield from (line for line in section.lines if line.name.startswith("."))
            return

        yield section.head
        if section.kind == "resolvers":
            yield Line(section.head.number, NAMESERVER_LINE.split())
        servers = {server.line.number: server for server in self._servers(section)}
        for line in section.lines:
            if server := servers.get(line.number):
                rendered = self._render_server(section, server)
            else:
                rendered = self._render_line(section, line)
            yield from (Line(line.number, words) for words in rendered)

    def _render_line(self, section: Section, line: Line) -> Iterator[Sequence[str]]:
        words, name = line.words, line.name
        if name.startswith(("lua-load", "external-check")) and not self.file.runs_commands:
            raise self.file.error(
                f"`{name}` runs a program of yours. If that works on this machine, allow it with "
                "run-commands=yes after the system's name",
                line.number,
            )
        if section.kind == "userlist" or len(words) == 1 and name == "bind":
            yield words
        elif not self.file.accepts(name, None, _RULES):
            return
        elif rule := self._access_rule(section, line):
            self.file.mark_dropped(rule, Reason.ACCESS)
        elif re.match(r"(http-request )?redirect scheme https", line.text):
            self.file.mark_dropped("redirect scheme", Reason.CERTIFICATE)
        elif name == "bind":
            yield from self._render_bind(section, line)
        elif name in ("default-server", "stick-table", "tcp-check connect", "http-check connect"):
            yield self._with_options(section, line, words[:1], words[1:])
        elif name == "option mysql-check" and words[2:3] == ["user"]:
            self.file.mark_replaced("option mysql-check user", Reason.ACCESS)
            yield [*words[:3], "root", *words[4:]]
        elif name == "tcp-check send":
            yield [*words[:2], *(self._with_login(section, word) for word in words[2:])]
        elif name == "tcp-check expect":
            yield [*words[:2], *(self._with_address(line, word) for word in words[2:])]
        else:
            yield words

    def _access_rule(self, section: Section, line: Line) -> str:
        """Returns the name of a rule that rejects clients, unless it depends on server state."""
        rule = _REJECTS.match(line.text)
        used = {word.lstrip("!") for word in line.words}
        is_about_servers = _SERVER_STATE.search(line.text) or used & section.server_acls
        return rule[0] if rule and not is_about_servers else ""

    def _render_bind(self, section: Section, line: Line) -> Iterator[Sequence[str]]:
        """The proxy has one address, so two frontends cannot share a port."""
        ports = self._bound_ports(line)
        if section is not self._entry:
            ports = [port for port in ports if port not in self._bound]
            self._bound.update(ports)
        if not ports:
            self.file.mark_dropped(f"bind of {section.name}", Reason.SERVICE)
            return

        self.file.mark_replaced("bind", Reason.ADDRESS)
        address = ",".join(f"0.0.0.0:{port}" for port in ports)
        yield self._with_options(section, line, ["bind", address], line.words[2:])

    def _render_server(self, section: Section, server: Server) -> Iterator[Sequence[str]]:
        line, target = server.line, self._target
        port = target.sentinel_port if section in self._sentinels else target.port
        self.file.mark_replaced(line.name, Reason.ADDRESS)
        if server.port not in (port, None):
            reason = Reason.BEHAVIOUR if server.port in _POOLER_PORTS else Reason.ADDRESS
            self.file.mark_replaced(f"server port {server.port}", reason)

        if server.is_template:
            slots = re.fullmatch(r"(?:(\d+)-)?(\d+)", _unquote(line.words[2]))
            if not slots:
                raise self.file.error("expected the number of servers", line.number)
            numbers = range(int(slots[1] or 1), int(slots[2]) + 1)
            names = (f"{line.words[1]}{number}" for number in numbers)
            addresses = dict(zip(names, self._members, strict=False))
        elif section in self._sentinels and server.host not in self.members:
            addresses = {line.words[1]: self._sentinel_addresses[server.host, server.port]}
        else:
            addresses = {line.words[1]: self._addresses.get(self._key(server), "")}

        options = line.words[4 if server.is_template else 3 :]
        for name, address in addresses.items():
            start = ["server", name, f"{self._like(server.host, address) or '127.0.0.1'}:{port}"]
            words = self._with_options(section, line, start, options)
            yield words if address else [*words, "disabled"]  # -n has no node for it

    def _like(self, configured: str, address: str) -> str:
        """Returns a node's address, or its host name if the user's file has one in this place."""
        return self._host_names.get(address, address) if has_host_name(configured) else address

    def _with_options(
        self, section: Section, line: Line, start: Sequence[str], options: Sequence[str]
    ) -> list[str]:
        words, rest = list(start), iter(options)
        for word in rest:
            if word == "agent-check" and section in self._in_use:
                raise self.file.error("the test has no agent for `agent-check`", line.number)
            if word in _OPTIONS:
                reason, has_argument = _OPTIONS[word]
                self.file.mark_dropped(f"{line.name} {word}", reason)
                if has_argument:
                    next(rest, None)
            elif word == "init-addr":
                words += [word, self._initial_address(line, next(rest, ""))]
            elif word == "port" and section in self._in_use:
                words += [word, str(self._check_port(section, line, next(rest, "")))]
            else:
                words.append(word)
        return words

    def _initial_address(self, line: Line, methods: str) -> str:
        """Replaces a fixed address in `init-addr` by a lookup, so that it is the member's."""
        if _IP_ADDRESS.search(methods):
            self.file.mark_replaced(f"{line.name} init-addr", Reason.ADDRESS)
        return _IP_ADDRESS.sub("libc,none", methods)

    def _check_port(self, section: Section, line: Line, word: str) -> int:
        target, configured = self._target, self._port_number(word, line)
        if configured == target.port or configured in self._server_ports:
            port: int | None = target.port
        elif section in self._sentinels or section.queries_sentinels:
            port = target.sentinel_port
        else:
            port = configured if configured == target.sentinel_port else target.check_port

        if not port:
            problem = f"it checks port {configured}, but nothing listens on that port in the test"
            raise self.file.error(problem, line.number)
        if port == STAND_IN_CHECK_PORT:
            self.file.mark_replaced(f"check port {configured}", Reason.COMMAND)
        elif port != configured:
            self.file.mark_replaced(f"check port {configured}", Reason.ADDRESS)
        return port

    def _with_login(self, section: Section, word: str) -> str:
        """Rewrites AUTH for a Redis without a password, which accepts only the default user."""
        port = self._target.sentinel_port if section in self._sentinels else self._target.port
        text, count = _REDIS_LOGIN.subn("AUTH default -", _unquote(word))
        if not count or port not in self.ports_without_login:
            return word
        self.file.mark_replaced("tcp-check send AUTH", Reason.ACCESS)
        return _quote(text)

    @cached_property
    def _members_by_check(self) -> dict[str, str]:
        """Maps each expected address to a server with a host name, assuming the same order."""
        lines = (item for section in self._sentinels for item in section.named("tcp-check expect"))
        hosts = dict.fromkeys(ip for item in lines for ip in _IP_ADDRESS.findall(item.text))
        is_complete = len(hosts) == len(self.members)
        return dict(zip(hosts, self.members, strict=True)) if is_complete else {}

    def _with_address(self, line: Line, word: str) -> str:
        """Rewrites the master's address or host name that a Sentinel check expects."""
        text = _unquote(word)
        if not (written := self._host_in(text)):
            return word

        host = written.replace("\\", "")
        if not (key := host if host in self.members else self._members_by_check.get(host)):
            raise self.file.error(
                "the check expects an address that does not identify one server", line.number
            )

        self.file.mark_replaced(line.name, Reason.ADDRESS)
        address = self._addresses.get(key, "no-such-node")
        return _quote(text.replace(written, self._like(host, address)))
