"""What every adapter must do, checked against the real system.

pytest tests/systems/test_conformance.py --systems 'patroni galera'
"""

# no sanitizer: it tests the adapters, and test_misconfigured.py runs the same C code.

import json
import re
import shutil
from dataclasses import dataclass, replace
from functools import partial

import pytest
from lib import ADAPTERS, ENVIRONMENT, FAIL, PASS, USAGE, assert_logs_match_trace, exec_during
from ringleader.__main__ import find

# How a member is compared with the leader.
LOCAL_READ = "local-read"
REPLICATION_STATUS = "replication-status"
ROLE_ONLY = "role"  # the system stores no data

ASYNCHRONOUS = "--max-lost 1000"  # a failover may lose the latest writes


@dataclass(frozen=True)
class Cluster:
    options: str = ""  # of ringleader
    settings: str = ""  # of the system


@dataclass(frozen=True)
class Wipe:
    """What happens when the leader restarts at once with an empty disk."""

    files: str = ""  # the configuration that the adapter may put on that disk before the server starts
    # An expression in the adapter for an ID that the server stores, if it has one that is not
    # derived from its configuration.
    stored_id: str = "None"
    procedure: str | None = None
    failure: str | None = None  # a pattern for the reason, if the real system fails the row
    options: str = ""  # of ringleader, in place of those of `healthy`
    may_split: bool = False  # a split brain depends on timing, and is not the test's concern


@dataclass(frozen=True)
class Restore:
    """What happens when all nodes start from an older backup."""

    change: Cluster = Cluster()  # added to `healthy`
    procedure: str | None = None
    failure: str | None = None  # a pattern for the reason, if the real system fails the row


@dataclass(frozen=True)
class Blackout:
    """What happens when all nodes lose power."""

    durable: str = ""  # the settings with which the system's manual promises to lose nothing
    # Settings that acknowledge a write long before it is synced, or None if there are none.
    lax: str | None = None
    lax_variables: tuple[tuple[str, str], ...] = ()  # for what no setting can express
    # If they only put the sync off for a moment, the row may lose nothing. Then the disks are slowed
    # down before the power loss, and these lines bring the cluster back.
    repair: str = ""
    advice: str = ""  # the setting that the advice then names, if there is one
    untested: str | None = None  # why the server's files are kept, synced or not


@dataclass(frozen=True)
class Adapter:
    comparison: str
    cannot_fail_over: Cluster  # added to `healthy`; the cluster must still start and serve clients
    logged_reason: str | None  # a pattern for the quoted log line, or None if the servers log none
    healthy: Cluster = Cluster()
    own_client: str = "true"  # a shell command that must succeed under `exec leader`
    wipe: Wipe = Wipe()
    # The row `reschedule`: PASS, a pattern for the reason of a true failure, or None if it is skipped.
    reschedule: int | str | None = None
    restore: Restore = Restore()
    blackout: Blackout = Blackout()
    known_defect: str | None = None  # a pattern for the reason or log of a true failure in some runs


# The problems that the servers of a busy machine rightly log.
OF_LOAD = {"late-heartbeats", "overload", "pause", "slow-check", "slow-disk", "slow-store", "tilt"}

TWO_NODES = Cluster("-n 2")  # the survivor is not a majority

SENTINEL = Adapter(
    LOCAL_READ,
    healthy=Cluster(ASYNCHRONOUS),
    cannot_fail_over=Cluster(settings="--quorum 3 --appendonly yes"),
    logged_reason=None,
    own_client="redis-cli role | grep master",
    restore=Restore(Cluster(settings="--appendonly yes")),  # by default, the writes are not on disk
    wipe=Wipe(
        "redis.conf sentinel.conf",
        stored_id="self.sentinel_request(NODE, 'MYID')",
        options="--max-lost 1000000",  # the empty master may stay the master, and empty its replicas
        may_split=True,  # if it restarts too slowly for that, it is a second master for a while
    ),
    reschedule=PASS,
    blackout=Blackout(
        durable="--appendonly yes --appendfsync always",
        lax="--appendonly yes --appendfsync no",
        advice="appendfsync",
    ),
)
SHARDED = Adapter(
    LOCAL_READ,
    healthy=Cluster(ASYNCHRONOUS),
    cannot_fail_over=Cluster(settings="--cluster-replica-no-failover yes --appendonly yes"),
    logged_reason=None,
    own_client="redis-cli exists '' | grep -x 0",  # this key belongs to another shard
    wipe=Wipe("redis.conf", stored_id="self.cluster('MYID')", procedure="join"),
    restore=SENTINEL.restore,
    blackout=SENTINEL.blackout,
    reschedule=PASS,
)

