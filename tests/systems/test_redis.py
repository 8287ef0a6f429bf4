"""Redis with Sentinel, beyond the conformance suite."""

import re
from functools import partial

import pytest
from lib import FAIL, PASS, USAGE, Cli, assert_logs_match_trace, exec_during

pytestmark = pytest.mark.needs("redis")

REDIS_CONF = "tests/data/configs/redis.conf"
SENTINEL_CONF = "tests/data/configs/sentinel.conf"

LOCKED_OUT = """#!/usr/bin/env python3
from ringleader import action, main
from ringleader.systems.redis import Redis


class LockedOut(Redis):
    settings = {"repl-diskless-sync-delay": 0}

    @action
    def forget_password(self):
        self.admin_connection().config_set("masterauth", "wrong")
        return self.admin_connection().client_kill_filter(_type="master")


main(LockedOut)
"""


class TestPartition:
    """An isolated master goes on acknowledging writes while another is elected."""

    @pytest.fixture(scope="class")
    def cli(self, namespaces, tmp_path_factory):
        return Cli(tmp_path_factory.mktemp("partition"))

    @pytest.fixture(scope="class")
    def results(self, cli):
        scenario = """
            1s  isolate leader
            +0s expect leader in others within 60s
            +0s expect writes others within 60s
            +5s heal
        """
        run = partial(cli.run, f"--config {REDIS_CONF} --config {SENTINEL_CONF} -- redis", scenario)
        return exec_during(run, "redis-cli ping | grep PONG")

    @pytest.fixture
    def run(self, results):
        return results[0]

    def test_redis_cli_needs_neither_the_port_nor_the_password(self, results):
        assert results[1] == 0

    def test_it_is_a_split_brain_that_loses_writes(self, run):
        assert run["exit"] == FAIL
        assert run.has_failure("acknowledge writes at the same time")
        assert run.has_failure("found lost, written to A from")
        assert run["claim_overlap_us"] > 0
        assert run["writes"]["two_writers_us"] > 0
        assert run["writes"]["lost"] > 0

    def test_the_downtime_is_that_of_the_external_client(self, run):
        downtime_us = run["clients"]["downtime_us"]

        assert run["clients"]["downtime_of"] == "external"
        assert run["summary"]["downtime_us"] == downtime_us["external"] > 0
        assert downtime_us["A"] > downtime_us["external"]  # lost writes count as downtime

    def test_the_old_master_serves_stale_reads(self, run):
        assert run["clients"]["longest_stale"]["server"] == "A"
        assert all(event["node"] for event in run.events("stale"))  # but not for the external client

    def test_explain_finds_the_same_in_the_trace(self, cli, run):
        text = cli.explain(run.trace, "-v")

        assert "acknowledged writes found lost, written to A from" in text
        assert "stale reads from A," in text

    def test_the_trace_samples_packets_and_names_them_by_port(self, run):
        sent = run.events("send")

        assert {"redis data", "sentinel data"} <= {event["message"] for event in sent}
        assert sum(event.get("packets", 0) for event in sent) > 4 * len(sent)

    def test_the_logs_match_the_trace(self, cli, run):
        names = {f"{node}{suffix}" for node in "ABC" for suffix in (".log", ".sentinel.log")}

        assert {path.name for path in run.logs.iterdir()} == names
        assert_logs_match_trace(cli, run)

    def test_the_report_has_the_faults_and_the_configuration(self, cli, run):
        cli.explain(run.trace, "--report report.md")
        report = cli.read("report.md")

        assert re.search(r"Redis with Sentinel \(Redis [\d.]+\), your configuration", report)
        assert re.findall(r"^\d+m?s (.*)", report, re.M) == ["isolate leader", "heal", "end"]
        assert "| driver | redis-py " in report
        assert "redis.conf | bind, port | replaced |" in report
        assert "sentinel.conf | sentinel notification-script | left out |" in report
        assert "| down-after-milliseconds | 4000 | all nodes | Read back" in report

    def test_the_password_is_in_no_output(self, cli, run):
        password = re.compile("pear.{1,3}tree")
        files = [path for path in run.trace.parent.rglob("*") if path.is_file()]

        assert password.search(cli.read(REDIS_CONF))
        assert not password.search(str(run.result))
        assert not [path for path in files if password.search(path.read_text(errors="replace"))]


