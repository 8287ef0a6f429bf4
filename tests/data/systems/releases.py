#!/usr/bin/env python3
"""A system for the tests of versions and upgrades."""

import fcntl
import threading

from ringleader import Role, System, main
from ringleader.node import RUN_DIR, SHARED_DIR, Marker
from ringleader.process import run_program
from ringleader.server import Server

LEADS = Marker("leads", RUN_DIR)
VERSION = RUN_DIR / "version"  # its server writes this
MINIMUM_TTL_S = 3


class Releases(System):
    """The node that holds a shared lock leads. Its server is the program `release-server`."""

    title = "Releases"
    program_names = ("release-server",)

    def version(self):
        return run_program("release-server", "--version").strip()

    def running_version(self):
        return VERSION.read_text().strip()

    def failover_s(self):
        return int(self.effective_settings.get("ttl", self.configured_settings()["ttl"]))

    def configured_settings(self):
        return {"ttl": self.overrides.get("ttl", MINIMUM_TTL_S)}

    def read_settings(self):
        return {"ttl": max(int(self.configured_settings()["ttl"]), MINIMUM_TTL_S)}

    def start(self):
        threading.Thread(target=self.campaign, daemon=True).start()
        return Server(["release-server"]).run()

    def campaign(self):
        self.lock = (SHARED_DIR / "lock").open("w")
        fcntl.flock(self.lock, fcntl.LOCK_EX)
        LEADS.set()

    def role(self):
        self.running_version()
        return Role("leader" if LEADS else "follower")


main(Releases)