TABLE = {
    "etcd": Adapter(
        LOCAL_READ,
        cannot_fail_over=TWO_NODES,
        logged_reason="became (pre-)?candidate",
        own_client="etcdctl member list" if shutil.which("etcdctl") else "true",  # a separate package
        wipe=Wipe(stored_id="adapter.raft_status()['id']", procedure="rejoin"),
        blackout=Blackout(lax="--unsafe-no-fsync", advice="--unsafe-no-fsync"),
        reschedule=PASS,
    ),
    "galera": Adapter(
        LOCAL_READ,
        cannot_fail_over=TWO_NODES,
        logged_reason="primary = no|(?i:non.primary)",
        own_client="mariadb -e 'show tables'",
        wipe=Wipe("data", stored_id="adapter.status_of(NODE)['wsrep_gcomm_uuid']"),
        # The server maps tc.log and galera.cache, but not InnoDB's files.
        blackout=Blackout(
            lax="innodb_flush_log_at_trx_commit=2 innodb_flush_log_at_timeout=60",
            advice="innodb_flush_log_at_trx_commit",
            untested="mmap",
        ),
        reschedule=PASS,
    ),
    "keepalived": Adapter(
        ROLE_ONLY,
        cannot_fail_over=Cluster("-n 2 --set failover=10s", "advert_int=2 B:down_timer_adverts=100"),
        logged_reason=None,
        wipe=Wipe("keepalived.conf"),
    ),
    "kubernetes": Adapter(
        ROLE_ONLY,
        cannot_fail_over=Cluster("--set failover=8s", "--leader-elect-lease-duration=10m"),
        logged_reason=None,
    ),
    "mongodb": Adapter(
        LOCAL_READ,
        cannot_fail_over=TWO_NODES,
        logged_reason="cannot see a majority",
        reschedule=PASS,
        restore=Restore(failure="a fresh client was served"),  # the running driver refuses the lower term
        blackout=Blackout(lax="w=1", repair="+0s revive all", advice="j"),
    ),
    "mysql": Adapter(
        LOCAL_READ,
        cannot_fail_over=TWO_NODES,
        logged_reason="not able to reach a majority",
        # The procedure may have created the data directory by then.
        wipe=Wipe("data", stored_id="adapter.admin_query('select @@server_uuid')", procedure="provision"),
        restore=Restore(procedure="restart-group"),
        blackout=Blackout(
            lax="innodb_flush_log_at_trx_commit=2 sync_binlog=0 group_replication_start_on_boot=off",
            # The others could not rejoin: the binary log may now lack what InnoDB has.
            repair="+0s revive A\n+0s call bootstrap A",
            advice="innodb_flush_log_at_trx_commit",
        ),
    ),
    "nats": Adapter(
        LOCAL_READ,
        cannot_fail_over=Cluster(settings="stream.num_replicas=2"),
        logged_reason="NO quorum",
        blackout=Blackout(durable="jetstream.sync_interval=always", lax="", advice="sync_interval: always"),
        reschedule=PASS,
        # In NATS 2.9, a former leader's file can keep a message in place of an acknowledged one.
        # And after a power loss has emptied its unsynced snapshot, a replica may never catch up.
        known_defect="that the leader does not have|last sequence mismatch|Snapshot corrupt",
    ),
    "pacemaker": Adapter(
        ROLE_ONLY,
        cannot_fail_over=Cluster("-n 2", "quorum.two_node=0"),
        logged_reason="(?i)quorum",
        wipe=Wipe("corosync.conf pacemaker ringid_1"),  # the new Corosync is running by then
    ),
    "patroni": Adapter(
        LOCAL_READ,
        healthy=Cluster(ASYNCHRONOUS),
        cannot_fail_over=TWO_NODES,
        logged_reason="DCS|No more machines",
        own_client="psql -c 'select 1' && patronictl list | grep Leader",
        wipe=Wipe("etcd patroni.yml", procedure="replace-etcd"),  # the new etcd is running by then
        # Otherwise a standby that lacks the latest writes may take the lock first.
        blackout=Blackout(
            durable="synchronous_mode=true synchronous_mode_strict=true",
            lax="postgresql.parameters.synchronous_commit=off postgresql.parameters.wal_writer_delay=2s",
            advice="synchronous_commit",
        ),
        reschedule=PASS,
    ),
    "rabbitmq": Adapter(
        REPLICATION_STATUS,
        cannot_fail_over=TWO_NODES,
        logged_reason=None,
        own_client="rabbitmqctl list_vhosts",
        wipe=Wipe(".erlang.cookie rabbitmq.conf", procedure="replace"),
        blackout=Blackout(
            lax="",
            lax_variables=(("RABBITMQ_SERVER_ADDITIONAL_ERL_ARGS", "-ra wal_sync_method none"),),
        ),
        reschedule=PASS,
    ),
    "redis": SENTINEL,
    "redis-cluster": replace(SHARDED, wipe=replace(SHARDED.wipe, failure="no node took over")),
    "repmgr": Adapter(
        LOCAL_READ,
        healthy=Cluster(ASYNCHRONOUS),
        cannot_fail_over=Cluster(settings="failover=manual"),
        logged_reason="not configured for automatic failover",
        own_client="psql -c 'select 1' && repmgr node status",
        wipe=Wipe(procedure="recover"),
        restore=Restore(procedure="start-repmgrd"),
        blackout=Blackout(
            lax="postgresql.synchronous_commit=off postgresql.wal_writer_delay=2s",
            advice="synchronous_commit",
        ),
        reschedule=PASS,
    ),
    "valkey": SENTINEL,
    "valkey-cluster": SHARDED,
    "vault": Adapter(
        REPLICATION_STATUS,
        cannot_fail_over=TWO_NODES,
        logged_reason="Election timeout reached|[Pp]re-?vote",
        own_client="vault secrets list",
        reschedule=PASS,
    ),
    "zookeeper": Adapter(
        LOCAL_READ,
        cannot_fail_over=TWO_NODES,
        logged_reason="Notification time out",
        wipe=Wipe("myid zoo.cfg"),
        blackout=Blackout(lax="forceSync=no", advice="forceSync"),
        restore=Restore(failure="a fresh client was served"),  # the running driver has seen a later zxid
        reschedule=PASS,
    ),
}

