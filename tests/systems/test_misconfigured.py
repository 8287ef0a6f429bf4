"""Redis configurations that cannot fail over, or not even start."""

import re

import pytest
from lib import FAIL, USAGE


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
    options = f"--timeouts short --set wait-timeout=30s --config tests/data/systems/{file}"
    row = cli.survey(fault, f"{options} -- redis")

    assert row["exit"] == FAIL
    assert row.phases()["failover"] == "failed"
    assert evidence in row.log("B.sentinel") + row.log("C.sentinel")


@pytest.mark.needs("redis")
def test_sentinels_with_one_id_keep_it_and_cannot_fail_over(cli):
    cli.write("same.conf", f"sentinel monitor shop 192.0.2.1 6379 2\nsentinel myid {'1' * 40}\n")
    files = " ".join(f"--config {node}:same.conf" for node in "ABC")
    row = cli.survey("kill", f"--timeouts short --set wait-timeout=20s {files} -- redis")

    assert row.phases()["failover"] == "failed"
    assert row["config"]["same_identity"] == [{"name": "sentinel myid", "nodes": [*"ABC"]}]


@pytest.mark.needs("redis")
def test_all_rejected_directives_are_named_with_the_version(cli):
    cli.write("redis.conf", "appendonly yes\nfuture-one phrase\nhz 5\nfuture-two phrase\n")
    done = cli("survey redis --only kill -q --config redis.conf")

    assert done.returncode == USAGE
    assert re.search(r"Redis \d.* does not start .* future-one: .*; future-two: ", done.stderr)
    assert "programs=DIR" in done.stderr and "phrase" not in done.stderr
