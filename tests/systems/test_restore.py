"""The verdicts after a restore, on a small fake system. backups.txt tests the copies."""

import json

import pytest
from lib import FAIL, PASS

LEDGER = "tests/data/systems/ledger.py"
STUCK = "a fresh client was served, but the running external client was not"

RESTORE = """
    2s  backup all
    +2s crash all
    +0s restore all
    +0s revive all
    +0s expect writes within 60s
"""

STORE_RESTORE = """
    1s  backup store
    +1s crash store
    +0s restore store
    +0s revive store
    +0s expect leader within 60s
"""

# An application that fails for good once the ledger lacks a number that it had 3 s ago.
WARY_APP = """
import socket, time
hosts, seen = ["A", "B", "C"], [0] * 30
while True:
    time.sleep(0.1)
    with socket.socket(type=socket.SOCK_DGRAM) as link:
        link.settimeout(0.5)
        try:
            link.sendto(b"read -", (hosts[0], 7000))
            numbers = int(link.recv(9000), 16)
        except OSError:
            hosts.append(hosts.pop(0))
            continue
    if seen[-30] & ~numbers:
        print("error: the ledger has gone back", flush=True)
    else:
        seen.append(numbers)
        print("served", flush=True)
"""


def restore(cli, options):
    """Runs a restore, and checks that its trace has the same verdict."""
    run = cli.run(f"--set external-client=yes -- {LEDGER} {options}", RESTORE)
    (replayed,) = json.loads(cli.explain(run.trace, "--format json"))["runs"]

    assert (replayed["exit"], replayed["reason"]) == (run["exit"], run["reason"])
    return run


def test_writes_after_the_backup_are_rolled_back_but_not_lost(cli):
    run = restore(cli, "durable")

    assert run["exit"] == PASS, run["reason"]
    assert run["clients"]["rolled_back_writes"] > 0
    assert run["writes"]["lost"] == 0


def test_writes_before_the_backup_must_survive(cli):
    run = restore(cli, "")
    (restored,) = run.events("restored")

    assert run["exit"] == FAIL
    assert run["writes"]["lost"] > 0
    assert all(lost["until_us"] < restored["backup_us"] for lost in run.events("lost"))


@pytest.mark.needs("redis")
def test_the_writes_of_a_lock_store_are_rolled_back_too(cli):
    service = "--lease 5s --works processing -- /usr/bin/python3 assets/services/worker-fixed.py"
    run = cli.run(f"-n 2 --store 'redis --appendonly yes' --max-lost 0 {service}", STORE_RESTORE)

    assert run["exit"] == PASS, run["reason"]
    assert run.events("rolled_back")


def test_the_row_can_accept_a_stuck_client_and_still_checks_the_application(cli):
    cli.write("app.py", WARY_APP)
    cli.write("known.expected", "restore stuck-client app-outage app-no-recovery\n")
    options = "--set external-client=yes,wait-timeout=20s --app 'python3 app.py' --works served"
    row = cli.survey("restore", f"--expected known.expected {options} -- {LEDGER} durable wary")

    assert row["exit"] == PASS, row["reason"]
    assert row["failure_kinds"] == ["stuck-client", "app-outage", "app-no-recovery"]
    assert len(row["passed_rounds"]) == 2
    assert row["phases"]["recovery"]["unhealthy"] == []
    assert row.events("client_stuck")[-1]["error"] == "the ledger has gone back"
    assert f"{STUCK}; its last error: the ledger has gone back" in str(row["display"])
