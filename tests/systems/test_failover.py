"""One real failover each of Redis and etcd: the system tests that plain `make test` runs."""

# workers: 2
# quiet: a healthy cluster must meet its own short timeouts.

import pytest
from lib import FAILOVER, PASS


@pytest.mark.parametrize(
    "arguments",
    [
        # Redis replicates asynchronously, so a failover may lose the latest writes.
        pytest.param("--max-lost 1000 -- redis", marks=pytest.mark.needs("redis"), id="redis"),
        pytest.param("-- etcd", marks=pytest.mark.needs("etcd"), id="etcd"),
    ],
)
def test_another_node_takes_over_from_a_killed_leader(cli, arguments):
    run = cli.run(f"--timeouts short {arguments}", FAILOVER)

    assert run["exit"] == PASS, run["reason"]
    assert len(run.events("stop")) == 1
