"""Services that hold a lock in a real store."""

import re

import pytest
from lib import FAIL, INCONCLUSIVE, PASS

pytestmark = pytest.mark.needs("redis", "etcd")

SERVICE = "-n 2 --set idle=30s --works batch"


def isolate_the_holder(cli, store, mode):
    scenario = """
        0s  cut leader store
        +0s expect role B leader within 60s
        +2s end
    """
    program = f"tests/data/systems/lock.py {store} {mode}"
    return cli.run(f"{SERVICE} --store {store} -- {program}", scenario)


def run_with_sentinel(cli, scenario, options=""):
    """A works throughout, whatever happens to the store."""
    cli.write("a.sh", "[ $NODE = A ] || exec sleep 3600\nwhile echo batch; do sleep 0.1; done\n")
    store = "--store redis --store-nodes 3 --set wait-timeout=3m"
    return cli.run(f"{SERVICE} {store} {options} -- sh a.sh", scenario)


def test_a_holder_that_works_without_its_store_is_a_split_brain(cli):
    run = isolate_the_holder(cli, "redis", "careless")

    assert run["exit"] == FAIL
    assert run["reason"] == "split brain of A and B"
    assert run["summary"]["split_brain_us"] > 0
    assert re.search("A continued to work for .* after B began", cli.explain(run.trace, "-q"))


@pytest.mark.parametrize("store", ["redis", "etcd"])
def test_a_holder_that_exits_without_its_store_passes(cli, store):
    run = isolate_the_holder(cli, store, "careful")

    assert run["exit"] == PASS
    assert run["work"]["measured"] == "work"
    assert run["work"]["overlaps"] == 0
    assert run["summary"]["failover_us"] > 0
    assert run.events("work")[0]["line"] == "processing batch 1"
    assert "on A exits with status 1 and is restarted" in cli.explain(run.trace, "-v")


def test_a_switchover_of_the_store_is_no_failover_of_the_service(cli):
    scenario = """
        0s  resign store leader
        +0s expect action succeeds
        +0s expect role C store within 180s
        +0s expect writes
    """
    run = run_with_sentinel(cli, scenario)

    assert run["exit"] == PASS
    assert run["summary"]["failover_us"] is None
    assert run["store"]["summary"]["failover_us"] > 0


def test_writes_that_the_store_loses_are_reported_separately(cli):
    # By default, Sentinels that split their votes would retry only after six minutes.
    config = """
        sentinel monitor m 127.0.0.1 6379 2
        sentinel down-after-milliseconds m 15000
        sentinel failover-timeout m 10000
    """
    scenario = """
        0s  partition A C
        +0s expect writes C within 180s
        +0s expect writes D within 180s
        +3s heal
        +0s expect role C store within 180s
    """
    cli.write("sentinel.conf", config)
    run = run_with_sentinel(cli, scenario, "--max-lost 0 --config sentinel.conf")

    assert run["exit"] == FAIL
    assert "the store lost more acknowledged writes than --max-lost allows" in run["reason"]
    assert run["summary"]["split_brain_us"] == 0
    assert run["summary"]["lost_writes"] is None
    assert run["store"]["summary"]["lost_writes"] > 0
    assert run["store"]["display"]["claimed_us"] > 0


JOBS = """
import contextlib, sys, time, redis
store = redis.Redis()
lock = store.lock("job", timeout=60, sleep=0.001) if sys.argv[1] == "lock" else contextlib.nullcontext()
while True:
    with lock:
        print("job begins")
        time.sleep(0.001)
        print("job done")
    time.sleep(0.005)
"""


@pytest.mark.parametrize(
    ("mode", "patterns", "verdict"),
    [
        ("lock", "--works done", INCONCLUSIVE),
        ("lock", "--begins begins --ends done", PASS),
        ("none", "--works done", FAIL),
    ],
)
def test_short_jobs_fail_only_without_a_lock(cli, mode, patterns, verdict):
    cli.write("jobs.py", JOBS)
    options = f"--store redis --client none --overlap 0 {patterns}"
    run = cli.run(f"{options} -- /usr/bin/python3 jobs.py {mode}", "2s end")

    assert run["exit"] == verdict
    assert ("--begins and --ends" in run["reason"]) == (verdict == INCONCLUSIVE)


def test_a_url_with_a_password_works_in_the_clients_of_redis(cli):
    cli.write("redis.conf", 'requirepass "a b@/:%+"\nmasterauth "a b@/:%+"\n')
    cli.write("ping.sh", """
        redis-cli --no-auth-warning -u "$REDIS_URL" ping
        /usr/bin/python3 -c 'import os, redis; print(redis.from_url(os.environ["REDIS_URL"]).ping())'
    """)

    assert cli("with --store redis --config redis.conf -- sh ping.sh").stdout == "PONG\nTrue\n"
