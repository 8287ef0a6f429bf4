#!/usr/bin/env python3
# system: A notebook
# ports: 7000=notes
# advice lost-on-restart: keep the file
"""A always leads, and stores each number that it receives.

Options: `forgetful` empties the file at each start, `no-sync` writes to a journal instead of
calling fsync, and with `stale` a `lookup` on B finds nothing.
"""
import os
import signal
import socket
import sys
import time

verb, options = sys.argv[1], sys.argv[2:]
if verb == "version":
    sys.exit(print("Notebook 1.0", "pages=1", sep="\n"))
path, link = os.environ["SHARED_DIR"] + "/notes", socket.socket(type=socket.SOCK_DGRAM)
leads = os.environ["NODE"] == "A"

if verb == "start":
    if not leads:
        signal.pause()
    flags = os.O_TRUNC * ("forgetful" in options)
    journal = open(os.environ["NODE_DIR"] + "/journal", "ab", buffering=0)
    notes = os.open(path, os.O_WRONLY | os.O_CREAT | os.O_APPEND | flags)
    link.bind(("", 7000))
    while True:
        number, client = link.recvfrom(100)
        os.write(notes, number)
        if "no-sync" in options:
            journal.write(number)
        else:
            os.fsync(notes)
        link.sendto(number, client)
while verb == "state":
    print("leader" if leads else "follower", "- A")
    time.sleep(0.2)
if verb == "read":
    sys.exit(print(open(path).read()))
if verb == "lookup":
    for number in sys.stdin:
        is_stale = "stale" in options and os.environ["NODE"] == "B"
        print("found A" if not is_stale and number in open(path) else "missing B" if is_stale else "missing A")
    sys.exit()
link.settimeout(0.3)
for number in sys.stdin.buffer:
    link.sendto(number, ("A", 7000))
    try:
        while link.recv(100) != number:
            pass
        print("yes A")
    except OSError:
        print("unknown")
