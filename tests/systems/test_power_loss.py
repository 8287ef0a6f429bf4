"""What `kill` does to the files of a node, and to the verdict.

tests/unit/systems/page_cache.c tests the system calls, and test_conformance.py the real systems.
"""

import json
import shutil

import pytest
from lib import A_LEADS, FAIL, INCONCLUSIVE, PASS, ROOT, wait_for
from live import live_cluster

LOGBOOK = "tests/data/systems/logbook.py"
RESPONDER = str(ROOT / "tests/data/systems/responder.py")


def outage(fault):
    return f"""
        1s  expect writes within 60s
        +1s {fault} all
        +0s revive all
        +0s expect writes within 60s
    """


@pytest.mark.parametrize(
    ("mode", "fault", "verdict"),
    [("fsync", "kill", PASS), ("buffered", "kill", FAIL), ("buffered", "crash", PASS)],
)
def test_only_a_kill_loses_writes_and_only_unsynced_ones(cli, mode, fault, verdict):
    run = cli.run(f"--require durability -n 2 -- {LOGBOOK} {mode}", outage(fault))

    assert run["exit"] == verdict, run["reason"]
    if verdict == FAIL:
        assert "acknowledged writes lost" in run["reason"]
        assert [loss["file"] for loss in run.events("power_loss")] == ["entries"]
        assert "not synced, in entries" in json.dumps(run["incident"])


@pytest.mark.parametrize(("mode", "untested"), [("mmap", "mmap"), ("shared", "outside")])
def test_data_that_is_kept_in_doubt_is_not_called_durable(cli, mode, untested):
    run = cli.run(f"--require durability -n 2 -- {LOGBOOK} {mode}", outage("kill"))
    (loss,) = run.events("power_loss")

    assert run["exit"] == INCONCLUSIVE, run["reason"]
    assert run["writes"]["lost"] == 0
    assert (loss["untested"], loss["kept_file"]) == (untested, "entries")


def test_a_file_behind_a_bind_mount_is_not_kept_silently(cli):
    write = "while echo unsynced >> /usr/src/data; do sleep 0.1; done"
    cli.write("server.sh", f"mount --bind $NODE_DIR /usr/src && {write}")
    run = cli.run(f"-n 2 --client none {A_LEADS} -- sh server.sh", "2s kill A\n+0s end")
    (loss,) = run.events("power_loss")

    assert (loss["untested"], loss["kept_file"]) == ("outside", "data")


def test_a_survey_says_what_it_has_not_tested(cli):
    done = cli(f"survey --only kill-all -q -n 2 -- {LOGBOOK} mmap")

    assert done.returncode == PASS
    assert "Durability was not tested in full" in done.stdout


def test_a_server_that_cannot_start_again_fails_with_its_log_line(cli):
    done = cli(f"survey --only kill-all -q -n 2 -- {LOGBOOK} indexed")

    assert done.returncode == FAIL
    assert "FATAL: the index is ahead of the entries" in " ".join(done.stdout.split())
    assert "not synced, in entries" in " ".join(done.stdout.split())


def test_a_fencing_is_a_power_loss(cli):
    with live_cluster(cli, "tests/data/systems/duel.py") as cluster:
        cluster.on("A", "sh", "-c", "echo unsynced > $NODE_DIR/file")
        cluster.call("do", "call watchdog A")
        cluster.do("expect fenced A within 60s; expect role A follower within 60s")

        assert cluster.on("A", "sh", "-c", "wc -c < $NODE_DIR/file") == "0"


def test_a_sync_that_fails_or_hangs_makes_nothing_durable(cli):
    with live_cluster(cli, RESPONDER) as cluster:

        def append(timeout_s="60"):
            return cluster.on("A", RESPONDER, "ask", "B", "append", timeout_s)

        def journal_after_power_loss():
            cluster.do("kill B; disk B works; revive B; expect ready within 60s")
            return cluster.on("B", "sh", "-c", "cat $NODE_DIR/journal")

        assert append() == "synced"
        cluster.do("disk B fails")
        assert append() == "EIO"
        assert journal_after_power_loss() == "x"

        cluster.do("disk B slow 600s")
        assert append("0.3") == "TimeoutError"
        wait_for(lambda: cluster.on("B", "sh", "-c", "cat $NODE_DIR/journal") == "xx")
        assert journal_after_power_loss() == "x"


def test_the_set_up_is_durable_and_a_paused_node_loses_power_too(cli):
    cli.write("server.sh", "[ -e $NODE_DIR/config ] || echo set-up > $NODE_DIR/config; sleep 1000")
    state = "'[ -s $NODE_DIR/config ] && " + A_LEADS.partition("'")[2]
    cli.write(
        "scenario.ring", "0s pause A\n+0s kill A\n+0s revive A\n+0s expect leader A within 60s"
    )
    done = cli(f"run scenario.ring -n 2 --client none --state {state} -- sh server.sh")

    assert done.returncode == PASS
    assert "synced" not in done.stdout


def test_a_disk_fault_neither_fails_nor_delays_the_sync_of_a_set_up(cli):
    cli.write("server.sh", "cd $NODE_DIR; echo set-up >> log; sync; touch /run/up; sleep 1000")
    state = "'[ -e /run/up ] && " + A_LEADS.partition("'")[2]
    restart = "+0s kill A\n+0s revive A\n+0s expect leader A within 60s\n"
    scenario = f"0s disk A fails\n{restart}+0s disk A slow 600s\n{restart}{restart}"
    run = cli.run(f"-n 2 --client none --state {state} -- sh server.sh", scenario)

    assert run["exit"] == PASS, run["reason"]
    assert not run.events("power_loss")


@pytest.mark.skipif(not shutil.which("node"), reason="Node.js is not installed")
def test_the_event_loop_of_node_js_does_not_hide_its_writes(cli):
    server = """
        const fs = require('node:fs');
        fs.mkdirSync(`${process.env.NODE_DIR}/data`);
        require('node:net').createServer().listen(7000);
        setInterval(() => fs.appendFile(`${process.env.NODE_DIR}/data/log`, 'x', () => {}), 20);
    """
    cli.write("server.js", server)
    run = cli.run(f"-n 2 --client none {A_LEADS} -- node server.js", "2s kill A\n+0s end")
    (loss,) = run.events("power_loss")

    assert (loss["file"], loss.get("untested")) == ("data/log", None)
