"""`survey` end to end, from the command line to the saved files."""

# alone: it starts two clusters at once.

import json
import re
import shutil
import subprocess

import pytest
from lib import ENVIRONMENT, FAIL, NOTEBOOK, PASS, PROGRAM, SECOND_US, USAGE, wait_for

RELUCTANT = "tests/data/systems/reluctant.sh"
SERVICE = "--store tests/data/systems/idle-store.sh --works job --overlap 0 --set idle=300ms"
WORK = "while echo job; do sleep 0.1; done"
FLOCK = f"""-- sh -c 'flock $IDLE_FILE sh -c "{WORK}"'"""  # a crash frees this lock
MKDIR = f"-- sh -c 'until mkdir $IDLE_FILE.d 2> /dev/null; do sleep 1; done; {WORK}'"  # a crash does not free this lock


def rerun(cli, row, arguments):
    """Runs the saved scenario of a row."""
    return cli(f"run -q {row.trace.with_suffix('.ring')} {arguments}")


def test_a_violation_fails_the_row_its_trace_and_its_scenario(cli):
    row = cli.survey("kill-all", f"-n 2 -- {NOTEBOOK} forgetful")

    assert row["exit"] == FAIL
    assert row["display"]["advice"] == ["keep the file"]
    assert "advice: keep the file" in cli.explain(row.trace)
    assert "advice: keep the file" in rerun(cli, row, f"-- {NOTEBOOK} forgetful").stdout


def test_a_missed_failover_fails_the_row_its_trace_and_its_scenario(cli):
    row = cli.survey("hung-disk", f"--set wait-timeout=15s --report report.md -- {NOTEBOOK}")

    assert row.phases()["failover"] == "failed"
    assert row["summary"]["failover_us"] is None
    assert row["summary"]["downtime_is_lower_bound"]
    assert "Baseline passed: served continuously for" in cli.read("report.md")
    assert cli(f"explain {row.trace}").returncode == row["exit"] == FAIL
    assert "expect served" in rerun(cli, row, f"-- {NOTEBOOK}").stdout


def test_the_fault_is_not_injected_on_the_tick_that_ends_the_baseline(cli):
    phases = cli.survey("kill-all", f"-n 2 -- {NOTEBOOK}")["phases"]
    period_us = SECOND_US // 10  # the clients write in the middle of each period

    assert phases["fault"]["from_us"] // period_us > phases["baseline"]["until_us"] // period_us


def test_an_interrupted_survey_reports_its_finished_rows(cli):
    options = "-n 2 --only kill-all,follower-partition,reset -j 1 --format json --trace %.jsonl"
    with cli.start(f"survey {options} --report report.md -- {NOTEBOOK}"):
        wait_for(lambda: list(cli.directory.glob("*.jsonl")))
    result = json.loads(cli.read("stdout"))

    assert result["ending"] == "interrupted"
    assert result["runs"][0]["cause"] != "interrupted"
    assert re.search(r"with \d+ runs? remaining", cli.read("report.md"))


def test_a_row_is_printed_while_others_run_and_survives_an_interrupt(cli):
    options = "-n 2 --only kill,kill-all --set wait-timeout=10m -j 2"  # `kill` never fails over
    with cli.start(f"survey {options} -- {NOTEBOOK}"):
        wait_for(lambda: "PASS" in cli.read("stdout"))
    output = cli.read("stdout")

    assert re.findall(r"^  (kill\S*) .* (\w+)$", output, re.MULTILINE) == [("kill-all", "PASS")]
    assert "Interrupted before their verdict: kill." in output


@pytest.mark.skipif(not shutil.which("tmux"), reason="it needs tmux")
def test_a_terminal_shows_the_running_rows_until_ctrl_c(cli):
    def tmux(*words):
        command = ["tmux", "-f", "/dev/null", "-S", "socket", *words]
        environment = ENVIRONMENT | {"SHELL": "/bin/sh"}
        return subprocess.check_output(command, cwd=cli.directory, env=environment, text=True)

    def screen():
        return tmux("capture-pane", "-p")

    survey = f"{PROGRAM} survey -n 2 --only kill,pause --set wait-timeout=10m -j 2 -- {NOTEBOOK}"
    tmux("new", "-d", "-x", "80", "-y", "24", f"trap : INT; {survey}; echo exit $?; cat")
    try:
        running = r"verdict\n0 of 2 runs done\n(  \w+ +\d+ s  failover.*\n){2}"
        wait_for(lambda: re.search(running, screen()))
        tmux("send-keys", "C-c")
        wait_for(lambda: "exit 130" in screen())
        assert "verdict\n- Interrupted before their verdict: kill, pause.\n" in screen()
        assert "waiting" not in screen()
    finally:
        tmux("kill-server")