# No sync completes in the last second, so a server that waits for one acknowledges nothing then.
SLOW_BLACKOUT = """
    +1s disk all slow 60s
    +1s kill all
    +0s disk all works
    {repair}
    +0s expect writes within 180s
    +0s expect nothing lost within 180s
    +0s end
"""

# An adapter whose node boots after a power loss, but never starts its server again.
STAYS_DOWN = """#!/usr/bin/env python3
import signal

from ringleader import main
from ringleader.node import WAS_READY
from {adapter.__module__} import {adapter.__name__}


class StaysDown({adapter.__name__}):
    procedures = {{}}

    def start(self):
        if WAS_READY:
            signal.pause()
        return super().start()


main(StaysDown)
"""

# An adapter that logs what is on a node's disk when its server starts, and the server's stored ID.
OBSERVED = """#!/usr/bin/env python3
import os

import {adapter.__module__} as adapter
from ringleader import main
from ringleader.errors import attempt
from ringleader.node import NODE, NODE_DIR, log
from ringleader.server import Server


def run(server, run=Server.run):
    command = server.command

    def first_command():
        server.command = command
        words = command() if callable(command) else command
        log(" ".join(["observed files:", *sorted(os.listdir(NODE_DIR))]))
        return words

    server.command = first_command
    return run(server)


class Observed(adapter.{adapter.__name__}):
    logged_id = None

    def role(self):
        if (stored_id := attempt(lambda: {stored_id})) and stored_id != self.logged_id:
            self.logged_id = stored_id
            log(f"observed ID: {{stored_id}}")
        return super().role()


Server.run = run
main(Observed)
"""

