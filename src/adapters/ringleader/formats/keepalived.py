"""Parses keepalived.conf and adapts it to the test nodes."""

from __future__ import annotations

import ipaddress
import re
from collections import Counter
from collections.abc import Iterator, Sequence
from dataclasses import dataclass
from pathlib import PurePath

from ringleader.assignment import FileKind, Include
from ringleader.config import ConfigFile, Reason, Rules
from ringleader.node import IP, NODE, NODES, address_of
from ringleader.peers import relocate
from ringleader.user_files import check_depth, check_expansion
from ringleader.virtual_ip import INTERFACE, PREFIX_BITS, SERVICE_CHECK, virtual_address

CHECK = f'"{SERVICE_CHECK}"'
MAX_HOSTS = 32  # the file is parsed once for each

RULES = Rules(
    replaced={
        Reason.ADDRESS: "interface",
        Reason.PATH: "vrrp_notify_fifo",
        Reason.PROCESS: "script_user",
    },
    dropped={
        Reason.ADDRESS: "default_interface vrf native_ipv6",
        Reason.BEHAVIOUR: "track_interface linkbeat_* garp_group use_ipvlan vrrp_mcast_group* "
        "mcast_dst_ip bfd_instance track_bfd",
        Reason.SERVICE: "static_* virtual_routes virtual_rules virtual_server* lvs_* smtp_* "
        "notification_email* *snmp* enable_traps *dbus*",
        Reason.PATH: "notify_fifo *_directory *_dir reload_*",
        Reason.CERTIFICATE: "ssl",
        Reason.COMMAND: "notify notify_master* notify_backup notify_fault notify_stop "
        "notify_deleted *fifo_script startup_script* shutdown_script*",
        Reason.PROCESS: "user enable_script_security net_namespace* namespace_* instance "
        "*process_name* vrrp_priority checker_priority bfd_priority "
        "*_rt_priority *auto_priority* *_no_swap *_cpu_affinity *_rlimit_* *_rcv_bufs*",
        Reason.ACCESS: "vrrp_strict strict_mode no_accept vrrp_iptables vrrp_ipsets nftables*",
    },
)

_WORD = re.compile(r'[#!].*|"(?:\\.|[^"\\])*"|[{}]|(?:\$\{\w+\}|[^\s{}#!])+')
_MACRO = re.compile(r"\$\{(\w+)\}|\$(\w+)")
_INCLUDE = re.compile(r"^[ \t]*include[rmwba]?[ \t]+(\S+)", re.MULTILINE)
_TOP_BLOCK = re.compile(
    r"^[ \t]*(@\S+[ \t]+)?(global_defs|vrrp_(instance|script|sync_group|track_\w+)|virtual_server)"
    r"(\s|\{)",
    re.MULTILINE,
)
_SOURCES = ("unicast_src_ip", "mcast_src_ip")
_NAME_LISTS = ("group", "track_script", "track_process")  # blocks of names, not keywords


@dataclass
class Entry:
    """A line and its block, if any. A whole file is an unnamed entry."""

    name: str
    value: str = ""
    block: list[Entry] | None = None
    is_closed: bool = True  # keepalived only warns of a missing }

    def __iter__(self) -> Iterator[Entry]:
        return iter(self.block or ())

    def all(self, *names: str) -> list[Entry]:
        return [entry for entry in self if entry.name in names]

    def get(self, name: str, default: str = "") -> str:
        return next((entry.value for entry in reversed(self.all(name))), default)

    def set(self, name: str, value: object) -> None:
        self.block = [Entry(name, str(value)), *(entry for entry in self if entry.name != name)]

    def lines(self) -> Iterator[str]:
        """Yields the content of the block."""
        for entry in self:
            line = f"{entry.name} {entry.value}"
            yield from [line] if entry.block is None else [f"{line} {{", *entry.lines()]
            if entry.block is not None and entry.is_closed:
                yield "}"


def instances(root: Entry) -> list[Entry]:
    return root.all("vrrp_instance")


