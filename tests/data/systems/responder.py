#!/usr/bin/env python3
# system: A responder
# ports: 7000=requests
# client: none
# failover: 1s
"""A system that starts at once, and tells a test what its nodes experience. A always leads.

Besides the verbs of an adapter, it has those of a client, which print a reply or an error's name:

    ask HOST REQUEST [TIMEOUT_S]   one of REQUESTS, over TCP
    tell HOST WORD                 a datagram, which the request `heard` lists
    hold HOST                      connects, and says how the connection ends
"""

import contextlib
import errno
import os
import socket
import sys
import threading
import time
from pathlib import Path

PORT = 7000
heard = []


def append():
    with open("journal", "ab", buffering=0) as journal:
        journal.write(b"x")
        os.fsync(journal.fileno())
    return "synced"


REQUESTS = {
    "address": lambda: os.environ["IP"],
    "append": append,
    "heard": lambda: " ".join(heard),
    "time": time.time,
}


def respond(connection):
    with connection, contextlib.suppress(OSError):
        for request in connection.makefile():
            try:
                reply = REQUESTS[request.strip()]()
            except OSError as error:
                reply = errno.errorcode[error.errno]
            connection.sendall(f"{reply}\n".encode())


def listen(link):
    while True:
        heard.append(link.recv(100).decode())


def start():
    os.chdir(os.environ["NODE_DIR"])
    link = socket.socket(type=socket.SOCK_DGRAM)
    link.bind(("", PORT))
    threading.Thread(target=listen, args=[link], daemon=True).start()

    server = socket.create_server(("", PORT))
    Path("/run/up").touch()
    while True:
        threading.Thread(target=respond, args=[server.accept()[0]], daemon=True).start()


def state():
    role = "leader" if os.environ["NODE"] == "A" else "follower"
    while True:
        print(role if os.path.exists("/run/up") else "starting", flush=True)
        time.sleep(0.05)


def ask(host, request, timeout_s=60):
    connection = socket.create_connection((host, PORT), float(timeout_s))
    connection.sendall(f"{request}\n".encode())
    print(connection.makefile().readline(), end="", flush=True)
    return connection


def tell(host, word):
    socket.socket(type=socket.SOCK_DGRAM).sendto(word.encode(), (host, PORT))


def hold(host):
    ask(host, "address", 600).recv(1)
    print("closed")


def version():
    print("Responder 1.0")


VERBS = {verb.__name__: verb for verb in (version, start, state, ask, tell, hold)}
try:
    VERBS[sys.argv[1]](*sys.argv[2:])
except OSError as error:
    sys.exit(type(error).__name__)
