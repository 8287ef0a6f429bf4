"""Fake systems with several leaders, by design or by mistake."""

import re

from lib import FAIL, PASS

TWO_LEADERS = "--set wait-timeout=2s --timeouts short -- tests/data/systems/two-leaders.py"
RESTART = """
    0s  kill A
    +0s revive A
    +0s expect role A leader within 60s
    +0s expect role B leader within 60s
"""

LEDGER = "--set kinds=C=arbiter,D=proxy -- tests/data/systems/ledger.py"
PARTITION = """
    0s  partition leader | others
    +3s heal
    +0s expect agreement within 60s
    +0s kill leader
"""


def test_a_persistent_split_brain_ends_the_run_and_each_leader_is_read(cli):
    run = cli.run(f"{TWO_LEADERS} twins", RESTART)
    missing = run["writes"]["missing_writes"]
    text = cli.explain(run.trace, "-q")

    assert run["exit"] == FAIL
    assert run["writes"]["lost"] == min(missing["A"]["count"], missing["B"]["count"]) > 0
    assert re.search(r"FAIL .* no single leader within \d+ s: A and B claim to be leader", text)
    assert re.findall("read separately, (.) is missing", text) == ["A", "B"]


def test_many_primaries_are_no_split_brain_and_losing_one_is_no_failover(cli):
    run = cli.run(f"{LEDGER} right", PARTITION)

    assert run["exit"] == PASS
    assert run["summary"]["failover_us"] is None
    assert run["summary"]["split_brain_us"] == run["summary"]["lost_writes"] == 0
    assert {event["node"] for event in run.events("acknowledged")} - {None} == {"A", "B", "D"}


def test_primaries_that_write_on_both_sides_of_a_partition_are_a_split_brain(cli):
    run = cli.run(f"{LEDGER} careless forgetful", PARTITION)

    assert run["exit"] == FAIL
    assert run["summary"]["failover_us"] is None
    assert run["summary"]["split_brain_us"] > 0
    assert run["summary"]["lost_writes"] > 0
