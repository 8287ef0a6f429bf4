"""A minimal JSON-over-HTTP client."""

import json
import threading
from collections.abc import Mapping
from functools import cache
from typing import TYPE_CHECKING, Any

from ringleader.errors import Failed, error_message
from ringleader.library import Library
from ringleader.network import Reconnector

if TYPE_CHECKING:
    from ssl import SSLContext

_http = Library("http.client")  # with ssl and email it takes 3 MB, and `start` seldom needs it


class HttpError(Failed):
    """A response with a `status` of 300 or more. `reply` is the body, as from http_request()."""

    def __init__(self, status: int, reply: Any) -> None:
        super().__init__(f"HTTP {status}: {reply}")
        self.status = status
        self.reply = reply


def _new_link(host: str, port: int, timeout_s: float, tls: "SSLContext | None") -> Reconnector[Any]:
    def connect(host: str) -> Any:
        connection = (
            _http.HTTPSConnection(host, port, timeout=timeout_s, context=tls)
            if tls
            else _http.HTTPConnection(host, port, timeout=timeout_s)
        )
        connection.connect()
        return connection

    return Reconnector(connect, [host])


class _Links(threading.local):
    """Each thread has its own connections, which are closed when it ends."""

    def __init__(self) -> None:
        self.get = cache(_new_link)


_links = _Links()


def http_request(
    host: str,
    port: int,
    path: str,
    body: object = None,
    *,
    method: str = "",
    headers: Mapping[str, str] | None = None,
    timeout_s: float = 1,
    tls: "SSLContext | None" = None,
) -> Any:
    """Sends a GET, or a POST with `body` as JSON, on a persistent connection. Returns the response
    body, parsed if it is a JSON object or list. Raises HttpError, Refused if it cannot connect, or
    another failure."""
    content = None if body is None else json.dumps(body)
    method = method or ("POST" if content else "GET")
    try:
        with _links.get(host, port, timeout_s, tls) as connection:
            connection.request(method, path, content, headers or {})
            response = connection.getresponse()
            text = response.read().decode(errors="replace").strip()
        reply = json.loads(text) if text.startswith(("{", "[")) else text
    except (_http.HTTPException, json.JSONDecodeError) as error:
        raise Failed(error_message(error)) from error

    if response.status >= 300:
        raise HttpError(response.status, reply)
    return reply
