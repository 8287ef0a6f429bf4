"""An HTTP health check for proxies in front of a database, like the usual xinetd script."""

import threading
from collections.abc import Callable
from http import HTTPStatus
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer

from ringleader.errors import attempt
from ringleader.haproxy import STAND_IN_CHECK_PORT
from ringleader.membership import registered_as
from ringleader.node import NODE

CHECK_PORT = STAND_IN_CHECK_PORT


def serve_health_check(accepts_clients: Callable[[], bool]) -> None:
    """Serves in the background if there is a proxy. `accepts_clients` must be thread-safe."""

    class Handler(BaseHTTPRequestHandler):
        def handle(self) -> None:
            attempt(super().handle)  # HAProxy resets its connections

        def do_HEAD(self) -> None:
            status = HTTPStatus.OK if attempt(accepts_clients) else HTTPStatus.SERVICE_UNAVAILABLE
            self.send_response_only(status)
            self.end_headers()

        do_GET = do_OPTIONS = do_HEAD  # noqa: N815

    if registered_as("proxy"):
        server = ThreadingHTTPServer((NODE, CHECK_PORT), Handler)
        threading.Thread(target=server.serve_forever, daemon=True).start()
