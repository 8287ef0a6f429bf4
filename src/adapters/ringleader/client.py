"""Clients that measure downtime, lost writes and stale reads."""

from abc import ABC, abstractmethod
from collections.abc import Callable, Iterable, Sequence
from typing import Protocol

from ringleader.errors import Failed, Refused, attempt
from ringleader.network import Reconnector
from ringleader.node import MEMBERS, MEMBERS_LOCAL_FIRST, NODE


class Client(ABC):
    """A test client. One instance runs on each member, and one on an external host, which has no
    server at localhost. Connect to node.CLIENT_HOSTS.

    It is created before the servers are up, so it must connect lazily. Methods must time out, and
    report errors by raising a failure, such as OSError or Failed."""

    @abstractmethod
    def write(self, number: int) -> str | None:
        """Stores `number`. Returns the name or address of the acknowledging node, or None if
        unknown. Raises Refused if the write certainly had no effect."""

    def read(self) -> Iterable[int]:
        """Returns all stored numbers, once per applied write. Must fail rather than return stale
        data. Required if the system sets `stores_data`."""
        raise NotImplementedError

    def lookup(self, number: int) -> tuple[bool, str | None]:
        """Reads `number` as an application would. Returns whether it was found, and the responding
        node or None. Required if the system sets `has_lookup`."""
        raise NotImplementedError


class Connection(Protocol):
    """A connection to a server or its proxy."""

    def is_primary(self) -> bool: ...

    def node(self) -> str | None:
        """Returns the name or address of the connected member."""

    def put(self, number: int) -> None: ...

    def has(self, number: int) -> bool: ...

    def numbers(self) -> Iterable[int]: ...


class PrimaryClient(Client):
    """Tries the hosts sequentially, and uses the first primary until a request fails."""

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
        """Reads from the local server if it claims to be the primary."""
        is_local = NODE in MEMBERS and attempt(self.is_local_primary)
        with self._local if is_local else self._primary as server:
            if not is_local and not server.is_primary():
                raise Refused("it is no longer the primary")
            return server.has(number), server.node()

    def read(self) -> Iterable[int]:
        """Fails unless there is exactly one primary, since either of two could lose its data."""
        servers = (attempt(self.connect, host) for host in MEMBERS_LOCAL_FIRST)
        primaries = [server for server in servers if server and attempt(server.is_primary)]
        if len(primaries) != 1:
            raise Failed(f"{len(primaries)} primaries answer")
        return primaries[0].numbers()
