"""Persistent connections that reconnect after an error."""

import socket
from collections.abc import Callable, Iterable
from typing import Generic, TypeVar

from ringleader.errors import Refused, attempt, failures

C = TypeVar("C")


class Reconnector(Generic[C]):
    """A cached connection to one of several hosts: `with reconnector as connection: ...`.

    A failure in connect(host) is raised as Refused. After any exception the connection is closed,
    and the next use tries the next host."""

    def __init__(self, connect: Callable[[str], C], hosts: Iterable[str]) -> None:
        self._connect = connect
        self._hosts = list(hosts)
        self._connection: C | None = None

    @property
    def host(self) -> str:
        return self._hosts[0]

    def __enter__(self) -> C:
        if self._connection is None:
            host = self.host
            try:
                self._connection = self._connect(host)
            except failures() as error:
                self.next_host()
                raise Refused(f"{host}: {error}") from error
        return self._connection

    def __exit__(self, kind: type[BaseException] | None, *_: object) -> None:
        if kind:
            self.next_host()

    def next_host(self) -> None:
        if close := getattr(self._connection, "close", None):
            attempt(close)
        self._connection = None
        self._hosts.append(self._hosts.pop(0))


def is_listening(host: str, port: int) -> bool:
    try:
        socket.create_connection((host, port), timeout=1).close()
    except OSError:
        return False
    return True
