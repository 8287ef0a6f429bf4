"""Fixtures for tests that run under `ringleader with`. See `ringleader help pytest`."""

import json
import signal
import subprocess

import pytest


@pytest.fixture
def do(request):
    """Executes statements and returns the cluster's state. Repairs the cluster after the test."""

    def do(statements):
        command = ["ringleader", "do", "--format", "json", statements]
        return json.loads(subprocess.check_output(command))

    do(f"note {request.node.name}")
    yield do
    do("repair")


@pytest.fixture
def deadline(do):
    """deadline(10) fails the test if it has not ended in 10 s, even if a driver is blocked."""
    signal.signal(signal.SIGALRM, lambda *_: pytest.fail("the test has missed its deadline"))
    yield signal.alarm
    signal.alarm(0)
