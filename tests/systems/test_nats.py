"""NATS, beyond the conformance suite."""

import re

import pytest
from lib import PASS

pytestmark = pytest.mark.needs("nats")


def test_the_first_election_needs_a_majority_of_all_servers(cli):
    run = cli.run("-n 4 -- nats debug=true", "0s expect writes within 120s\n")

    assert run["exit"] == PASS
    for node in "ABCD":
        assert re.findall(r"expected peer set size to (\d+)", run.log(node)) == ["4"]
