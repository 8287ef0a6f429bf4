"""Redis configurations that serve clients, but cannot fail over."""

# workers: 2

import pytest
from lib import FAIL


@pytest.mark.needs("redis")
@pytest.mark.parametrize(
    "fault, file, evidence",
    [
        ("kill", "redis-without-config.conf", "-failover-abort-slave-timeout"),
        ("partition", "sentinel-quorum-of-all.conf", "+sdown master"),
    ],
    ids=["config-disabled", "quorum-of-all"],
)
def test_an_outage_that_only_the_repair_ends_fails(cli, fault, file, evidence):
    options = f"--timeouts short --set patience=30s --config tests/data/systems/{file}"
    row = cli.survey(fault, f"{options} -- redis")

    assert row["exit"] == FAIL
    assert row.phases()["failover"] == "failed"
    assert evidence in row.log("B.sentinel") + row.log("C.sentinel")
