"""Applications during a Redis failover.

Most tests come in pairs: an application with a bug, and its corrected twin. `pytest -k twin` runs
all those that must pass. They show that real observations reach the rules, which
unit/systems/app.c and unit/harness/survey_applications.c test in virtual time.
"""

import re

import pytest
from lib import FAIL, FAILOVER, INCONCLUSIVE, PASS, USAGE, needs_haproxy, wait_for

pytestmark = pytest.mark.needs("redis")

ORDERS = "assets/applications/orders.py"
APPS = "tests/data/apps"

# Redis itself loses writes in a failover, which is not what these tests are about.
REDIS = "--timeouts short --max-lost 99999 -- redis"
READ_ONLY = "You can't write against a read only replica"
SAVES = "--works 'order saved'"
JOBS = r"--begins 'accepted (?<job>\d+)' --ends 'finished (?<job>\d+)'"


def app(*commands):
    return " ".join(f"--app '{APPS}/{command}'" for command in commands)


def inject(cli, fault, options):
    """Runs a row of the survey, or the scenario FAILOVER."""
    arguments = f"{options} {REDIS}"
    return cli.run(arguments, FAILOVER) if fault == FAILOVER else cli.survey(fault, arguments)


def passes(cli, fault, options):
    row = inject(cli, fault, f"--set wait-timeout=180s {options}")
    assert row["exit"] == PASS, row["reason"]
    assert row["app"]["recovered"]
    return row


def fails(cli, fault, options, timeout_s=20):
    row = inject(cli, fault, f"--set wait-timeout={timeout_s}s {options}")
    assert row["exit"] == FAIL, row["reason"]
    return row


def explained(cli, row):
    return " ".join(cli.explain(row.trace, "-q").split())


def numbers(pattern, text):
    found = re.search(pattern.replace("N", "([0-9.]+)"), text)
    assert found, text
    return [float(number) for number in found.groups()]


# ---- the baseline ----


def test_successes_without_the_cluster_are_inconclusive(cli):
    row = inject(cli, "kill", f"{app('workers.py --pretends')} {SAVES} --set wait-timeout=20s")

    assert row["exit"] == INCONCLUSIVE
    assert "without exchanging packets" in row["reason"]
    assert "app_downtime_us" not in row["summary"]


# ---- one name for the leader ----


def test_an_application_that_resolves_the_leaders_name_once_fails(cli):
    row = fails(cli, FAILOVER, f"{app('endpoint.py --resolves-once')} {SAVES}", timeout_s=15)

    assert not row["app"]["recovered"]
    assert "reconnecting to A" in explained(cli, row)
    assert "$LEADER_HOST" in explained(cli, row)


def test_twin_an_application_that_resolves_the_leaders_name_again_passes(cli):
    row = passes(cli, FAILOVER, f"{app('endpoint.py')} {SAVES} --set leader-name-delay=10s")

    assert "after 10.0 s (leader-name-delay)" in explained(cli, row)


# ---- a partial recovery ----


def test_an_application_that_stays_slow_fails_under_max_downtime(cli):
    slow = app("workers.py --pause 0.1 --pause-after-error 3")
    row = fails(cli, "kill", f"{slow} {SAVES} --max-downtime 25s", 180)
    before, after = numbers("throughput fell from N/s to N/s", row["reason"])

    assert "within --max-downtime" in row["reason"]
    assert "its longest gap grew from" in row["reason"]
    assert after < before / 4
    assert row["app"]["control"]["throughput_per_s"] > 4 * after
    assert row["reason"] in explained(cli, row)


def test_twin_an_application_that_slows_down_without_the_fault_too_passes(cli):
    slow = app("workers.py --pause 0.05 --slows-after 12")
    row = passes(cli, "kill", f"{slow} {SAVES} --max-downtime 25s")

    assert row["app"]["control"]["throughput_per_s"] < 7
    assert explained(cli, row).startswith("PASS")


def test_every_second_request_failing_fails(cli):
    row = fails(cli, "switchover", f"{app('api.py --pinned')} --request {APPS}/request.sh", 30)
    before, after = numbers("error rate rose from N% to N%", row["reason"])

    assert before == 0 and 30 < after < 70
    assert row["app"]["symptom"] == "errors"
    assert "The request keeps failing with `error: 503" in explained(cli, row)


def test_twin_requests_that_succeed_again_pass(cli):
    row = passes(cli, "switchover", f"{app('api.py')} --request {APPS}/request.sh")
    assert row["app"]["baseline"]["error_rate"] == 0


# ---- the user's HAProxy ----

BEHIND_PROXY = f"{app('workers.py --workers 8 --proxy')} {SAVES} --config haproxy.cfg"


@needs_haproxy
def test_a_proxy_that_leaves_connections_on_the_old_master_fails(cli):
    cli.write("haproxy.cfg", cli.read(f"{APPS}/haproxy.cfg"))
    row = fails(cli, "switchover", BEHIND_PROXY, 30)

    assert not row["app"]["recovered"]
    assert READ_ONLY in row["app"]["error"]


