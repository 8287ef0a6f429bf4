"""The version and settings of each node, `programs=`, and upgrades, on a fake system."""

import json
import shutil

import pytest
from lib import PASS, SECOND_US

RELEASES = "tests/data/systems/releases.py"
UPGRADE = f"-- {RELEASES} programs=1/bin upgrade-to=2"

# It counts its starts on the node's disk.
SERVER = """#!/bin/sh
[ "$1" != --version ] || exec echo Release {version}
echo started >> "$NODE_DIR/starts"
echo "start $(wc -l < "$NODE_DIR/starts") of release {version}"
echo Release {version} > /run/version
exec sleep 7000
"""


def install(cli, version):
    (cli.directory / str(version)).mkdir(exist_ok=True)
    script = SERVER.format(version=version)
    cli.write(f"{version}/bin/release-server", script)


@pytest.fixture(autouse=True)
def releases(cli):
    install(cli, 1)
    install(cli, 2)


def last_versions(run):
    return {node: versions["last"][-1] for node, versions in run["versions"].items()}


def setup_lines(cli, arguments):
    cli.write("idle.ring", "0s end")
    return " ".join(cli(f"run idle.ring -q {arguments}").stdout.split())


# ---- programs= ----


def test_each_node_reports_the_version_that_it_runs(cli):
    arguments = f"-- {RELEASES} programs=1 B:programs=2/bin"
    run = cli.run(arguments, "0s end")

    assert run["system"] == "Release 1 and Release 2"
    assert last_versions(run) == {"A": "1", "B": "2", "C": "1"}
    assert "Versions: Release 1 on A and C; Release 2 on B" in setup_lines(cli, arguments)


@pytest.mark.slow
@pytest.mark.needs("redis")
def test_the_result_and_the_trace_name_the_version_in_the_dir_and_not_that_on_the_path(cli):
    cli.write(
        "new/redis-server",
        f"""#!/bin/bash
        [ "$1" != --version ] || exec echo Redis server v=8.8.0
        exec -a redis-server {shutil.which("redis-server")} "$@"
        """,
    )
    run = cli.run("--timeouts short -- redis programs=new", "0s end")

    assert run["system"] == "Redis 8.8.0"
    assert json.loads(run.trace.read_text().splitlines()[0])["system"] == "Redis 8.8.0"


# ---- settings ----


def test_differences_and_overrides_are_reported_without_a_configuration_file(cli):
    lines = setup_lines(cli, f"-- {RELEASES} programs=1 ttl=1 C:ttl=5")

    assert "Differs between the nodes: ttl=3 on A and B; 5 on C" in lines
    assert "Overridden by the server: ttl=3 instead of 1, on A and B" in lines
    assert "a failover takes about 5s instead of 1s" in lines


@pytest.mark.parametrize("options, failover_s", [("", 3), ("--set failover=1s", 1)])
def test_deadlines_follow_the_settings_in_force_unless_they_are_given(cli, options, failover_s):
    scenario = "0s expect no leader within 1P"
    run = cli.run(f"{options} -- {RELEASES} programs=1 ttl=1", scenario)

    (ready,), (expectation,) = run.events("ready"), run.events("expect")
    assert (expectation["t_us"] - ready["t_us"]) // SECOND_US in (failover_s, failover_s + 1)
    assert f"within {failover_s}.00 s" in run["failures"][0]


# ---- upgrades ----


def test_a_scenario_restarts_a_node_on_the_other_version_with_its_data(cli):
    scenario = """
        +0s call upgrade B
        +0s expect action succeeds
        +0s expect log B "start 2 of release 2" within 60s
        +0s expect ready within 60s
        +0s call upgrade B
        +0s call downgrade B
        +0s expect log B "start 3 of release 1" within 60s
    """
    run = cli.run(UPGRADE, scenario)

    assert run["exit"] == PASS, run["reason"]
    assert [event["node"] for event in run.events("stop")] == ["B", "B"]
    assert [event["stage"] for event in run.events("action")].count("failed") == 1


def test_the_row_upgrade_takes_the_followers_first(cli):
    row = cli.survey("upgrade", f"--report report.md {UPGRADE}")

    assert row["exit"] == PASS, row["reason"]
    first_leader = next(one for one in row.events("role") if one["role"] == "leader")["node"]
    order = [event["node"] for event in row.events("stop")]
    assert sorted(order) == [*"ABC"] and order[-1] == first_leader
    assert last_versions(row) == dict.fromkeys("ABC", "2")
    assert "| B | Release 1 | Release 2 |" in cli.read("report.md")


@pytest.mark.slow
def test_the_row_upgrade_failover_revives_the_leader_on_the_old_version(cli):
    row = cli.survey("upgrade-failover", UPGRADE)

    assert row["exit"] == PASS, row["reason"]
    assert row["impact"]["nodes-stopped"] == 1
    old_leader = row["phases"]["failover"]["old_leader"]
    assert last_versions(row) == dict.fromkeys("ABC", "2") | {old_leader: "1"}
