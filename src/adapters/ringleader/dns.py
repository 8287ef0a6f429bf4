"""A minimal DNS server for a program that ignores /etc/hosts, which is all that a node has."""

import socket
import struct
import threading
from contextlib import suppress
from typing import NoReturn

from ringleader.errors import attempt

_HEADER = struct.Struct("!2s5H")  # the ID, the flags, and the number of records in each section
_RESPONSE_FLAGS = 0x8580  # authoritative, with recursion desired and available
_NXDOMAIN = 3
_TYPE_A = b"\0\1"
# The name of the question, type A, class IN, a TTL of 0 and four bytes of data.
_RECORD_START = struct.pack("!3HIH", 0xC000 | _HEADER.size, 1, 1, 0, 4)


def respond(query: bytes) -> bytes:
    """Returns the response to a query for one name, as the C library resolves it now."""
    labels, end = [], _HEADER.size
    while length := query[end]:
        labels.append(query[end + 1 : end + 1 + length].decode())
        end += 1 + length

    address = attempt(socket.gethostbyname, ".".join(labels))
    wants_address = query[end + 1 : end + 3] == _TYPE_A
    record = _RECORD_START + socket.inet_aton(address) if address and wants_address else b""
    flags = _RESPONSE_FLAGS | (0 if address else _NXDOMAIN)
    header = _HEADER.pack(query[:2], flags, 1, bool(record), 0, 0)
    return header + query[_HEADER.size : end + 5] + record


def serve_in_background(address: tuple[str, int]) -> None:
    """Answers UDP queries until this process exits."""
    server = socket.socket(type=socket.SOCK_DGRAM)
    server.bind(address)

    def serve() -> NoReturn:
        while True:
            query, client = server.recvfrom(512)
            with suppress(IndexError, ValueError, OSError):  # a malformed query gets no response
                server.sendto(respond(query), client)

    threading.Thread(target=serve, daemon=True).start()
