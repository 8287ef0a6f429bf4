#!/usr/bin/env python3
# system: A caller
"""B keeps an idle TCP connection to A. Each reports, as its role, how the last connection ended.

A is `fresh` if it started with an empty disk, and `again` otherwise. C only leads.
"""
import os
import signal
import socket
import sys
import time
from pathlib import Path

if sys.argv[1] == "version":
    sys.exit(print("Caller 1.0"))
node, role = os.environ["NODE"], Path("/run/role")

while sys.argv[1] == "state":
    print("leader" if node == "C" else role.read_text() if role.exists() else "starting")
    time.sleep(0.05)


def report(word):
    Path("/run/next").write_text(word)
    Path("/run/next").replace(role)


def end_of(connection):
    try:
        connection.recv(1)
        return "closed"
    except ConnectionResetError:
        return "reset"


if node == "A":
    mark = Path(os.environ["NODE_DIR"], "directory", "mark")
    word = "again" if mark.exists() else "fresh"
    mark.parent.mkdir(exist_ok=True)
    mark.touch()
    server = socket.create_server(("", 7000))
    report(word)
    while True:
        caller, _ = server.accept()
        caller.send(b"!")
        report(end_of(caller))

word = "calls"
while node == "B":
    call = socket.socket()
    if call.connect_ex(("A", 7000)) != 0:
        time.sleep(0.05)
        continue
    call.recv(1)
    report(word)  # so that a scenario waits until the next connection is established
    word = end_of(call)
    if word == "closed":
        report(word)

signal.pause()
