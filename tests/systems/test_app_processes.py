"""Several --app options: their sandbox, their logs, and the commands that repeat them."""

import json
import shlex

import pytest
from lib import PASS, USAGE

pytestmark = pytest.mark.needs("redis")

REDIS = "--timeouts short -- redis down-after-milliseconds=30000"

PING = "redis-cli ping > /dev/null"  # successes count only if a node replies


def apps(*commands):
    return " ".join(f"--app {shlex.quote(command)}" for command in commands)


def lines(run, log):
    return set(run.log(log).splitlines())


@pytest.mark.slow
def test_each_process_has_its_own_log_and_restarts_alone(cli):
    steady = f"echo first starts\nwhile sleep 0.1; do {PING}; echo ticks; done"
    exits_once = "mkdir /tmp/began && exit 3; while sleep 0.1; do echo TOCKS >&2; done"
    options = f"{apps(steady, exits_once)} --works '(?i)tocks' --works ticks"
    run = cli.run(f"{options} --report report.md {REDIS}", "0s end")

    assert run["exit"] == PASS
    assert lines(run, "app-1") == {"first starts", "ticks"}
    assert run.log("app-1").count("first starts") == 1
    assert "TOCKS" in lines(run, "app-2") and "ticks" not in lines(run, "app-2")
    assert not (run.logs / "app.log").exists()
    assert run["app"]["exits"] == 1

    trace = run.trace.read_text()
    assert json.loads(trace.splitlines()[0])["app_count"] == 2
    assert "mkdir /tmp/began" not in trace
    for text in cli.read("report.md"), (run.trace.with_suffix(".ring")).read_text():
        assert all(part in text for part in ("echo first starts", "echo TOCKS", "tocks", "ticks"))


@pytest.mark.slow
def test_a_process_that_listens_on_the_port_of_the_system_takes_over_localhost(cli):
    server = "exec redis-server --save '' --dbfilename own.rdb"
    ask = "redis-cli -h 127.0.0.1 config get dbfilename"
    client = f"while sleep 0.1; do redis-cli -h $REDIS_HOST ping; {ask}; done"
    run = cli.run(f"{apps(server, client)} --works own.rdb {REDIS}", "0s end")

    assert run["exit"] == PASS


@pytest.mark.slow
def test_a_flood_of_output_does_not_hide_the_other_processes(cli):
    flood = "yes noise >&2 & yes noise"
    worker = f"while sleep 0.1; do {PING}; echo works; done"
    cli.write("idle.ring", "0s end")
    done = cli(f"run idle.ring -q {apps(flood, worker)} --works works {REDIS}")

    assert done.returncode == PASS


@pytest.mark.parametrize(
    "options, error",
    [
        (apps(*["true"] * 9), "--app: at most 8 are allowed"),
        (apps("true", "x" * 1024), "is longer than 1023 bytes"),
        (apps("true", " "), "--app: expected a program"),
        ("--request a --request b", "--request takes one value, but was given twice"),
        (f"--works {'a' * 100} --works {'b' * 100}", "the combined patterns exceed 199 bytes"),
        ("--app true" + " --works a" * 9, "--works: at most 8 are allowed"),
    ],
    ids=["nine", "long", "empty", "requests", "long-patterns", "nine-patterns"],
)
def test_a_repeated_option_that_cannot_be_honored_is_rejected(dry_cli, options, error):
    done = dry_cli(f"survey redis {options}")
    assert done.returncode == USAGE
    assert error in done.stderr