def test_min_replicas_to_write_stops_an_isolated_master(cli):
    cli.write("safe.conf", "min-replicas-to-write 1\nmin-replicas-max-lag 2\n")
    scenario = """
        1s  isolate A
        +0s expect role A refusing within 60s
        +0s expect leader in B C within 60s
        +0s kill A
    """
    run = cli.run("--config safe.conf --timeouts short -- redis", scenario)

    assert run["expectations"] == {"met": 2, "failed": 0}
    read = {"name": "min-replicas-to-write", "value": "1", "source": "read", "nodes": [*"ABC"]}
    assert read in run["settings"]


@pytest.mark.parametrize(
    "file, line, error",
    [
        (REDIS_CONF, "appendonly maybe", "appendonly: argument must be 'yes' or 'no'"),
        (SENTINEL_CONF, "sentinel parallel-syncs x 1", "sentinel parallel-syncs: No such master"),
    ],
    ids=["server", "sentinel"],
)
def test_a_rejected_setting_is_reported_with_the_servers_message(cli, file, line, error):
    cli.write("wrong.conf", f"{cli.read(file)}{line}\n")
    done = cli("run leader-dies -q --config wrong.conf -- redis")

    assert done.returncode == USAGE
    assert f"does not start with this configuration: {error}" in done.stderr


MONITOR_BY_NAME = "sentinel monitor shop redis-0.shop 6379 2\n"


@pytest.mark.parametrize(
    "files",
    [
        {"sentinel.conf": MONITOR_BY_NAME},
        {"sentinel.conf": "sentinel monitor shop 192.0.2.1 6379 2", "redis.conf": "replica-announce-ip r-1"},
    ],
    ids=["monitored", "announced"],
)
def test_sentinel_refuses_a_host_name_unless_it_may_resolve_it(cli, files):
    for name, text in files.items():
        cli.write(name, text)
    done = cli(f"run leader-dies -q {' '.join(f'--config {name}' for name in files)} -- redis")

    assert done.returncode == USAGE
    assert "without `sentinel resolve-hostnames yes`" in done.stderr


def test_sentinels_that_announce_names_find_the_old_master_at_a_new_address(cli):
    switches = "sentinel resolve-hostnames yes\nsentinel announce-hostnames yes\n"
    cli.write("sentinel.conf", f"{MONITOR_BY_NAME}{switches}sentinel announce-ip redis-1.shop\n")
    cli.write("redis.conf", "replicaof redis-0.shop 6379\nreplica-announce-ip redis-1.shop\n")
    scenario = """
        readdress A
        unresolve A
        kill A
        expect leader in B C within 60s
        expect writes within 60s
        revive A
        resolve A
        expect ready within 90s
    """
    files = "--config redis.conf --config sentinel.conf"
    run = cli.run(f"{files} --max-lost 1000 --timeouts short -- redis", scenario)
    log = run.log("B.sentinel")

    assert run["expectations"] == {"met": 3, "failed": 0}
    assert "Failed to resolve hostname 'A'" in log
    assert re.search(r"\+switch-master shop A 6379 [BC] 6379", log)
    assert "10.77." not in log


def test_the_server_and_sentinel_stop_and_start_separately(cli):
    scenario = """
        # A stopped server saves its data and stays down, unlike one that has crashed.
        0s  stop-server B
        +0s expect log B "DB saved on disk" within 60s
        +0s stop-manager B
        +0s stop-manager B
        +0s stop-manager C
        +2s expect role B exited within 60s
        +0s expect no log B "Ready to accept"

        # A rejected connection fails at once. A dropped one would wait for a minute.
        +0s block A port 6379 inbound reject
        +0s expect log C "Connection refused" within 30s
        +0s heal

        # A revived Sentinel is not mistaken for the server beside it.
        +0s revive all
        +0s expect ready within 60s
        +0s stop-server B
        +0s expect role B exited within 60s
        +0s revive B
    """
    run = cli.run("--timeouts short -- redis", scenario)
    summary = cli.explain(run.trace, "-v")

    assert run["exit"] == PASS
    assert "B's manager cannot be shut down: no process has `[sentinel]`" in summary
    for process in "server", "manager":
        assert f"B's {process} shuts down" in summary
        assert f"B's {process} restarts" in summary