# These systems survive a crash of the service only if they are configured to check it.
SERVICE_CHECKS = {
    "keepalived": {
        PASS: Cluster("--config tests/data/configs/keepalived.conf"),
        FAIL: Cluster("--config tests/data/configs/keepalived-weight-nopreempt.conf"),
    },
    "pacemaker": {
        PASS: Cluster("-n 2"),
        FAIL: Cluster("-n 2 --config tests/data/configs/cib-unmonitored.xml", "stonith-enabled=no"),
    },
}


def pytest_generate_tests(metafunc):
    if "system" in metafunc.fixturenames:
        requested = metafunc.config.getoption("systems")
        names = TABLE if requested == "all" else requested.split()
        if marker := metafunc.definition.get_closest_marker("applies_to"):
            names = [name for name in names if name in marker.args]
        systems = [pytest.param(name, marks=pytest.mark.needs(name)) for name in names]
        metafunc.parametrize("system", systems)


def kill_leader(cli, system, change=Cluster(), program=None, row="kill", **variables):
    healthy = TABLE[system].healthy
    options = f"--timeouts short {healthy.options} {change.options}"
    settings = f"{healthy.settings} {change.settings}"
    return cli.survey(row, f"{options} -- {program or system} {settings}", **variables)


def killed_node(row):
    return row.events("stop")[0]["node"]


def excuse_known_defect(system, row):
    defect = TABLE[system].known_defect
    if not defect or row["exit"] != FAIL:
        return

    quotes = (quote["line"] for quote in row.result.get("log_lines", ()))
    if any(re.search(defect, text) for text in (row["reason"], *row["failures"], *quotes)):
        pytest.xfail(row["reason"])


def quotes_if_failed(cli, row):
    """Returns the log lines that a passing row would quote if each phase after its fault failed."""
    baseline, met, rest = row.trace.read_text().partition('"met":true')
    cli.write("failed.jsonl", baseline + met + rest.replace(met, '"met":false'))
    (run,) = json.loads(cli.explain("failed.jsonl", "--format json"))["runs"]

    assert run["exit"] == FAIL
    quotes = [quote for quote in run.get("log_lines", ()) if not quote.get("step_down_reason")]
    return [quote for quote in quotes if quote.get("problem") not in OF_LOAD]


def test_every_adapter_is_in_the_table():
    files = ADAPTERS.glob("ringleader/systems/[a-z]*.py")
    assert set(TABLE) == {file.stem.replace("_", "-") for file in files}


def test_a_healthy_cluster_passes(cli, system):
    row = kill_leader(cli, system)

    assert row["exit"] == PASS, row["reason"]
    assert row.phases() == dict.fromkeys(["baseline", "fault", "failover", "recovery"], "passed")

    # The old leader has rejoined and was compared. Witnesses and other shards need only a role.
    members = row["phases"]["recovery"]["members"]
    assert members[killed_node(row)]["check"] == TABLE[system].comparison
    assert {member["check"] for member in members.values()} <= {TABLE[system].comparison, ROLE_ONLY}

    assert not quotes_if_failed(cli, row)  # mark the rule of such a line as `routine`

    # `system` comes from the programs before the start, and `versions` from the running servers.
    assert len(row["versions"]) == row["nodes"]
    assert {versions["first"] for versions in row["versions"].values()} == {row["system"]}
    assert not [one for one in row.result.get("settings", ()) if one["source"] == "overridden"]

    if (ADAPTERS / f"logs/{system.replace('valkey', 'redis')}.logs").exists():
        assert_logs_match_trace(cli, row)


def test_a_healthy_cluster_fails_over_three_times(cli, system):
    row = kill_leader(cli, system, row="repeated-failover")
    excuse_known_defect(system, row)
    rounds = row["passed_rounds"]

    assert row["exit"] == PASS, row["reason"]
    assert len(rounds) == 3
    assert all(one["new_leader"] not in (None, one["old_leader"]) for one in rounds)


