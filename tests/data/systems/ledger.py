#!/usr/bin/env python3
# system: A ledger
# leaders: many
# kinds: arbiter proxy
# failover: 1s
# ports: 7000=ledger
"""Every member that hears from a majority is a primary, and acknowledges a number once a majority has it.

The nodes exchange all their numbers, as the bits of one integer.  An arbiter does so too, but takes no
writes.  A proxy has no ledger: its client writes to A.

Options: `careless` members need no majority, and with `forgetful` they send only new numbers.
`durable` members store their numbers.  A `wary` client refuses a ledger that lacks its last write.
"""
import os
import socket
import sys
import time

verb, options = sys.argv[1], sys.argv[2:]
if verb == "version":
    sys.exit(print("Ledger 1.0"))
node, kind, link = os.environ["NODE"], os.getenv("KIND"), socket.socket(type=socket.SOCK_DGRAM)
servers = os.environ["PEERS"].split() if node == "external" else ["A" if kind == "proxy" else node]
needed = 0 if "careless" in options else 1  # other nodes; the tests have three that vote


def serve():
    heard_s, held, waiting, sent_s = {}, {}, {}, 0
    disk = os.open(os.environ["NODE_DIR"] + "/numbers", os.O_RDWR | os.O_CREAT)
    numbers = stored = int(os.read(disk, 9000) or "0", 16)
    link.bind(("", 7000))
    link.settimeout(0.1)
    while True:
        try:
            message, sender = link.recvfrom(9000)
            word, value = message.split()
        except OSError:
            word = None

        now_s, new_bits = time.monotonic(), 0
        is_primary = sum(now_s - last_s < 1.5 for last_s in heard_s.values()) >= needed
        if word == b"have":
            heard_s[sender], held[sender] = now_s, int(value, 16)
            numbers |= held[sender]
        elif word == b"write" and is_primary:
            new_bits, waiting[int(value)] = 1 << int(value), sender
            numbers |= new_bits
        elif word == b"state":
            link.sendto(b"leader" if is_primary else b"non-primary", sender)
        elif word == b"read":
            link.sendto(b"%x" % numbers, sender)

        if "durable" in options and numbers != stored:
            stored = numbers
            os.pwrite(disk, b"%x" % numbers, 0)
        if new_bits or now_s > sent_s + 0.1:
            sent_s = now_s
            for peer in os.environ["PEERS"].split():
                link.sendto(b"have %x" % (new_bits if "forgetful" in options else numbers), (peer, 7000))
        for number in [number for number in waiting if sum(bits >> number & 1 for bits in held.values()) >= needed]:
            link.sendto(b"%d" % number, waiting.pop(number))


def ask(request):
    """Returns the server's reply, or None. Each request has its own socket, so a late reply is dropped."""
    with socket.socket(type=socket.SOCK_DGRAM) as asking:
        asking.settimeout(2)
        try:
            asking.connect((servers[0], 7000))
            asking.send(request.encode())
            return asking.recv(9000).decode()
        except OSError:
            servers.append(servers.pop(0))
            return None


if verb == "start":
    time.sleep(1e6) if kind == "proxy" else serve()
while verb == "state":
    print(ask("state -") or "unknown" if kind == "member" else kind)
    time.sleep(0.2)
if verb == "read":
    numbers = int(ask("read -"), 16)
    sys.exit(print(*(number for number in range(numbers.bit_length()) if numbers >> number & 1), sep="\n"))
last_bit = 0
for number in sys.stdin:
    numbers = ask("read -") if "wary" in options else "-1"
    if not numbers:
        print("no the ledger does not answer")
    elif ~int(numbers, 16) & last_bit:
        print("no the ledger has gone back")
    elif ask(f"write {number}"):
        last_bit = 1 << int(number)
        print("yes")
    else:
        print("unknown")
