"""An application beside a Redis failover."""

# slow: it waits for real clusters.

import re

import pytest
from lib import FAIL, PASS

pytestmark = pytest.mark.needs("redis")

ORDERS = "assets/applications/orders.py"


def fail_over(cli, options):
    """The scenario ends as soon as the cluster serves, without waiting for the application."""
    scenario = """
        0s  kill leader
        +0s expect leader in others within 120s
        +0s expect writes within 120s
    """
    common = "--timeouts short --max-lost 999 --set idle=1s --works 'order saved'"
    return cli.run(f"{common} {options} -- redis down-after-milliseconds=4000", scenario)


def test_an_application_with_a_timeout_follows_the_failover(cli):
    run = fail_over(cli, f"--app '{ORDERS} --timeout 1'")

    assert run["exit"] == PASS
    assert run["summary"]["app_downtime_us"] > 0
    assert "app_downtime_goes_on" not in run["summary"]


def test_an_application_without_a_timeout_stays_on_the_old_primary(cli):
    run = fail_over(cli, f"--app {ORDERS} --set patience=10s --report report.html")
    text = cli.explain(run.trace, "-q")

    assert run["exit"] == FAIL
    assert run["summary"]["app_downtime_goes_on"]
    assert run["app"]["exits"] == 0
    assert re.search("the cluster served again after .*, your application not within", text)
    assert re.search("It still waits on its connection to ., the old primary. Set timeouts", text)
    assert "App downtime" in cli.read("report.html")
    assert "application not served" in cli.read("report.html")
