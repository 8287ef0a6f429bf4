"""Scheduled jobs that are claimed in Redis."""

# slow: it waits for real clusters.
# workers: 2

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


def test_a_skipped_job_is_named(cli):
    run = run_cron(cli, "forgetful", f"--every 1s --set failover=8s --works {END}")

    assert run["exit"] == FAIL
    assert run["summary"]["skipped_jobs"] > 0
    assert named_job(run) % 4 == 0
    assert re.search(r"the job `\d+` is skipped", cli.explain(run.trace))


def test_without_a_lock_both_instances_finish_each_job(cli):
    run = run_cron(cli, "lockless", f"--works {END}")

    assert run["reason"].endswith("was finished twice, by A and B")
    assert run["summary"]["skipped_jobs"] is None


def test_without_the_group_job_that_is_a_split_brain_with_a_hint(cli):
    run = run_cron(cli, "lockless", "--works 'end tick'")

    assert run["reason"] == "split brain of A and B"
    assert run["summary"]["repeated_jobs"] is None
    assert "If they share jobs, add a capture group `job` to --works" in cli.read("stdout")
