"""Maps the user's lists of peers, such as seeds, to the test's nodes."""

import re
from collections.abc import Collection, Mapping, Sequence

from ringleader.node import MEMBERS, NODES

_IP_ADDRESS = re.compile(r"[\d.]+\.\d+|.*:.*")


def host_key(address: str) -> str:
    """Returns an IP address, or the first label of a host name, without scheme and port."""
    host = re.sub(r"^\w+://|:\d+/?$", "", address).lower()
    return host if _IP_ADDRESS.fullmatch(host) else host.partition(".")[0]


def relocate(hosts: Sequence[str], names: Sequence[Collection[str]]) -> list[str] | None:
    """Returns the nodes that stand for `hosts`. An empty or partial list stays so, and a list of
    all the user's nodes also gets those that the test adds.

    `names` has the names and addresses of each node that the files describe, in node order. With
    one entry, the file is a template, and any other node can stand for a host that it does not name
    as its own. Returns None if the files do not say which nodes are meant. The caller then uses all
    nodes, and marks the setting with Reason.BEHAVIOUR."""
    keys = [set(map(host_key, item)) for item in names]
    owners = {host: [i for i, item in enumerate(keys) if host_key(host) in item] for host in hosts}
    found = {indexes[0] for indexes in owners.values() if len(indexes) == 1}
    unknown = [host for host, indexes in owners.items() if len(indexes) != 1]

    if len(names) == 1:
        if len(owners) >= len(MEMBERS):
            return list(NODES)
        if names[0] and unknown and len(owners) == 1:  # this may be an alias of its own host
            return None
        first = 1 if names[0] else 0
        found.update(range(first, first + len(unknown)))
    elif len(found) == len(names):
        return list(NODES)
    elif unknown:
        others = (item for i, item in enumerate(keys) if i not in found)
        is_foreign = all(any(map(_IP_ADDRESS.fullmatch, item)) for item in others) and any(
            _IP_ADDRESS.fullmatch(host_key(host)) and not owners[host] for host in unknown
        )
        return None if is_foreign or len(owners) < len(names) else list(NODES)

    # If -n has left out all of these nodes, the list must not become empty.
    return [node for i, node in enumerate(NODES) if i in found] or list(NODES if hosts else ())


def joining_order(seeds: Mapping[str, Collection[str]], founder: str = "") -> list[str]:
    """Orders the nodes of a new cluster so that each follows one of its seeds, where possible. The
    first one founds the cluster."""

    def reached_from(first: str) -> list[str]:
        order = [first]
        for known in order:
            order += [node for node in seeds if known in seeds[node] and node not in order]
        return order

    order = max(map(reached_from, [founder] if founder else seeds), key=len)
    return order + [node for node in seeds if node not in order]
