"""The clients by which ringleader measures downtime, lost writes and stale reads."""

from abc import ABC, abstractmethod
from collections.abc import Callable, Iterable, Sequence
from typing import Protocol

from ringleader.errors import Failed, Refused, attempt
from ringleader.network import Reconnector
from ringleader.node import MEMBERS, MEMBERS_LOCAL_FIRST, NODE


class Client(ABC):
    """One runs beside each member, and one outside. It is made before the servers are up, so it
    connects only when it is used. Its methods raise failures, and must not wait for ever."""

    @abstractmethod
    def write(self, number: int) -> str | None:
        """Stores a number, and returns once that is acknowledged: the name or address of the node
        that has done so, or None if it cannot know. Refused means that nothing was stored."""

    def read(self) -> Iterable[int]:
        """Returns all stored numbers, each as often as its write was carried out. It must fail
        rather than answer from a copy that may be behind. Only a system without `stores_data`
        needs no such method."""
        raise NotImplementedError

    def lookup(self, number: int) -> tuple[bool, str | None]:
        """For a system with `has_lookup`: reads as an application would. Returns whether the number
        is there, and the node that has said so or None."""
        raise NotImplementedError


class Connection(Protocol):
    """A connection to one server, or to a proxy before it."""

    def is_primary(self) -> bool: ...

    def node(self) -> str | None:
        """Returns the name or address of the member at the other end."""

    def put(self, number: int) -> None: ...

    def has(self, number: int) -> bool: ...

    def numbers(self) -> Iterable[int]: ...


class PrimaryClient(Client):
    """Tries the hosts in turn, and stays with the first primary until a request fails."""

    def __init__(self, connect: Callable[[str], Connection], hosts: Sequence[str]) -> None:
        self.connect = connect
        self._local = Reconnector(connect, [NODE])
        self._primary = Reconnector(self.connect_to_primary, hosts)

    def connect_to_primary(self, host: str) -> Connection:
        server = self.connect(host)
        if not server.is_primary():
            raise Refused("it is not the primary")
        return server

    def write(self, number: int) -> str | None:
        with self._primary as server:
            node = server.node()
            server.put(number)
        return node

    def is_local_primary(self) -> bool:
        with self._local as server:
            return server.is_primary()

    def lookup(self, number: int) -> tuple[bool, str | None]:
        """It asks the server on this node whenever that claims to be the primary."""
        is_local = NODE in MEMBERS and attempt(self.is_local_primary)
        with self._local if is_local else self._primary as server:
            if not is_local and not server.is_primary():
                raise Refused("it is no longer the primary")
            return server.has(number), server.node()

    def read(self) -> Iterable[int]:
        """It fails while there are two primaries: nobody knows whose data lasts."""
        servers = (attempt(self.connect, host) for host in MEMBERS_LOCAL_FIRST)
        primaries = [server for server in servers if server and attempt(server.is_primary)]
        if len(primaries) != 1:
            raise Failed(f"{len(primaries)} primaries answer")
        return primaries[0].numbers()