# ---- parsing ----


def _includes(file: ConfigFile) -> list[Include]:
    paths = (_INCLUDE.match(re.sub(r"^@\S+", "", line)) for _, line in file.lines("#!"))
    return [Include(path[1].strip('"')) for path in paths if path]


def hosts_of(file: ConfigFile) -> list[str]:
    """Returns the hosts named by conditional lines. "" means any other host."""
    hosts = list(dict.fromkeys(re.findall(r"^[ \t]*@\^?(\S+)", file.text, re.MULTILINE)))
    if len(hosts) > MAX_HOSTS:
        raise file.error(f"its conditional lines name more than {MAX_HOSTS} hosts")
    return hosts if len(hosts) > 1 else [*hosts, ""]


def _lines(file: ConfigFile, host: str) -> Iterator[tuple[int, str]]:
    """Yields the lines that apply to `host`. Included lines get the number of the `include`."""
    for number, line in file.lines("#!"):
        if condition := re.fullmatch(r"@(\^?)(\S+)\s*(.*)", line):
            line = condition[3] if (condition[2] == host) != bool(condition[1]) else ""

        if include := _INCLUDE.match(line):
            parts = file.parts.get(include[1].strip('"'), ())
            yield from ((number, text) for part in parts for _, text in _lines(part, host))
        else:
            yield number, line


def _parse(file: ConfigFile, host: str) -> Entry:
    blocks: list[list[Entry]] = [[]]
    defined = {"_INSTANCE": host or "node", "_PWD": "/etc/keepalived"}
    length = 0

    for number, line in _lines(file, host):
        if definition := re.fullmatch(r"\$(\w+)\s*=\s*(?!\s)(.*[^\\])", line):
            defined[definition[1]] = definition[2]
            continue
        uses = _MACRO.findall(line)
        length += len(line) + sum(len(defined.get(a or b, "")) for a, b in uses)
        check_expansion(file.name, length, "macros", number)
        line = _MACRO.sub(lambda use: defined.get(use[1] or use[2], use[0]), line)
        if line.startswith(("~", "$")):
            raise file.error(
                "only $NAME=VALUE macros are supported; expand this one by hand", number
            )

        entries: list[tuple[Entry, list[str]]] = []  # those of this line, with their words
        is_open = False  # the next word belongs to the last of them
        for word in _WORD.findall(line):
            if word == "{" and blocks[-1]:
                blocks.append([])
                blocks[-2][-1].block, is_open = blocks[-1], False
                check_depth(file.name, len(blocks), number)
            elif word == "}" and len(blocks) > 1:
                blocks.pop()
                is_open = False
            elif word == "{":
                raise file.error("unexpected {", number)
            elif word[0] in "#!":
                break
            elif is_open:
                entries[-1][1].append(word)
            else:
                blocks[-1].append(Entry(word))
                entries.append((blocks[-1][-1], []))
                is_open = True
        for entry, words in entries:
            entry.value = " ".join(words)

    for outer in blocks[:-1]:
        outer[-1].is_closed = False
    return Entry("", block=blocks[0])


# ---- adapting ----


def _adapt_lines(file: ConfigFile, parent: Entry, source_ip: str) -> None:
    """Makes the changes that depend only on a line's keyword."""
    replacement = {
        **dict.fromkeys(_SOURCES, (source_ip, Reason.ADDRESS)),
        "file": (f"/run/track-{PurePath(parent.value).name}", Reason.PATH),
        **({} if file.runs_commands else {"script": (CHECK, Reason.COMMAND)}),
    }
    parent.block = [entry for entry in parent if file.accepts(entry.name, entry.value, RULES)]

    for entry in parent:
        if entry.name in replacement:
            entry.value, reason = replacement[entry.name]
            file.mark_replaced(entry.name, reason)
        elif entry.name == "unicast_peer":  # see relocate_peers()
            file.mark_replaced(entry.name, Reason.PEERS)
        elif entry.block and entry.name not in _NAME_LISTS:
            _adapt_lines(file, entry, source_ip)
        elif not entry.block and entry.name.isidentifier():  # not an address
            file.record(entry.name, entry.value or True)


