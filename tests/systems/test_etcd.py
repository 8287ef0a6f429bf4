"""etcd, beyond the conformance suite."""

import os
import re
import sys

import pytest
from lib import FAIL, PASS, USAGE, assert_logs_match_trace

pytestmark = pytest.mark.needs("etcd")


def test_a_partition_and_a_power_loss_cause_no_lost_write_or_stale_read(cli):
    scenario = """
        +1s isolate leader
        +0s expect leader in others within 60s
        +4s heal
        +0s kill all
        +0s revive all
        +0s expect ready within 60s
        +0s expect writes all within 60s
    """
    run = cli.run("--set max-stale=0 -- etcd", scenario)

    assert run["exit"] == PASS
    assert run["writes"]["acknowledged"] > 0
    assert run["writes"]["lost"] == run["clients"]["stale_reads"] == 0
    assert_logs_match_trace(cli, run)


def test_an_unknown_flag_is_reported_with_the_servers_message(cli):
    done = cli("run -q leader-dies -- etcd --colour=blue")

    assert done.returncode == USAGE
    assert "flag provided but not defined: -colour" in done.stderr


def test_a_broken_python_is_reported(dry_cli):
    dry_cli.write("bin/python3", "#!/bin/sh\necho 'SyntaxError: invalid syntax' >&2; exit 1\n")
    done = dry_cli("run leader-dies -- etcd", PATH=f"{dry_cli.directory}/bin:{os.environ['PATH']}")

    assert "etcd failed on the verb `describe`: SyntaxError: invalid syntax" in done.stderr


@pytest.mark.slow
def test_a_missing_server_is_reported_with_the_command_that_installs_it(dry_cli):
    install = "sudo apt install etcd-server python3-etcd3 python3-yaml"
    (dry_cli.directory / "python3").symlink_to(sys.executable)
    done = dry_cli("run leader-dies -- etcd", PATH=dry_cli.directory)
    listed = dry_cli("list systems", PATH=dry_cli.directory)

    assert done.returncode == USAGE
    assert done.stderr == f"ringleader: etcd is not installed: {install}\n"
    assert f"   version: not installed\n   install: {install}\n" in listed.stdout


@pytest.mark.slow
def test_a_wiped_member_exits_and_votes_again_after_rejoin(cli):
    scenario = """
        +0s block leader port 2380
        +0s expect leader in others within 60s
        +0s expect no leader in old-leader within 60s
        +0s heal

        +0s kill A
        +0s wipe A
        +0s revive A
        +0s expect role A exited within 60s
        +0s call rejoin A
        +0s expect action succeeds
        +0s expect ready within 60s

        +0s kill B
        +0s expect writes within 60s
    """
    assert cli.run("-- etcd", scenario)["exit"] == PASS


@pytest.mark.slow
def test_a_rolling_restart_and_a_switchover_lose_nothing(cli):
    switchover = """
        +0s call resign leader
        +0s expect action succeeds
        +0s expect leader in others within 60s
    """
    run = cli.run("-- etcd", cli.read("assets/scenarios/systems/rolling-restart.ring") + switchover)

    assert run["exit"] == PASS
    assert run["writes"]["lost"] == 0
    assert [event["node"] for event in run.events("stop")] == ["A", "B", "C"]


@pytest.mark.slow
@pytest.mark.parametrize("pre_vote, code", [("true", PASS), ("false", FAIL)])
def test_a_returning_follower_deposes_the_leader_only_without_pre_vote(cli, pre_vote, code):
    scenario = cli.read("assets/nodes/etcd-returning-follower.ring")
    for _ in range(3):  # on a busy machine, a leader can also fall without a fault
        run = cli.run(f"-- etcd --pre-vote={pre_vote}", scenario)
        if run["exit"] == code:
            break

    assert run["exit"] == code
    assert run.has_failure("expect stable for 3s") == (code == FAIL)


def test_an_exited_server_fails_with_its_reason_on_any_machine(cli):
    scenario = """
        kill C
        wipe C
        revive C
        expect role C exited within 90s
        expect ready within 1s
    """
    cli.write("wiped.ring", scenario)
    run = cli.runs("run wiped.ring", "-- etcd")["wiped"]

    assert run["exit"] == FAIL
    assert re.search(r"C exited with status [12]: .*(bootstrapped|tocommit)", run["failures"][0])
    assert "C is back" not in cli.explain(run.trace, "-v")
    assert "check-members A B" in [event["text"] for event in run.events("command")]


@pytest.mark.parametrize("file", ["mine.sh", "mine.py"])
def test_the_template_of_an_adapter_runs_as_it_is(cli, file):
    assert cli(f"new adapter {file}").returncode == PASS
    row = cli.survey("kill", f"-- ./{file}")

    assert row["exit"] == PASS, row["reason"]
    assert row["writes"]["acknowledged"] > 0
