"""A run that does not pass quotes the servers' logs. unit/systems/log_quotes.c has the rules."""

import json
import re

import pytest
from lib import A_LEADS, FAIL, INCONCLUSIVE

# A always leads. The others log errors whenever A is down or silent.
ERROR_LOGGER = r"""#!/bin/sh
# system: A complainer
# client: none
# secret: known-phrase
# actions: complain flood
say() { printf '7:X 03 Mar 2025 01:00:00.100 # %b\n' "$1"; }
case $1 in
version) echo Complainer 1.0 ;;
start) while sleep 0.2; do
    say "Can't handle RDB format version 12"
    [ $NODE = A ] || ! [ -e $SHARED_DIR/trouble ] || say "$(cat $SHARED_DIR/trouble)"
    done ;;
state) [ $NODE = A ] && echo leader || echo follower ;;
complain) printf '%s' 'Unable to AUTH to MASTER: known-phrase password=other-phrase \033[2J<b>' > $SHARED_DIR/trouble ;;
flood) { head -c 20000000 /dev/zero | tr '\0' x; echo; } >> "$RINGLEADER_LOGS/$NODE.second.log" ;;
esac
"""
PROVOKE_ERROR = """expect log A "RDB format" within 60s
+2s call flood B
call complain B
expect log B "Unable to AUTH" within 60s
"""


def test_the_lines_of_the_failed_phase_reach_every_format_without_secrets(cli):
    cli.write("complainer.sh", ERROR_LOGGER)
    cli.write("failing.ring", f"{PROVOKE_ERROR}expect role B leader within 5s\n")
    outputs = "--report out.html --report out.md --trace out.jsonl"
    done = cli(f"run failing.ring -q -n 2 {outputs} -- ./complainer.sh")
    texts = [done.stdout, cli.explain("out.jsonl")]
    texts += [cli.read("out.html"), cli.read("out.md")]
    texts += [cli.explain("out.jsonl", f"--format {name}") for name in ("junit", "tap")]

    assert done.returncode == FAIL
    for text in texts:
        assert "Unable to AUTH to MASTER: ************ password=****" in text
        assert "masterauth" in text  # the advice
        assert "RDB format version" not in text  # it was also logged during the baseline
        assert "-phrase" not in text and "\x1b" not in text
    assert "<b>" not in cli.read("out.html")
    assert "-phrase" not in cli.read("out.jsonl")

    (run,) = json.loads(cli.explain("out.jsonl", "--format json"))["runs"]
    (line,) = run["log_lines"]
    assert (line["node"], line["problem"]) == ("B", "auth") and line["count"] > 1


@pytest.mark.slow
def test_an_inconclusive_row_quotes_its_undecided_phase(cli):
    """No failover time was specified, so the missed deadline is not a failure."""
    line = "7:X 03 Mar 2025 01:00:00.100 # -failover-abort-no-good-slave master m 10.77.0.1 6379"
    start = f"""while sleep 0.3; do
        [ $NODE = A ] && touch $SHARED_DIR/alive
        [ -z "$(find $SHARED_DIR/alive -newermt '-10 seconds')" ] && echo '{line}'
    done"""
    cli.write("start.sh", f"#!/bin/sh\n[ -e $SHARED_DIR/alive ] || touch $SHARED_DIR/alive\n{start}\n")
    row = cli.survey("kill", f"-n 2 {A_LEADS} -- ./start.sh")

    assert cli(f"explain {row.trace}").returncode == row["exit"] == INCONCLUSIVE
    assert row.phases()["failover"] == "inconclusive"
    assert [line["problem"] for line in row["log_lines"]] == ["no-fit-replica"]


@pytest.mark.needs("redis")
def test_a_survey_shows_why_sentinel_gave_up_but_not_that_the_master_is_down(cli):
    options = "--timeouts short --set wait-timeout=20s --max-lost 100000"
    done = cli(f"survey --only kill -q {options} -- redis --replica-priority 0 --appendonly yes")
    lines = done.stdout[done.stdout.index("FAIL  kill: no node took over") :].splitlines()

    assert done.returncode == FAIL
    assert any("s: -failover-abort-no-good-slave" in line for line in lines)
    assert "SENTINEL REPLICAS" not in done.stdout  # general advice, which needs -v
    assert "+sdown" not in done.stdout and "+odown" not in done.stdout


@pytest.mark.needs("etcd")
def test_a_server_that_rejects_its_data_shows_its_status_and_its_error(cli):
    scenario = "expect ready\nkill C\nwipe C\nrevive C\n"
    scenario += "expect role C exited within 120s\nexpect ready within 2s\n"
    run = cli.run("-- etcd", scenario)
    first = run["log_lines"][0]

    assert run["exit"] == FAIL
    assert first["node"] == "C" and first["exit_status"] > 0
    assert "already been bootstrapped" in first["line"] or "out of range" in first["line"]


def test_a_server_that_ends_with_its_disk_shows_its_status_and_its_error(cli):
    server = "sh -c 'while sync $NODE_DIR; do sleep 0.1; done; echo odd: password=phrase; exit 7'"
    scenario = "disk B fails\nexpect role B down within 60s\nexpect role B follower within 1s\n"
    (line,) = cli.run(f"--client none {A_LEADS} -- {server}", scenario)["log_lines"]

    assert (line["node"], line["exit_status"], line["line"]) == ("B", 7, "odd: password=******")


def test_y_shows_the_matched_lines_of_a_node_or_else_its_last_ones(cli):
    server = """echo banner; echo "greeting from $NODE"
    [ $NODE = B ] || echo '7:M 03 Mar 2025 01:00:00.100 * MASTER MODE enabled'
    sleep 600"""
    cli.write("server.sh", f"#!/bin/sh\n{server}\n")
    run = cli.run(f"-n 2 --client none {A_LEADS} -- ./server.sh", "+5s expect role A leader\n")
    cli.write("keys", "key y\nscreen a.txt\nkey 2\nscreen b.txt\n")
    cli(f"{run.trace} --at 600s --no-terminal --size 80x24 --keys keys")

    assert "MASTER MODE enabled" in cli.read("a.txt") and "banner" not in cli.read("a.txt")
    assert re.search(r"B's latest log lines.*s +greeting from B.*s +banner", cli.read("b.txt"), re.S)
