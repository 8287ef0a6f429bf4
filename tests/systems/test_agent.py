"""The agent, which runs the verbs of a Python adapter in threads or in forked processes."""

import contextlib
import json
import os
import signal
import time
from collections import Counter
from pathlib import Path

import pytest
from lib import PASS, processes_in, wait_for
from ringleader.systems.redis import Redis

TALLY = "tests/data/systems/tally.py"
THREADS, FORKS = {"THREADS": "yes"}, {}
in_both_modes = pytest.mark.parametrize("mode", [THREADS, FORKS], ids=["threads", "forks"])


class Cluster:
    """A running cluster of tally.py."""

    def __init__(self, cli):
        self.cli = cli

    def events(self, kind):
        with contextlib.suppress(FileNotFoundError):
            lines = self.cli.read("trace.jsonl").split("\n")[:-1]
            return [json.loads(line) for line in lines if f'"event":"{kind}"' in line]
        return []

    def call_times_s(self, node, method):
        calls = (line.split() for line in self.cli.read("calls").split("\n")[:-1])
        return [float(call[3]) for call in calls if call[:2] == [node, method]]

    def wait_for_calls(self, node, method):
        count = len(self.call_times_s(node, method))
        wait_for(lambda: len(self.call_times_s(node, method)) >= count + 3)

    def inject(self, node, method, code):
        fault = self.cli.directory / f"fault-{node}-{method}"
        self.cli.write("fault", code)
        (self.cli.directory / "fault").rename(fault)
        wait_for(lambda: not fault.exists())


@contextlib.contextmanager
def running(cli, variables, scenario="", system=TALLY):
    cli.write("scenario.ring", f"{scenario}\n+10m end\n")
    with cli.start(f"run scenario.ring --trace trace.jsonl -- {system}", **variables):
        cluster = Cluster(cli)
        wait_for(lambda: cluster.events("ready"))
        count = len(cluster.events("acknowledged"))  # a client's failures count from its next write
        wait_for(lambda: len(cluster.events("acknowledged")) > count)
        yield cluster


def agents_in(directory):
    """Returns the agents, and the verbs that they have forked."""
    found = []
    for pid in processes_in(directory):
        with contextlib.suppress(OSError):
            if b"agent" in Path(f"/proc/{pid}/cmdline").read_bytes().split(b"\0"):
                found.append(pid)
    return found


def test_a_subclass_is_not_assumed_to_be_thread_safe():
    class Mine(Redis):
        pass

    assert Redis.is_thread_safe
    assert not Mine.is_thread_safe


@in_both_modes
def test_a_node_loads_its_adapter_only_for_start_and_the_agent(cli, mode):
    with running(cli, mode, "0s pause B\n+1s resume B") as cluster:
        wait_for(lambda: cluster.call_times_s("A", "read"))

    assert Counter(cli.read("loads").split()) == {"A": 2, "B": 2, "external": 1}
    pids = {line.split()[2] for line in cli.read("calls").splitlines() if line.startswith("A ")}
    assert (len(pids) == 1) == (mode is THREADS)


@pytest.mark.parametrize(
    "mode, hang",
    [
        (THREADS, "time.sleep(900)"),
        (FORKS, "import ctypes; ctypes.PyDLL(None).sleep(900)"),  # keeps the interpreter's lock
    ],
    ids=["threads", "forks"],
)
def test_roles_are_polled_while_a_client_hangs(cli, mode, hang):
    with running(cli, mode) as cluster:
        cluster.inject("B", "write", hang)
        writes = cluster.call_times_s("B", "write")
        cli.write("leader", "B")
        wait_for(lambda: "B" in (event["node"] for event in cluster.events("role") if event["role"] == "leader"))

        assert cluster.call_times_s("B", "write") == writes
        assert not cluster.events("client_exit")