def test_durable_settings_lose_nothing_in_five_blackouts(cli, system):
    """Uses one cluster, which is quicker than five rows, and also cuts the power after a recovery."""
    expected, adapter = TABLE[system].blackout, find(system)
    if system == "nats" and re.search(r"NATS 2\.(\d|10)\.", cli("survey nats --dry-run").stdout):
        pytest.skip("NATS 2.9 has no sync_interval, and 2.10 does not always join after a start")

    lines = ["+2s kill all", "+1s repair within 180s", "+0s expect writes within 180s"]
    if adapter.stores_data:
        lines.append("+0s expect nothing lost within 180s")
    preparation = adapter.preparations.get("kill-all")
    first = [f"+0s call {preparation} all"] if preparation else []
    scenario = "\n".join([*first, *5 * lines, "+0s end"])
    run = cli.run(f"--timeouts short -- {system} {expected.durable}", scenario)

    assert not run.events("lost"), run["reason"]
    excuse_known_defect(system, run)
    assert run["exit"] == PASS, run["reason"]
    assert len(run.events("stop")) >= 5 * run["nodes"]
    assert {loss.get("untested") for loss in run.events("power_loss")} <= {expected.untested}
    is_checked = "durability" not in {one["property"] for one in run["not_checked"]}
    assert is_checked == (adapter.stores_data and not expected.untested)


@pytest.mark.applies_to(*(name for name in TABLE if TABLE[name].blackout.lax is not None))
def test_lax_settings_lose_writes_in_a_blackout(cli, system, monkeypatch):
    expected = TABLE[system].blackout
    for name, value in expected.lax_variables:
        monkeypatch.setitem(ENVIRONMENT, name, value)
    arguments = f"--timeouts short -- {system} {expected.lax}"
    if expected.repair:
        row = cli.run(arguments, SLOW_BLACKOUT.format(repair=expected.repair))
    else:
        row = cli.survey("kill-all", arguments)
    losses = row.events("power_loss")

    assert row["exit"] == FAIL, row["reason"]
    assert row.events("lost"), row["reason"]
    assert (f"`{expected.advice}`" if expected.advice else "sync a write") in cli.explain(row.trace)
    assert any(loss["lost_bytes"] for loss in losses)
    assert {loss.get("untested") for loss in losses} == {expected.untested}


def test_a_foreign_file_is_rejected_before_anything_starts(cli, system):
    for file in "variables.env", "values.yaml":
        done = cli(f"survey {system} --only kill --config tests/data/foreign/{file} --keep kept")

        assert done.returncode == USAGE
        assert "Give the file that the server reads" in done.stderr
        assert "example-phrase" not in done.stderr + done.stdout
        assert not (cli.directory / "kept").exists()


def test_a_dir_without_the_programs_is_rejected(cli, system):
    done = cli(f"survey --only kill -- {system} programs=tests")

    assert done.returncode == USAGE
    assert "invalid option programs" in done.stderr


def test_a_cluster_that_cannot_fail_over_fails(cli, system):
    row = kill_leader(cli, system, TABLE[system].cannot_fail_over)

    assert row["exit"] == FAIL, row["reason"]
    assert row.phases()["baseline"] == row.phases()["fault"] == "passed"
    assert row.phases()["failover"] == "failed"

    # The other clusters have a majority left, or need none.
    lacks_majority = TABLE[system].cannot_fail_over == TWO_NODES or system in ("nats", "pacemaker")
    assert ("only 1 of 2 voters was left" in json.dumps(row.result)) == lacks_majority

    if reason := TABLE[system].logged_reason:
        assert any(re.search(reason, quote["line"]) for quote in row["log_lines"])


