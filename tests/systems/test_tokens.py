"""Fencing tokens in a service's output."""

import pytest
from lib import FAIL, USAGE

# A works with token 7. B starts to work, with token $1, when A gets SIGTERM, which A ignores.
SERVICE = """
[ $NODE = A ] && token=7 || { token=$1; until [ -e free ]; do sleep 0.1; done; }
trap "touch free" TERM
while echo "wrote with token $token"; do sleep 0.1; done
"""
SCENARIO = """
    0s  shutdown A
    +0s expect role B leader within 60s
    +4s heal
"""
OPTIONS = (
    r"-n 2 --set idle=30s --store tests/data/systems/idle-store.sh --works 'token (?P<token>\w+)'"
)


@pytest.fixture(autouse=True)
def service(cli):
    cli.write("service.sh", SERVICE)


def test_a_higher_token_hides_no_overlap(cli):
    run = cli.run(f"{OPTIONS} --overlap 0 -- sh service.sh 8", SCENARIO)

    assert run["exit"] == FAIL
    assert run["reason"] == "split brain of A and B"
    assert run["work"]["late_token"]["token"] == "7"
    assert "wrong_token" not in run["work"]


def test_an_equal_token_is_a_violation(cli):
    run = cli.run(f"{OPTIONS} --overlap 0 -- sh service.sh 7", SCENARIO)

    assert "B took over with token 7 after A had used token 7" in cli.explain(run.trace)


def test_a_token_must_be_a_number(cli):
    cli.write("two.ring", SCENARIO)
    done = cli(f"run two.ring -q {OPTIONS} --overlap 10m -- sh service.sh None")

    assert done.returncode == USAGE
    assert "matched `None` on B, but a fencing token must be an unsigned integer" in done.stderr
