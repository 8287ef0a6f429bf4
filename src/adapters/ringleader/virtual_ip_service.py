"""A stand-in for the service behind a virtual IP, such as HAProxy. Replies with its node's name:
over UDP to our clients, and over HTTP to applications.
"""

import os
import socket
import threading
from contextlib import suppress
from http import HTTPStatus
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer

ADDRESS = "10.77.0.250"
PORT = 7000

_IP_FREEBIND = 15
_NAME = os.getenv("NODE", "").encode()


class Handler(BaseHTTPRequestHandler):
    protocol_version = "HTTP/1.1"

    def do_GET(self) -> None:
        body = _NAME + b"\n"
        self.send_response_only(HTTPStatus.OK)
        self.send_header("Content-Length", str(len(body)))
        self.end_headers()
        self.wfile.write(body)

    def handle(self) -> None:
        with suppress(OSError):
            super().handle()


def main() -> None:
    service = socket.socket(type=socket.SOCK_DGRAM)
    service.setsockopt(socket.IPPROTO_IP, _IP_FREEBIND, 1)
    service.bind((ADDRESS, PORT))

    web = ThreadingHTTPServer(("", PORT), Handler)
    threading.Thread(target=web.serve_forever, daemon=True).start()

    while True:
        with suppress(OSError):
            service.sendto(_NAME, service.recvfrom(64)[1])


if __name__ == "__main__":
    main()
