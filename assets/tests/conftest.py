"""Fixtures for tests that run under `ringleader with`. See `ringleader help pytest`."""

import json
import os
import signal
import subprocess

import pytest


@pytest.fixture
def do(request):
    """Executes statements and returns the cluster's state. Repairs the cluster after the test."""

    def do(*arguments):
        # The variable holds the test's name, which may be too long for a process.
        env = {**os.environ, "PYTEST_CURRENT_TEST": ""}
        command = ["ringleader", "do", "--format", "json", *arguments]
        return json.loads(subprocess.check_output(command, env=env))

    do(f"--note={request.node.name[:1000]}")  # ringleader shortens it further, and marks the cut
    yield do
    do("repair")


@pytest.fixture
def deadline(do):
    """deadline(10) fails the test if it has not ended in 10 s, even if a driver is blocked."""
    signal.signal(signal.SIGALRM, lambda *_: pytest.fail("the test has missed its deadline"))
    yield signal.alarm
    signal.alarm(0)
