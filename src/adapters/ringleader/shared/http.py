"""A minimal JSON-over-HTTP client."""

import json
import ssl
from collections.abc import Mapping
from functools import cache
from http.client import HTTPConnection, HTTPException, HTTPSConnection
from typing import Any

from ringleader.errors import Failed, error_message
from ringleader.network import Reconnector


class HttpError(Failed):
    """A response with a `status` of 300 or more. `reply` is the body, as from http_request()."""

    def __init__(self, status: int, reply: Any) -> None:
        super().__init__(f"HTTP {status}: {reply}")
        self.status = status
        self.reply = reply


@cache
def _link(
    host: str, port: int, timeout_s: float, tls: ssl.SSLContext | None
) -> Reconnector[HTTPConnection]:
    def connect(host: str) -> HTTPConnection:
        connection = (
            HTTPSConnection(host, port, timeout=timeout_s, context=tls)
            if tls
            else HTTPConnection(host, port, timeout=timeout_s)
        )
        connection.connect()
        return connection

    return Reconnector(connect, [host])


def http_request(
    host: str,
    port: int,
    path: str,
    body: object = None,
    *,
    method: str = "",
    headers: Mapping[str, str] | None = None,
    timeout_s: float = 1,
    tls: ssl.SSLContext | None = None,
) -> Any:
    """Sends a GET, or a POST with `body` as JSON, on a persistent connection. Returns the response
    body, parsed if it is a JSON object or list. Raises HttpError, Refused if it cannot connect, or
    another failure."""
    content = None if body is None else json.dumps(body)
    method = method or ("POST" if content else "GET")
    try:
        with _link(host, port, timeout_s, tls) as connection:
            connection.request(method, path, content, headers or {})
            response = connection.getresponse()
            text = response.read().decode(errors="replace").strip()
        reply = json.loads(text) if text.startswith(("{", "[")) else text
    except (HTTPException, json.JSONDecodeError) as error:
        raise Failed(error_message(error)) from error

    if response.status >= 300:
        raise HttpError(response.status, reply)
    return reply
