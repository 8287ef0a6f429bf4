"""An election over UDP, whose leader prints `I lead` ten times a second.

Each node promises its vote to one node at a time.  A node leads while a majority has promised.
With the argument `eager`, each node leads in its first second.
"""
import os
import socket
import sys
import time

LEASE_S = 2
ME, NODES = os.environ["NODE"], os.environ["NODES"].split()
NEEDED = len(NODES) // 2 + 1

net = socket.socket(type=socket.SOCK_DGRAM)
net.bind(("", 7000))
net.setblocking(False)


def send(node, word, stamp):
    try:
        net.sendto(f"{ME} {word} {stamp}".encode(), (node, 7000))
    except OSError:
        pass


def received():
    try:
        while True:
            yield net.recv(200).decode().split()
    except OSError:
        return


started = time.monotonic()
promised, promised_at = None, started  # an earlier incarnation may have voted
outranked_at = started  # when a higher-ranked node last requested votes
votes = {}  # when each vote was requested

while True:
    for sender, word, stamp in received():
        now = time.monotonic()
        if word == "vote":
            votes[sender] = float(stamp)
            continue

        if NODES.index(sender) < NODES.index(ME):
            outranked_at = now
        if sender == promised or now > promised_at + LEASE_S:
            promised, promised_at = sender, now
            send(sender, "vote", stamp)

    now = time.monotonic()
    if ME == NODES[0] or now > outranked_at + LEASE_S / 2:
        for node in NODES:
            send(node, "ask", now)

    is_eager = "eager" in sys.argv and now < started + 1
    if is_eager or sum(now < asked + 0.9 * LEASE_S for asked in votes.values()) >= NEEDED:
        print("I lead")
    time.sleep(0.1)
