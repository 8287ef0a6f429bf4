"""Client measurements, on small fake systems."""

import json

import pytest
from lib import A_LEADS, FAIL, INCONCLUSIVE, NOTEBOOK, PASS, SECOND_US, wait_for

ISOLATE_LEADER = """
    0s  isolate leader
    +0s expect writes A within 60s
    +9s heal
"""

# Stores every write, answers no lookup, and records the environment of the external client.
BLIND_CLIENT = """
[ $1 = read ] && exec cat numbers
[ $1$NODE = writeexternal ] && echo "$(uname -n) $IP ${NUMBER-no number}, peers $PEERS" > variables
while read -r n; do [ $1 = write ] && echo $n >> numbers && echo yes || echo unknown; done
"""

# Once the file `go` exists, A repeats a write, B exits, and the external client hangs.
FAULTY_CLIENT = """
[ $1 = read ] && exec cat numbers
while read -r n; do
    case $NODE$(test -e go && mkdir $NODE.once 2> /dev/null && echo !) in
    A!) echo $n >> numbers ;;
    B!) echo I give up >&2; exit 5 ;;
    external!) sleep 900 ;;
    esac
    [ ! -e seen ] || echo seen >&2
    echo $n >> numbers; echo yes
done
"""


@pytest.fixture
def no_data(cli):
    """A system that declares its client, has an external client, and stores no data."""
    lines = cli.read(NOTEBOOK).splitlines(keepends=True)
    head = "# external-client: yes\n# client: a pen\n# client-timeout: 300ms\n# stores-data: no\n"
    cli.write("slate.py", "".join([*lines[:2], head, *lines[2:]]))
    return "./slate.py"


def test_the_external_client_sees_that_the_leader_is_isolated(cli):
    run = cli.run(f"-n 2 --max-downtime 7s --set external-client=yes -- {NOTEBOOK}", ISOLATE_LEADER)
    downtime_us = run["clients"]["downtime_us"]

    assert run["exit"] == FAIL
    assert run.has_failure("downtime limit")
    assert run["summary"]["downtime_us"] == downtime_us["external"] > downtime_us["A"]


def test_fresh_reads_do_not_pass_if_no_lookup_is_answered(cli):
    cli.write("blind", BLIND_CLIENT)
    client = "--client 'sh blind' --set external-client=yes,lookup=yes,max-stale=0"
    run = cli.run(f"-n 2 {A_LEADS} {client} -- sleep 600", "1s end")

    assert run["exit"] == INCONCLUSIVE
    assert run["reason"] == "fresh reads is required, but could not be checked"
    assert any("no `lookup` returned" in entry["reason"] for entry in run["not_checked"])
    assert cli.read("variables") == "external 10.77.0.100 no number, peers A B\n"


def test_a_client_that_exits_hangs_or_repeats_a_write_is_reported(cli, no_data):
    cli.write("faulty", FAULTY_CLIENT)
    cli.write("s.ring", '1s note ready to go\n+0s expect log A "seen" within 300s\n+2s end\n')
    with cli.start(f"run s.ring -n 2 --client 'sh faulty' --trace t.jsonl -- {no_data}") as process:
        wait_for(lambda: "ready to go" in cli.read("stdout"))
        cli.write("go", "")
        wait_for(lambda: "external client has been waiting" in cli.read("stdout"))
        cli.write("seen", "")
        assert process.wait() == PASS

    text = cli.read("stdout")
    assert "B's client exits with status 5 and is restarted: I give up" in text
    assert "the downtime was measured with your own client (--client)" in text
    assert "1 write was applied more than once" in text
    assert "1 client exited and had to be restarted" in text
    assert "1 write kept a client waiting for more than 15.0 s" in text

    (run,) = json.loads(cli.explain("t.jsonl", "--format json"))["runs"]
    assert run["client"]["custom"]
    assert run["summary"]["repeated_writes"] == run["clients"]["restarts"] == 1
    assert run["summary"]["downtime_us"] > 15 * SECOND_US


@pytest.mark.parametrize("mode", ["", "no-sync"])
def test_a_leader_with_a_hung_disk_is_an_outage(cli, mode):
    scenario = """
        0s  disk leader hangs
        +4s disk all works
        +0s expect outage below 3s
    """
    run = cli.run(f"--max-downtime 3s -- {NOTEBOOK} {mode}", scenario)

    assert run["longest_leaderless_us"] == run["writes"]["lost"] == 0  # it was the leader throughout
    assert run.has_failure("downtime limit")
    assert run.has_failure("outage below")
    assert run.has_failure("no write succeeded")
