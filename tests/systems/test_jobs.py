"""Scheduled jobs that are claimed in Redis."""

import re

import pytest
from lib import FAIL, PASS

pytestmark = pytest.mark.needs("redis")

BEGIN = r"'begin tick (?P<job>\d+)'"
END = r"'end tick (?P<job>\d+)'"


def run_cron(cli, mode, options):
    program = f"tests/data/systems/cron.py 1 {mode}"
    return cli.run(f"-n 2 --store redis --client none {options} -- {program}", "8s heal")


def named_job(run):
    return int(run["reason"].split("`")[1])


def test_different_jobs_may_overlap(cli):
    options = f"--every 1s --set failover=1m --overlap 0 --begins {BEGIN} --ends {END}"
    run = run_cron(cli, "once", options)
    summary = run["summary"]

    assert run["exit"] == PASS
    assert summary["repeated_jobs"] == summary["skipped_jobs"] == summary["split_brain_us"] == 0
    assert summary["failover_us"] is None


def test_a_repeated_job_is_named(cli):
    run = run_cron(cli, "again", f"--every 1s --begins {BEGIN} --ends 'end tick' --report r.md")

    assert run["exit"] == FAIL
    assert run["summary"]["repeated_jobs"] > 0
    assert named_job(run) % 3 == 1
    assert re.search("The run had .* repeated job.*was finished twice", cli.read("r.md"))