@pytest.mark.slow
def test_the_server_notices_network_and_disk_faults(cli):
    scenario = """
        +0s reset A C
        +0s crash B
        +0s wipe B
        +0s revive B
        +0s expect role B follower within 60s
        +0s unplug C
        # Without this wait, the failover below can end before a Sentinel has missed C.
        +0s expect log A "+sdown slave 10.77.0.3" within 60s
        +0s disk A full
        +0s expect role A refusing within 60s
        +0s expect leader B within 60s
        +0s plug C
        +0s kill A
        +0s expect leader B within 60s
    """
    run = cli.run("--max-lost 1000 --timeouts short -- redis --appendonly yes", scenario)
    before_full, full, _ = run.log("A").partition("AOF file: No space left on device")
    impacts = {event["impact"] for event in run.events("impact")}

    assert run["exit"] == PASS
    assert full
    assert len(re.findall("Connection with replica .* lost", before_full)) >= 2
    assert len(re.findall("Creating AOF base file.*on server start", run.log("B"))) == 2
    assert impacts == {"calls-failed", "carriers-lost", "connections-reset", "packets-dropped"}


@pytest.mark.slow
def test_two_servers_need_the_vote_of_a_third_sentinel(cli):
    scenario = """
        0s  expect role monitor monitor within 60s
        +0s pause monitor
        +0s kill minority
        +0s expect no leader for 1P
        +0s resume monitor
        +0s expect leader B within 60s
    """
    run = cli.run("--set kinds=C=monitor --max-lost 1000 --timeouts short -- redis", scenario)

    assert run["exit"] == PASS
    assert run.events("read")[-1]["readers"] == ["B"]


@pytest.mark.slow
def test_a_switchover_loses_writes_and_needs_a_sentinel(cli):
    without_sentinels = """
        +0s crash-manager all
        +0s call resign leader
        +0s expect writes within 60s
        +0s crash-server follower
        +2s expect role follower follower within 60s
        +0s revive all
    """
    switchover = cli.read("assets/scenarios/systems/sentinel-switchover.ring")
    run = cli.run("-- redis", switchover + without_sentinels)
    summary = cli.explain(run.trace, "-v")

    assert run["exit"] == FAIL
    assert run.has_failure("durability")
    assert [event["met"] for event in run.events("expect")] == [True, True, False, True, True]
    assert re.search("is done: the Sentinel on . has begun a failover", summary)
    assert re.search("fails with status 1: no Sentinel names . as the master", summary)
    assert summary.count("'s manager restarts") == 3


def test_a_replica_that_applies_no_write_fails_the_final_check(cli):
    """C does not know a command of its master, like an older version. Its link stays up."""
    system = "redis 'C:--rename-command=HINCRBY OTHERNAME'"
    run = cli.run(f"--timeouts short --set wait-timeout=30s -- {system}", "expect ready A B within 90s")
    again = cli(f"explain {run.trace}")

    assert run["expectations"] == {"met": 1, "failed": 0}
    assert run["exit"] == again.returncode == FAIL
    assert re.search(r"C is missing ([\d,]+) of the leader's \1 writes", run["failures"][0])


def test_a_replica_that_cannot_sync_again_is_not_ready(cli):
    cli.write("locked_out.py", LOCKED_OUT)
    scenario = """
        expect ready within 90s
        call forget-password C
        expect log C "Unable to AUTH" within 60s
        expect ready C within 20s
    """
    run = cli.run("-- ./locked_out.py", scenario)

    assert [event["met"] for event in run.events("expect")] == [True, True, False]
    assert run.has_failure("C is disconnected: its link to the master is down: Unable to AUTH")


@pytest.mark.slow
def test_only_a_replica_that_sentinel_knows_is_said_to_wait_for_it(cli):
    """D is a replica of B from the start, and C becomes one."""
    files = ""
    for number, master in enumerate([0, 1, 1, 2], 1):
        follows = f"replicaof 192.0.2.{master} 6379\n" if master else ""
        cli.write(f"{number}.conf", f"bind 192.0.2.{number}\n{follows}")
        files += f" --config {number}.conf"
    scenario = """
        expect role C follower within 60s
        expect role D follower within 60s
        call follow C to B
        expect role C backoff within 60s
        +3s expect role D follower within 0s
        +0s expect role D leader within 0s  # fails, so that the run does not wait for D to recover
    """
    run = cli.run(f"--timeouts short {files} -- redis failover-timeout=180000", scenario)

    assert [event["met"] for event in run.events("expect")] == [True] * 4 + [False]
