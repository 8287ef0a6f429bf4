#!/usr/bin/env python3
# system: A logbook
# ports: 7000=entries
# failover: 1s
"""A always leads, and appends each number that it receives to a file before it replies.

Its option says how: `fsync`, `buffered`, `mmap` (without msync), `shared` (buffered, in
$SHARED_DIR), or `indexed` (buffered, with a synced index, and it does not start if they differ).
"""

import mmap
import os
import signal
import socket
import sys
import time
from pathlib import Path

verb, mode = sys.argv[1], sys.argv[-1]
if verb == "version":
    print("Logbook 1.0")
    sys.exit()

leads = os.environ["NODE"] == "A"
path = Path(os.environ["SHARED_DIR" if mode == "shared" else "NODE_DIR"], "entries")
link = socket.socket(type=socket.SOCK_DGRAM)


def entries():
    return path.read_bytes().rstrip(b"\0")


def serve():
    file = os.open(path, os.O_RDWR | os.O_CREAT | os.O_APPEND)
    index = os.open(path.with_name("index"), os.O_RDWR | os.O_CREAT | os.O_APPEND | os.O_DSYNC)
    if os.fstat(index).st_size > os.fstat(file).st_size:
        sys.exit("FATAL: the index is ahead of the entries")
    if mode == "mmap":
        os.truncate(file, 1 << 16)
        mapped = mmap.mmap(file, 0)
        mapped.seek(len(entries()))

    link.bind(("", 7000))
    while True:
        number, client = link.recvfrom(100)
        if number == b"read":
            link.sendto(entries(), client)
            continue

        if mode == "mmap":
            mapped.write(number)
        else:
            os.write(file, number)
        if mode == "fsync":
            os.fsync(file)
        if mode == "indexed":
            os.write(index, number)
        link.sendto(number, client)


def request(text):
    link.settimeout(0.5)
    link.sendto(text, ("A", 7000))
    return link.recv(1 << 16)


if verb == "start":
    serve() if leads else signal.pause()
while verb == "state":
    print("leader" if leads else "follower", "- A")
    time.sleep(0.2)
if verb == "read":
    print(request(b"read").decode())
while verb == "write" and (number := sys.stdin.buffer.readline()):
    try:
        print("yes A" if request(number) == number else "unknown")
    except OSError:
        print("unknown")