def test_common_faults_start_first_and_the_report_has_a_fixed_order(cli):
    done = cli(f"survey --only follower-partition,switchover -j 1 --report r.md -- {RELUCTANT} 1")
    report = cli.read("r.md")

    assert done.stdout.index("  switchover ") < done.stdout.index("  follower-partition ")
    assert report.index("| follower-partition") < report.index("| switchover")


def test_shards_that_repeat_their_faults_add_up(cli):
    for shard in 1, 2:
        options = f"--only kill-all,follower-partition --repeat 2 -j 2 --shard {shard}/2"
        cli.write(f"{shard}.json", cli(f"survey -n 2 {options} --format json -- {NOTEBOOK}").stdout)
    merged = cli("explain 2.json 1.json")

    assert merged.returncode == PASS
    assert merged.stdout.count("worst of 2") == 2
    assert re.search(r"kill-all +- +>", merged.stdout)
    assert "missing or incomplete shards: 1/2" in cli.explain("2.json")


def test_a_cluster_that_does_not_start_affects_only_its_own_row(cli):
    fails_once = f'[ "$1 $NODE" = "start B" ] && mkdir {cli.directory}/once && exit 7'
    cli.write("fickle", f'#!/bin/sh\n# system: Fickle\n{fails_once}\nexec {NOTEBOOK} "$@"\n')
    done = cli("survey -n 2 --only follower-partition,kill-all -j 1 --format json -- ./fickle")

    assert done.returncode == USAGE
    assert [run["cause"] for run in json.loads(done.stdout)["runs"]] == ["error", "passed"]


# ---- links ----


@pytest.mark.needs("redis")
def test_a_fault_counts_only_if_it_had_an_effect(cli):
    cli.write("two-links", "link-cut-3 skip\nlink-cut-4 skip\n")
    options = "--only link-cut,hung-disk --expected two-links --set failover=3s -- redis"
    rows = cli.runs("survey", options)
    del rows["link-cut-3"], rows["link-cut-4"]

    assert {name: row.phases()["fault"] for name, row in rows.items()} == {
        "hung-disk": "skipped",
        "link-cut": "passed",
        "link-cut-2": "passed",
    }
    assert rows["hung-disk"]["skipped"]


def test_each_link_has_a_row_and_the_last_has_another_leader(cli):
    rows = cli.runs("survey", f"--only link-cut -j 2 -- {RELUCTANT} 3")

    assert [row["link"] for row in rows.values()] == [
        "A (leader) and B (first follower)",
        "A (leader) and C (last follower)",
        "B (first follower) and C (last follower)",
        "B (leader) and C (last follower)",
    ]
    assert [row["display"]["label"] for row in rows.values()][1:3] == ["A(leader)-C", "B-C"]

    cli.write("fixed", cli.read(RELUCTANT).replace("# actions: resign", ""))
    assert "`switchover-first` needs" in rerun(cli, rows["link-cut-4"], "-- ./fixed").stderr


def test_the_switchover_for_that_row_is_tried_three_times(cli):
    row = cli.runs("survey", f"--only link-cut -j 2 -- {RELUCTANT} 4")["link-cut-4"]

    assert row["link"] == "A (leader) and C (last follower)"
    assert "is still the leader" in str(row["display"]["notes"])


# ---- services ----


def test_a_correct_lock_passes_and_its_faults_outlast_the_lease(cli):
    row = cli.survey("crash", f"--lease 6s --set fault-time=1s {SERVICE} {FLOCK}")
    failover = row["phases"]["failover"]

    assert row["exit"] == PASS, row["reason"]
    assert failover["until_us"] - failover["from_us"] >= 6 * SECOND_US
    assert row["phases"]["recovery"]["last_step"]["result"] == "passed"
    assert rerun(cli, row, f"{SERVICE} {FLOCK}").returncode == PASS


def test_a_lock_that_is_never_freed_fails_the_last_step(cli):
    row = cli.survey("standby-restart", f"--lease 1s --set wait-timeout=15s {SERVICE} {MKDIR}")

    assert row["phases"]["recovery"]["last_step"]["result"] == "failed"
    assert rerun(cli, row, f"{SERVICE} {MKDIR}").returncode == FAIL