@needs_haproxy
def test_twin_a_proxy_that_closes_them_passes(cli):
    config = cli.read(f"{APPS}/haproxy.cfg")
    cli.write("haproxy.cfg", config.replace("rise 1", "rise 1 on-marked-down shutdown-sessions"))
    passes(cli, "switchover", BEHIND_PROXY)


# ---- jobs ----


def queue(bug=""):
    return f"{app('jobs.py producer', f'jobs.py worker {bug}')} {JOBS}"


def job_counts(row):
    return row["summary"]["lost_jobs"], row["summary"]["duplicate_jobs"]


def test_accepted_jobs_that_vanish_are_counted(cli):
    row = fails(cli, "kill", f"{queue('--drops')} --set job-timeout=5s", 180)

    lost, duplicates = job_counts(row)
    assert 0 < lost <= row.log("app-2").count("ERROR")  # a busy machine drops some later, too
    assert duplicates == 0


def test_twin_duplicates_within_the_limit_pass(cli):
    row = passes(cli, FAILOVER, f"{queue('--repeats 7')} --set max-duplicate-jobs=7")
    assert job_counts(row) == (0, 7)


# ---- several processes ----

PRODUCER = "workers.py --workers 8"
BOTH_WORK = f"--works 'mail sent' {SAVES}"


def test_a_worker_that_cannot_start_is_a_usage_error(cli):
    options = f"--app 'echo worker cannot start; exit 1' {app(PRODUCER)} {BOTH_WORK}"
    done = cli(f"survey --only kill -q {options} {REDIS}")
    output = " ".join((done.stdout + done.stderr).split())

    assert done.returncode == USAGE
    assert "the first --app has not started" in output
    assert "worker cannot start" in output


def test_a_worker_that_never_works_again_fails_although_the_throughput_is_back(cli):
    worker = 'workers.py --pinned 1 --says "mail sent"'
    row = fails(cli, FAILOVER, f"{app(PRODUCER, worker)} {BOTH_WORK}")

    assert "the second --app stopped working, and --works `mail sent` stopped" in row["reason"]
    assert row["app"]["symptom"] == "silent"


def test_twin_processes_with_the_same_command_may_swap_roles(cli):
    # The holder of the file lock gives it up for good at its first error.
    command = f"flock turn {APPS}/workers.py --quits; sleep 999"
    row = passes(cli, FAILOVER, f"--app '{command}' --app '{command}' {SAVES}")

    assert "order saved" in row.log("app-1") and "order saved" in row.log("app-2")


# ---- the reason ----


def test_the_progress_shows_a_recurring_error_before_the_run_ends(cli):
    options = f"--set wait-timeout=900s {app('counter.sh')} {SAVES}"
    arguments = f"survey --only switchover {options} {REDIS}"
    with cli.start(arguments, RINGLEADER_NOTICE_AFTER="1s") as process:
        wait_for(lambda: "READONLY" in cli.read("stderr"), 300)
        assert process.poll() is None
        assert "FAIL" not in cli.read("stdout")


@needs_haproxy
def test_there_is_no_advice_for_the_driver_behind_a_pooler(cli):
    cli.write(
        "pooler.cfg", 'listen cache\n bind 127.0.0.1:7000\n server first "${STORE_HOST}:6379"\n'
    )
    client = "while sleep 0.2; do redis-cli -e -p 7000 incr orders; done"
    options = f"--app 'haproxy -db -f pooler.cfg' --app '{client}' --works integer"
    row = fails(cli, "switchover", options)
    text = explained(cli, row)

    assert row["app"]["connection"]["intermediary"] == "haproxy"
    assert READ_ONLY in text
    assert "Ask the Sentinels" not in text


# ---- the example of the manual ----


def test_twin_an_application_with_a_timeout_follows_the_failover(cli):
    run = passes(cli, FAILOVER, f"--app '{ORDERS} --timeout 1' {SAVES}")

    # On a busy machine, the baseline can have gaps as long as the failover.
    assert run["summary"]["app_downtime_us"] > 0 or run["app"]["baseline"]["longest_gap_us"] > 5e5
    assert "app_downtime_goes_on" not in run["summary"]


def test_an_application_without_a_timeout_stays_on_the_old_primary(cli):
    run = fails(cli, FAILOVER, f"--app {ORDERS} {SAVES} --report report.html", 10)
    text = cli.explain(run.trace, "-q")

    assert run["summary"]["app_downtime_goes_on"]
    assert run["app"]["exits"] == 0
    assert "your application did not recover, although the cluster was available for 10.0 s" in text
    assert re.search(r"still waiting on its connection to ., the old primary.\s+Set timeouts", text)
    assert "App downtime" in cli.read("report.html")
    assert "application down or degraded" in cli.read("report.html")
