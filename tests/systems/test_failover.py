"""One real failover each of Redis and etcd: the system tests that plain `make test` runs."""

# workers: 2
# quiet: a healthy cluster must meet its own short timeouts.

import pytest
from lib import PASS


@pytest.mark.parametrize(
    "arguments",
    [
        # Redis replicates asynchronously, so a failover may lose the latest writes.
        pytest.param("--max-lost 1000 -- redis", marks=pytest.mark.needs("redis"), id="redis"),
        pytest.param("-- etcd", marks=pytest.mark.needs("etcd"), id="etcd"),
    ],
)
def test_the_cluster_survives_the_loss_of_its_leader(cli, arguments):
    # Without the assumption, load may extend the deadlines.
    row = cli.survey("kill", f"--timeouts short {arguments}", RINGLEADER_ASSUME_QUIET="")

    assert row["exit"] == PASS, row["reason"]
    assert row.phases() == dict.fromkeys(["baseline", "fault", "failover", "recovery"], "passed")
