"""Reads keepalived.conf, and fits it to our nodes."""

from __future__ import annotations

import ipaddress
import re
from collections.abc import Iterator, Sequence
from dataclasses import dataclass
from fnmatch import fnmatchcase
from pathlib import PurePath

from ringleader.config import ConfigFile, Reason, Rules
from ringleader.node import IP, PEERS, address_of
from ringleader.shared.address import INTERFACE, PREFIX_BITS, SERVICE_CHECK, virtual_address

CHECK = f'"{SERVICE_CHECK}"'
DEEPEST_BLOCK = 10

RULES = Rules(
    replaced={
        Reason.ADDRESS: "interface",
        Reason.PATH: "vrrp_notify_fifo",
        Reason.PROCESS: "script_user",
    },
    left_out={
        Reason.ADDRESS: "static_* virtual_routes virtual_rules track_interface default_interface "
        "linkbeat_* garp_group vrf use_ipvlan native_ipv6 vrrp_mcast_group* mcast_dst_ip",
        Reason.SERVICE: "virtual_server* lvs_* smtp_* notification_email* bfd_instance track_bfd "
        "*snmp* enable_traps *dbus*",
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
_INCLUDE = re.compile(r"^[ \t]*include[rmwba]?[ \t]+(\S+)", re.MULTILINE)
_NAME_LISTS = ("group", "track_script", "track_process")  # their lines begin with no keyword


@dataclass
class Entry:
    """A line, with the block that it opens, if any. A whole file is an entry without a name."""

    name: str
    value: str = ""
    block: list[Entry] | None = None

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
            yield from [line] if entry.block is None else [f"{line} {{", *entry.lines(), "}"]


def instances(root: Entry) -> list[Entry]:
    return root.all("vrrp_instance")


# ---- parsing ----


def _included(pattern: str, files: Sequence[ConfigFile]) -> list[ConfigFile]:
    name = PurePath(pattern.strip('"')).name
    return [one for one in files if fnmatchcase(one.name, name) and not _INCLUDE.search(one.text)]


def _hosts(file: ConfigFile) -> list[str]:
    """Returns the hosts that conditional lines tell apart. "" is any other."""
    hosts = list(dict.fromkeys(re.findall(r"^[ \t]*@\^?(\S+)", file.text, re.MULTILINE)))
    return hosts if len(hosts) > 1 else [*hosts, ""]


def _lines(file: ConfigFile, host: str, files: Sequence[ConfigFile]) -> Iterator[tuple[int, str]]:
    """Yields the lines that count on this host. Included ones have the number of the `include`."""
    for number, line in file.lines("#!"):
        if condition := re.fullmatch(r"@(\^?)(\S+)\s*(.*)", line):
            line = condition[3] if (condition[2] == host) != bool(condition[1]) else ""

        if not (include := _INCLUDE.match(line)):
            yield number, line
        elif parts := _included(include[1], files):
            yield from ((number, text) for part in parts for _, text in _lines(part, host, ()))
        else:
            file.leave_out("include", Reason.PATH)


def _parse(file: ConfigFile, host: str, files: Sequence[ConfigFile]) -> Entry:
    blocks: list[list[Entry]] = [[]]
    defined = {"_INSTANCE": host or "node", "_PWD": "/etc/keepalived"}

    for number, line in _lines(file, host, files):
        if definition := re.fullmatch(r"\$(\w+)\s*=\s*(.*[^\\])", line):
            defined[definition[1]] = definition[2]
            continue
        line = re.sub(
            r"\$\{(\w+)\}|\$(\w+)", lambda use: defined.get(use[1] or use[2], use[0]), line
        )
        if line.startswith(("~", "$")):
            raise file.error(
                "of macros, only $NAME=VALUE is understood; write this one out", number
            )

        entry = None
        for word in _WORD.findall(line):
            if word == "{" and blocks[-1] and len(blocks) < DEEPEST_BLOCK:
                blocks.append([])
                blocks[-2][-1].block, entry = blocks[-1], None
            elif word == "}" and len(blocks) > 1:
                blocks.pop()
                entry = None
            elif word in ("{", "}"):
                raise file.error(f"unexpected {word}", number)
            elif word[0] in "#!":
                break
            elif entry:
                entry.value = f"{entry.value} {word}".lstrip()
            else:
                blocks[-1].append(entry := Entry(word))

    if len(blocks) > 1:
        raise file.error("a } is missing")
    return Entry("", block=blocks[0])


# ---- fitting ----


def _fit_lines(file: ConfigFile, parent: Entry) -> None:
    """Makes the changes that depend only on a line's keyword."""
    ours = {
        "unicast_src_ip": (IP, Reason.ADDRESS),
        "mcast_src_ip": (IP, Reason.ADDRESS),
        "file": (f"/run/track-{PurePath(parent.value).name}", Reason.PATH),
        **({} if file.runs_commands else {"script": (CHECK, Reason.COMMAND)}),
    }
    parent.block = [entry for entry in parent if file.keeps(entry.name, entry.value, RULES)]

    for entry in parent:
        if entry.name in ours:
            entry.value, reason = ours[entry.name]
            file.replace(entry.name, reason)
        elif entry.name == "unicast_peer":
            entry.block = [Entry(address_of(peer)) for peer in PEERS] if IP else []
            file.replace(entry.name, Reason.PEERS)
        elif entry.block and entry.name not in _NAME_LISTS:
            _fit_lines(file, entry)


def _track_service(file: ConfigFile, root: Entry) -> None:
    """A sandbox gets no events about processes from the kernel, so a script has to look."""
    for tracker in root.all("vrrp_track_process"):
        file.replace(tracker.name, Reason.COMMAND)
        tracker.name = "vrrp_script"
        tracker.block = [Entry("script", CHECK), *tracker.all("weight")]

    for owner in root:
        for use in owner.all("track_process"):
            use.name = "track_script"


class _Network:
    """Puts all instances on our one network, in the same way for all files."""

    def __init__(self) -> None:
        self._addresses: dict[object, int] = {}
        self._router_ids: dict[tuple[str, int], str] = {}

    def fit(self, file: ConfigFile, root: Entry) -> None:
        theirs = [instance.get("virtual_router_id") for instance in instances(root)]
        for index, instance in enumerate(instances(root)):
            instance.set("interface", INTERFACE)
            for addresses in instance.all("virtual_ipaddress", "virtual_ipaddress_excluded"):
                file.replace(addresses.name, Reason.ADDRESS)
                if addresses.name == "virtual_ipaddress" and any(":" in a.name for a in addresses):
                    instance.set("version", 3)  # IPv6 has implied it
                ours = dict.fromkeys(self._address(file, line.name) for line in addresses)
                addresses.block = list(map(Entry, ours))

            if earlier := theirs[:index].count(theirs[index]):  # those were on other networks
                free = set(map(str, range(1, 256))) - {*theirs, *self._router_ids.values()}
                key = theirs[index], earlier
                instance.set(
                    "virtual_router_id", self._router_ids.setdefault(key, min(free, default=""))
                )
                file.replace("virtual_router_id", Reason.ADDRESS)

    def _address(self, file: ConfigFile, text: str) -> str:
        try:
            theirs = ipaddress.ip_address(text.strip('"').partition("/")[0])
        except ValueError:
            raise file.error("virtual_ipaddress has a line that is no IP address") from None
        index = self._addresses.setdefault(theirs, len(self._addresses))
        return f"{virtual_address(index)}/{PREFIX_BITS}"


def _main_instance(root: Entry) -> Entry | None:
    """Returns the instance that has the clients' address."""
    for instance in instances(root):
        blocks = instance.all("virtual_ipaddress", "virtual_ipaddress_excluded")
        if any(block.all(f"{virtual_address(0)}/{PREFIX_BITS}") for block in blocks):
            return instance
    return None


def read(files: Sequence[ConfigFile]) -> list[tuple[ConfigFile, Entry, Entry]]:
    """Returns for each of the user's hosts its file, what is made of it, and the main instance."""
    patterns = [pattern for file in files for pattern in _INCLUDE.findall(file.text)]
    parts = [part for pattern in patterns for part in _included(pattern, files)]
    network = _Network()
    hosts: list[tuple[ConfigFile, Entry, Entry]] = []

    for file in (file for file in files if file not in parts):
        for host in _hosts(file):
            root = _parse(file, host, files)
            if not instances(root):
                raise file.error("it has no vrrp_instance; give included files with --config, too")
            _fit_lines(file, root)
            _track_service(file, root)
            network.fit(file, root)

            if not (instance := _main_instance(root)):
                whose = f"the first address of {files[0].name}" if hosts else "a virtual_ipaddress"
                raise file.error(f"no vrrp_instance has {whose}")
            hosts.append((file, root, instance))
    return hosts
