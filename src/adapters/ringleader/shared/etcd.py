"""Manages etcd members, for the etcd adapter and for systems that use etcd as a store."""

import socket
from collections.abc import Callable, Iterable, Mapping, Sequence
from typing import Any, TypeVar

from ringleader.errors import wait_until
from ringleader.network import Reconnector
from ringleader.node import NODE, PEERS, WAS_READY
from ringleader.shared.http import http_request

T = TypeVar("T")

CLIENT_PORT = 2379
PEER_PORT = 2380

# etcdctl uses the local member by default, and rejects --endpoints if this variable is set.
ETCDCTL_VARIABLES = {"ETCDCTL_ENDPOINTS": None}


def peer_url(node: str) -> str:
    return f"http://{node}:{PEER_PORT}"


def initial_cluster(nodes: Iterable[str]) -> str:
    return ",".join(f"{node}={peer_url(node)}" for node in nodes)


def member_settings(initial_members: Iterable[str]) -> dict[str, str]:
    """Returns the node-specific etcd settings, except data-dir."""
    return {
        "name": NODE,
        "initial-cluster": initial_cluster(initial_members),
        "listen-peer-urls": f"http://0.0.0.0:{PEER_PORT}",
        "listen-client-urls": f"http://0.0.0.0:{CLIENT_PORT}",
        "initial-advertise-peer-urls": peer_url(NODE),
        "advertise-client-urls": f"http://{NODE}:{CLIENT_PORT}",
    }


def _serves_peers(node: str) -> bool:
    """Avoids http_request(), whose library would stay in the memory of `start`."""
    with socket.create_connection((node, PEER_PORT), timeout=1) as peer:
        peer.sendall(b"GET /version HTTP/1.0\r\n\r\n")
        return bool(peer.recv(1))


def wait_for_turn(initial_members: Sequence[str]) -> None:
    """Starts the members of a new cluster one by one. Each asks the others whether the cluster
    exists, and waits a second for every one that is listening but still asking, too."""
    if not WAS_READY and NODE in initial_members[1:]:
        previous = initial_members[initial_members.index(NODE) - 1]
        wait_until(lambda: _serves_peers(previous), timeout_s=2, every_s=0.01)


def as_flags(settings: Mapping[str, object]) -> list[str]:
    return [f"--{name}={value}" for name, value in settings.items()]


def gateway_request(host: str, path: str, timeout_s: float = 5, **body: object) -> Any:
    """Sends a request to etcd's JSON gateway."""
    return http_request(host, CLIENT_PORT, f"/v3/{path}", body, timeout_s=timeout_s)


def change_members(change: Callable[[str], T], hosts: Iterable[str]) -> T:
    """Retries change(host) for 15 s, and raises the last error. etcd rejects changes until its
    members have been connected for 5 s, or a learner has caught up."""
    link = Reconnector(str, hosts)

    def at_next_host() -> T:
        with link as host:
            return change(host)

    return wait_until(at_next_host, timeout_s=15, every_s=0.5) or at_next_host()


def replace_etcd_member(others: Iterable[str] = PEERS) -> list[str]:
    """Removes and re-adds this node's etcd member via `others`. Returns its startup flags."""

    def replace(host: str) -> Any:
        for member in gateway_request(host, "cluster/member/list", timeout_s=1)["members"]:
            if peer_url(NODE) in member["peerURLs"]:
                gateway_request(host, "cluster/member/remove", ID=member["ID"])
        return gateway_request(host, "cluster/member/add", peerURLs=[peer_url(NODE)])["members"]

    return joining_flags(map(node_of, change_members(replace, others)))


def node_of(member: Mapping[str, Any]) -> str:
    """Returns a member's node by its peer URL, since an unstarted member has no name."""
    return str(member["peerURLs"][0]).partition("//")[2].partition(":")[0]


def joining_flags(nodes: Iterable[str]) -> list[str]:
    cluster = initial_cluster(nodes)
    return as_flags({"initial-cluster": cluster, "initial-cluster-state": "existing"})
