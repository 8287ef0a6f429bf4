"""Reads and writes corosync.conf. Settings have dotted names, as for corosync-cmapctl."""

import re
from collections.abc import Iterator, Mapping
from dataclasses import dataclass, field
from itertools import groupby

from ringleader.assignment import FileKind, Member
from ringleader.config import ConfigFile, Reason, Rules, specific_host
from ringleader.user_files import check_depth, check_name

Settings = dict[str, str]

RULES = Rules(
    replaced={
        Reason.ADDRESS: "totem.ip_version nodelist.node.ring0_addr",
        Reason.PEERS: "nodelist.node.name quorum.device.net.host",
        Reason.CERTIFICATE: "quorum.device.net.tls",
        Reason.PROCESS: "logging system",
    },
    dropped={
        Reason.BEHAVIOUR: "*.ring[1-9]_addr totem.rrp_* resources",
        Reason.ADDRESS: "*addr *.mcastport *.port *.broadcast *.force_ip_version "
        "*.ringnumber totem.nodeid totem.netmtu totem.knet_mtu nozzle",
        Reason.CERTIFICATE: "totem.secauth totem.crypto_* totem.key* *.nss_db_dir",
        Reason.COMMAND: "quorum.device.heuristics.*",
        Reason.PROCESS: "uidgid qb",
    },
    secrets="totem.key",
)


@dataclass
class Corosync:
    """The accepted settings of a user's file."""

    settings: Settings = field(default_factory=dict)
    nodes: list[Settings] = field(default_factory=list)  # one per nodelist entry
    names: list[str] = field(default_factory=list)  # the original node names
    addresses: set[str] = field(default_factory=set)  # and their addresses


def _sections(file: ConfigFile) -> list[tuple[str, Settings]]:
    """Returns each section's prefix, such as "totem.interface.", and its direct settings."""
    sections: list[tuple[str, Settings]] = [("", {})]
    opened = sections.copy()

    for number, line in file.lines():
        name, colon, value = line.partition(":")
        prefix, settings = opened[-1]
        check_name(file.name, len(prefix + name), number)
        if "{" in name:
            sections.append((f"{prefix}{name.partition('{')[0].strip()}.", {}))
            opened.append(sections[-1])
            check_depth(file.name, len(opened), number)
        elif line.startswith("}") and len(opened) > 1:
            opened.pop()
        elif colon and "." not in name:
            settings[name.strip()] = value.strip()
        else:
            raise file.error("expected `NAME: VALUE`, `SECTION {` or its `}`", number)

    if len(opened) > 1:
        raise file.error("a } is missing")
    return sections


def read(file: ConfigFile) -> Corosync:
    result = Corosync()
    for prefix, settings in _sections(file):
        if not file.accepts(prefix.partition(".")[0], None, RULES):
            continue

        if prefix == "nodelist.node.":
            result.names.append(settings.get("name", settings.get("ring0_addr", "")))
            result.addresses.add(settings.get("ring0_addr", ""))
            result.nodes.append(file.filter(settings, RULES, prefix))
        elif settings.get("linknumber", settings.get("ringnumber", "0")) != "0":
            file.mark_dropped("totem.interface (further links)", Reason.BEHAVIOUR)
        else:
            unused = {
                name: value
                for name, value in settings.items()
                if value in ("off", "none")
                and re.fullmatch(r"secauth|crypto_.*|tls|rrp_mode", name)
            }
            kept = unused | file.filter(
                {name: settings[name] for name in settings if name not in unused}, RULES, prefix
            )
            result.settings |= {prefix + name: value for name, value in kept.items()}
    return result


def lines(settings: Mapping[str, object]) -> Iterator[str]:
    """Yields the lines of a file. A suffix such as `node#1` separates same-named sections."""
    for section, names in groupby(sorted(settings), lambda name: name.partition(".")[0]):
        if section in settings:
            yield f"{section}: {settings[section]}"
        else:
            yield f"{section.partition('#')[0]} {{"
            yield from lines({name.partition(".")[2]: settings[name] for name in names})
            yield "}"


def _address(file: ConfigFile) -> dict[str, str]:
    """Only Corosync 1 and 2 have node-specific files."""
    hosts = (settings.get("bindnetaddr") for _, settings in _sections(file))
    return {"bindnetaddr": " ".join(filter(None, map(specific_host, hosts)))}


def _members(file: ConfigFile) -> list[Member]:
    """Ignores a single-node list, which is the package's example."""
    sections = _sections(file)
    count = sum(prefix == "nodelist.node." for prefix, _ in sections)
    has_device = any(prefix == "quorum.device." and settings for prefix, settings in sections)
    return members(count, has_device) if count > 1 else []


def members(count: int, has_device: bool) -> list[Member]:
    return [Member()] * count + [Member(kind="witness")] * has_device


COROSYNC_CONF = FileKind(
    "corosync.conf",
    matches=lambda file: re.search(r"(?m)^[ \t]*(totem|nodelist|quorum)\s*\{", file.text),
    source="cat /etc/corosync/corosync.conf",
    address=_address,
    members=_members,
)
