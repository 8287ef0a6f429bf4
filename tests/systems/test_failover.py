"""One real failover of each system in --systems, on every change."""

# no sanitizer: it tests the adapters, and test_mechanisms.py runs the same C code.

from lib import FAILOVER, PASS
from test_conformance import TABLE, pytest_generate_tests  # noqa: F401 (it provides `system`)


def test_another_node_takes_over_from_a_killed_leader(cli, system):
    healthy = TABLE[system].healthy
    run = cli.run(f"--timeouts short {healthy.options} -- {system} {healthy.settings}", FAILOVER)

    assert run["exit"] == PASS, run["reason"]
    assert len(run.events("stop")) == 1

    # An adapter that reports the wrong things can pass, too.
    assert run["summary"]["failover_us"] > 0
    assert run["summary"]["downtime_us"] > 0
    assert run["summary"]["split_brain_us"] == 0
    assert {versions["first"] for versions in run["versions"].values()} == {run["system"]}
    if "writes" in run.result:
        assert run["writes"]["lost"] < run["writes"]["acknowledged"] / 2
        assert not run["summary"].get("repeated_writes")
        assert not run["clients"].get("stale_reads")
