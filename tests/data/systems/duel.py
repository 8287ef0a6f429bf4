#!/usr/bin/env python3
"""A system for the tests of fencing."""

import socket
import subprocess
from pathlib import Path

from ringleader import Role, System, action, main
from ringleader.errors import attempt
from ringleader.node import NODE, PEERS, WAS_READY, fence

LEADS = Path("/run/leads")


class Duel(System):
    """Two nodes that fence on request. A leads at first, and then the node that fenced last."""

    title = "A duel"
    nodes = 2
    has_fencing = True

    def version(self):
        return "Duel 1.0"

    def failover_s(self):
        return 1

    def start(self):
        return subprocess.call(["sleep", "7000"])

    def role(self):
        if NODE == "A" and not WAS_READY:
            LEADS.touch()
        return Role("leader" if LEADS.exists() else "follower")

    @action
    def shoot(self):
        before, after = fence("status", *PEERS), fence("off", *PEERS)
        LEADS.touch()
        return f"it was {before}, and is {after}"

    @action
    def aim(self):
        """Sends a request to a slow device, and goes down before the device acts."""
        device = socket.socket(socket.AF_UNIX)
        device.connect("\0ringleader-fence")
        device.sendall(f"off {PEERS[0]} 1000\n".encode())
        return fence("off", NODE)

    @action
    def wake(self):
        return fence("on", *PEERS)

    @action
    def watchdog(self):
        return fence("reboot", NODE)

    @action
    def babble(self):
        requests = ("off", "C"), ("off", "A B"), ("explode", "A"), ("off", "A", -1), ("\033" * 99, "A")
        return str([attempt(lambda: fence(*request)) for request in requests])


main(Duel)