@in_both_modes
@pytest.mark.parametrize(
    "crash, report",
    [
        ("raise KeyError('ink')", "exits with status 1 and is restarted: KeyError: 'ink'"),
        ("os.write(2, b'out of ink\\n'); os._exit(7)", "exits with status 7 and is restarted: out of ink"),
        ("os.kill(os.getpid(), 9)", "exits with status 137 and is restarted"),
    ],
    ids=["exception", "exit", "signal"],
)
def test_a_client_that_crashes_is_reported_and_restarted(cli, mode, crash, report):
    with running(cli, mode) as cluster:
        cluster.inject("B", "write", crash)
        wait_for(lambda: f"B's client {report}" in cli.read("stdout"))
        cluster.wait_for_calls("B", "write")
        cluster.wait_for_calls("B", "role")

        assert [event["node"] for event in cluster.events("client_exit")] == ["B"]


@in_both_modes
def test_a_role_that_hangs_is_polled_again(cli, mode):
    with running(cli, mode) as cluster:
        cluster.inject("B", "role", "time.sleep(900)")
        cluster.wait_for_calls("B", "role")

        assert not cluster.events("client_exit")


@in_both_modes
@pytest.mark.parametrize(
    "on_import, error",
    [
        ("Tally.role = lambda self: {}['term']", "KeyError: 'term'"),
        ("import sys; assert 'start' in sys.argv, 'only start works'", "AssertionError: only start works"),
    ],
    ids=["role", "import"],
)
def test_an_adapter_that_cannot_report_roles_is_named_with_its_error(cli, mode, on_import, error):
    cli.write("idle.ring", "1s end\n")
    with cli.start(f"run idle.ring -- {TALLY}", ON_IMPORT=on_import, **mode):
        wait_for(lambda: f"`state` exits with 1: {error}" in cli.read("stderr"))


@in_both_modes
@pytest.mark.parametrize("fault, repair", [("pause", "resume"), ("kill", "revive")])
def test_the_verbs_stop_and_return_with_their_node(cli, mode, fault, repair):
    with running(cli, mode, f"1s {fault} B\n+4s {repair} B") as cluster:
        for method in "write", "role":

            def longest_gap_s():
                times_s = cluster.call_times_s("B", method)
                return max(after - before for before, after in zip(times_s, times_s[1:]))

            wait_for(lambda: len(cluster.call_times_s("B", method)) > 1 and longest_gap_s() > 3)


def test_a_thread_that_an_import_starts_runs_in_each_verb(cli):
    on_import = (
        "import threading; helper = threading.Thread(target=time.sleep, args=[900], daemon=True); helper.start()\n"
        "Tally.role = lambda self, role=Tally.role: role(self) if helper.is_alive() else None"
    )
    cli.write("idle.ring", "0s expect writes within 60s\n")

    assert cli(f"run idle.ring -- {TALLY}", ON_IMPORT=on_import).returncode == PASS


@in_both_modes
def test_killed_agents_are_replaced_and_leave_nothing(cli, mode):
    with running(cli, mode) as cluster:
        killed = agents_in(cli.directory)
        for pid in killed:
            with contextlib.suppress(ProcessLookupError):
                os.kill(pid, signal.SIGKILL)

        wait_for(lambda: len(cluster.events("client_exit")) == 3)
        for node in "A", "B", "external":
            cluster.wait_for_calls(node, "write")

    wait_for(lambda: not processes_in(cli.directory))


@pytest.mark.parametrize("system", [pytest.param(name, marks=pytest.mark.needs(name)) for name in ("redis", "etcd")])
def test_finished_reads_leave_no_connection_in_the_agent(cli, system):
    def count_descriptors():
        return sum(len(os.listdir(f"/proc/{pid}/fd")) for pid in agents_in(cli.directory))

    rounds = 4  # in each, all three nodes read
    with running(cli, {}, "+3s read\n" * (1 + rounds), system) as cluster:
        wait_for(lambda: cluster.events("read"))
        before = count_descriptors()
        wait_for(lambda: len(cluster.events("command")) > rounds)
        wait_for(lambda: count_descriptors() < before + rounds, timeout_s=30)