def _track_service(file: ConfigFile, root: Entry) -> None:
    """Replaces process tracking with a script, since a sandbox gets no process events."""
    for tracker in root.all("vrrp_track_process"):
        file.mark_replaced(tracker.name, Reason.COMMAND)
        tracker.name = "vrrp_script"
        tracker.block = [Entry("script", CHECK), *tracker.all("weight")]

    for owner in root:
        for use in owner.all("track_process"):
            use.name = "track_script"


class _Network:
    """Maps all instances onto the single test network, consistently across files."""

    def __init__(self) -> None:
        self.addresses: dict[object, int] = {}
        self._router_ids: dict[tuple[str, int], str] = {}

    def adapt(self, file: ConfigFile, root: Entry) -> None:
        original = [instance.get("virtual_router_id") for instance in instances(root)]
        unused = set(map(str, range(1, 256))) - {*original}
        seen: Counter[str] = Counter()
        for router_id, instance in zip(original, instances(root), strict=True):
            instance.set("interface", INTERFACE)
            for addresses in instance.all("virtual_ipaddress", "virtual_ipaddress_excluded"):
                file.mark_replaced(addresses.name, Reason.ADDRESS)
                if addresses.name == "virtual_ipaddress" and any(":" in a.name for a in addresses):
                    instance.set("version", 3)  # implied by IPv6
                replacement = dict.fromkeys(self._address(line.name) for line in addresses)
                addresses.block = list(map(Entry, replacement))

            seen[router_id] += 1
            if seen[router_id] > 1:  # same ID on another network
                free = unused - {*self._router_ids.values()}
                key = router_id, seen[router_id]
                if free and key not in self._router_ids:
                    self._router_ids[key] = min(free)
                instance.set("virtual_router_id", self._router_ids.get(key, ""))
                file.mark_replaced("virtual_router_id", Reason.ADDRESS)

    def _address(self, text: str) -> str:
        try:
            original = ipaddress.ip_address(text.strip('"').partition("/")[0])
        except ValueError:
            return text  # keepalived skips it with a warning
        index = self.addresses.setdefault(original, len(self.addresses))
        return f"{virtual_address(index)}/{PREFIX_BITS}"


def _main_instance(root: Entry) -> Entry | None:
    """Returns the instance that has the clients' address."""
    for instance in instances(root):
        blocks = instance.all("virtual_ipaddress", "virtual_ipaddress_excluded")
        if any(block.all(f"{virtual_address(0)}/{PREFIX_BITS}") for block in blocks):
            return instance
    return None


def _adapt_file(
    file: ConfigFile, host: str, network: _Network, source_ip: str
) -> tuple[Entry, Entry]:
    root = _parse(file, host)
    names = [instance.value for instance in instances(root)]
    advice = "give included files with --config, too"
    if not all(entry.is_closed for entry in root):
        advice = "a } is missing"
    if not names:
        raise file.error(f"it has no vrrp_instance; {advice}")
    if len({*names}) < len(names) and any(file.parts.values()):
        raise file.error(
            "a file that its `include` matches repeats a vrrp_instance. If that is the file of "
            "another node, specify a node for each, as in --config A:FILE --config B:FILE"
        )

    for path, parts in file.parts.items():
        if not parts:
            file.mark_missing_include("include", path)
    _adapt_lines(file, root, source_ip)
    _track_service(file, root)
    expected = (
        "the first address of the first node" if network.addresses else "a valid virtual_ipaddress"
    )
    network.adapt(file, root)

    if not (instance := _main_instance(root)):
        raise file.error(f"no vrrp_instance has {expected}; {advice}")
    return root, instance