def test_a_member_that_does_not_recover_is_named(cli, system):
    """Also tries the system's own client, because this run waits long enough for that."""
    cli.write("stays_down.py", STAYS_DOWN.format(adapter=find(system)))
    survey = partial(kill_leader, cli, system, program="./stays_down.py")
    row, client_status = exec_during(survey, TABLE[system].own_client)

    assert client_status == 0
    assert row["exit"] == FAIL, row["reason"]
    assert row.phases()["failover"] == "passed"
    assert row.phases()["recovery"] == "failed"
    assert row["phases"]["recovery"]["unhealthy"] == [killed_node(row)]
    assert re.search(rf"\b{killed_node(row)}\b", row["reason"])


def test_a_wiped_node_is_empty_and_rejoins_or_is_reported(cli, system):
    healthy, wipe = TABLE[system].healthy, TABLE[system].wipe
    cli.write("observed.py", OBSERVED.format(adapter=find(system), stored_id=wipe.stored_id))
    options = f"--timeouts short {wipe.options or healthy.options}"
    row = cli.survey("wipe", f"{options} -- ./observed.py {healthy.settings}")
    node = killed_node(row)
    _, before, after = row.log(node).split("observed files:", 2)

    assert set(after.partition("\n")[0].split()) <= set(wipe.files.split())
    if wipe.stored_id != "None":
        old, new = (re.findall("observed ID: (.+)", log) for log in (before, after))
        assert old[-1] != new[-1]

    if wipe.failure:
        assert row["exit"] == FAIL, row["reason"]
        assert re.search(wipe.failure, row["reason"])
    else:
        recovery = row["phases"]["recovery"]
        if row["exit"] != PASS:
            assert wipe.may_split and row["failure_kinds"] == ["split-brain"], row["reason"]
        assert row.phases()["recovery"] == "passed"
        assert recovery["members"][node]["check"] == TABLE[system].comparison
        assert recovery.get("procedure", {}).get("action") == wipe.procedure


def test_a_rescheduled_leader_rejoins_or_is_reported(cli, system):
    expected = TABLE[system].reschedule
    if expected is None:
        done = cli(f"survey --only reschedule {system}")
        assert done.returncode == USAGE
        assert "no node can change its address" in done.stderr
        return

    row = kill_leader(cli, system, row="reschedule")
    assert row.phases()["failover"] == "passed", row["reason"]
    if expected == PASS:
        assert row["exit"] == PASS, row["reason"]
        assert row["phases"]["recovery"]["members"][killed_node(row)]["check"] == TABLE[system].comparison
    else:
        assert row["exit"] == FAIL, row["reason"]
        assert re.search(expected, row["reason"])


def test_a_restored_cluster_serves_its_running_clients_or_is_reported(cli, system):
    expected = TABLE[system].restore
    row = kill_leader(cli, system, expected.change, row="restore")
    excuse_known_defect(system, row)

    assert row.events("restored"), row["reason"]
    assert row["phases"]["recovery"].get("procedure", {}).get("action") == expected.procedure
    if expected.failure:
        assert row["exit"] == FAIL, row["reason"]
        assert re.search(expected.failure, row["reason"])
    else:
        backup_us = row.events("restored")[0]["backup_us"]
        assert row["exit"] == PASS, row["reason"]
        assert all(lost["from_us"] >= backup_us for lost in row.events("lost"))  # despite --max-lost
        assert not row.events("repeated")


@pytest.mark.applies_to(*SERVICE_CHECKS)
@pytest.mark.parametrize("verdict", [PASS, FAIL], ids=["checked", "unchecked"])
def test_a_server_crash_needs_a_service_check(cli, system, verdict):
    cluster = SERVICE_CHECKS[system][verdict]
    arguments = f"--timeouts short {cluster.options} -- {system} {cluster.settings}"
    row = cli.survey("server-crash", arguments)

    assert row["exit"] == verdict, row["reason"]
    assert row.phases()["failover"] == ("passed" if verdict == PASS else "failed")


@pytest.mark.applies_to("nats")
def test_the_first_election_needs_a_majority_of_all_servers(cli, system):
    run = cli.run(f"-n 4 -- {system} debug=true", "0s expect writes within 120s\n")

    assert run["exit"] == PASS
    for node in "ABCD":
        assert re.findall(r"expected peer set size to (\d+)", run.log(node)) == ["4"]