def read(
    files: Sequence[ConfigFile], source_ip: str
) -> dict[ConfigFile, list[tuple[Entry, Entry]]]:
    """Returns the adapted configuration and main instance for each host of each file."""
    network = _Network()
    return {
        file: [_adapt_file(file, host, network, source_ip) for host in hosts_of(file)]
        for file in files
    }


def _peers(instance: Entry) -> list[str]:
    return [peer.name for block in instance.all("unicast_peer") for peer in block]


def relocate_peers(hosts: Sequence[tuple[ConfigFile, str]], index: int, root: Entry) -> None:
    """Maps each unicast_peer list in `root`, which read() has made of hosts[index]. `hosts` has
    the file and the conditional host of each node that the files describe."""
    originals = [instances(_parse(file, host)) for file, host in hosts]
    by_name = [{item.value: item for item in reversed(items)} for items in originals]
    for number, instance in enumerate(instances(root)):
        same = [items.get(instance.value, Entry("")) for items in by_name]
        same[index] = originals[index][number]
        listed = {peer for item in same for peer in _peers(item)}
        # Without a source address, a node is one of the hosts that its own list omits.
        names = [{_source(item)} if _source(item) else listed - {*_peers(item)} for item in same]
        names[index] = {_source(same[index]) or "-"}

        others = [peer for peer in _peers(instance) if peer not in names[index]]
        nodes = relocate([*names[index], *others], names) if len(hosts) > 1 else NODES
        if nodes is None:
            hosts[index][0].mark_replaced("unicast_peer", Reason.BEHAVIOUR)

        peers = [node for node in nodes or NODES if node != NODE] if others else [NODE]
        for block in instance.all("unicast_peer"):
            options = next((peer.value for peer in block), "")
            block.block = [Entry(address_of(node), options) for node in peers if IP and block.block]


# ---- file detection ----


def _has_blocks(file: ConfigFile) -> bool:
    """Also matches a file that has only `include` lines."""
    lines = [line for _, line in file.lines("#!")]
    return bool(_TOP_BLOCK.search(file.text)) or all(map(_INCLUDE.match, lines))


def _first_instances(file: ConfigFile) -> list[Entry]:
    return instances(_parse(file, hosts_of(file)[0]))


def _source(instance: Entry) -> str:
    return next(filter(None, map(instance.get, _SOURCES)), "")


def _identity(file: ConfigFile) -> dict[str, str]:
    """Returns {} for a file with conditional lines, which has one identity per host."""
    sources = filter(None, map(_source, _first_instances(file)))
    return {SOURCE_IP: next(sources, "")} if len(hosts_of(file)) == 1 else {}


def _address(file: ConfigFile) -> dict[str, str]:
    """The files of a master and of a backup may differ only in the state or the priority."""
    root = _parse(file, hosts_of(file)[0])
    ranks = (
        f"{item.get('state', 'BACKUP')} {item.get('priority', '100')}" for item in instances(root)
    )
    return {
        "router_id": " ".join(block.get("router_id") for block in root.all("global_defs")),
        "state and priority": " ".join(ranks),
        "unicast_peer": " ".join(sorted(_unicast(file)[1])),
    }


def _unicast(file: ConfigFile) -> tuple[str, set[str]]:
    """Returns the source address, if any, and the peers of the first unicast instance."""
    for instance in _first_instances(file):
        if peers := {*_peers(instance)}:
            return _source(instance), peers
    return "", set()


def count_hosts(files: Sequence[ConfigFile]) -> int:
    """Returns the number of nodes in the files' unicast_peer blocks, or 0."""
    lists = [(source, peers) for source, peers in map(_unicast, files) if peers]
    hosts = {host for source, peers in lists for host in (source, *peers)}
    return len(hosts - {""} if len(lists) > 1 else hosts)


SOURCE_IP = _SOURCES[0]
KEEPALIVED_FILE = FileKind(
    "keepalived.conf",
    matches=_has_blocks,
    source="cat /etc/keepalived/keepalived.conf",
    identity=_identity,
    address=_address,
    includes=_includes,
)
