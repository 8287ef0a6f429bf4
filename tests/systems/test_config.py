"""Runs with --config: their JSON results and their nodes. config.txt covers the text output."""

import json

import pytest
from lib import USAGE

MONITOR = "sentinel monitor shop 192.0.2.1 6379 2\n"


def sentinel_conf(servers, sentinels):
    """Returns the file of a Sentinel that knows a cluster of this size."""
    lines = [f"sentinel known-replica shop 192.0.2.{n} 6379\n" for n in range(1, servers)]
    lines += [f"sentinel known-sentinel shop 192.0.2.{n} 1 {n}\n" for n in range(1, sentinels)]
    return MONITOR + "".join(lines)


def dry_run(cli, arguments):
    cli.write("idle.ring", "0s end")
    return cli(f"run idle.ring --dry-run {arguments} -- redis")


def test_two_surveys_differ_in_an_edited_file_and_an_option(cli):
    for name, timeout, option in ("a", 5, ""), ("b", 7, "--max-downtime 1m"):
        cli.write("main.conf", f"timeout={timeout} s\n")
        command = f"survey --only kill --config main.conf {option} --format json"
        cli.write(f"{name}.json", cli(f"{command} -- tests/systems/configured.sh").stdout)
    inputs = json.loads(cli("explain a.json b.json --format json").stdout)["inputs"]

    assert [(item["name"], item["before"], item["after"]) for item in inputs[:-1]] == [
        ("--max-downtime", None, "1m"),
        ("timeout", "5 s", "7 s"),
    ]
    assert inputs[-1]["name"] == "main.conf"


def test_the_result_lists_the_files_their_changes_and_the_settings(cli):
    cli.write("main.conf", "timeout=5 s\n")
    cli.write("my more.conf", "motto=none\n")
    files = "--config main.conf --config 'my more.conf'"
    run = cli.run(f"{files} -- tests/systems/configured.sh", "0s end")
    config = run["config"]

    assert config["files"] == ["main.conf", "my more.conf"]
    assert len(config["replaced"]) == 4
    assert config["dropped"] == [{"file": "main.conf", "name": "notify", "reason": "command"}]
    assert run["altered_settings"] == ["notify"]
    timeout = {"name": "timeout", "value": "5 s", "source": "read", "nodes": ["A", "B"]}
    assert run["settings"][0] == timeout


def test_a_script_gets_only_the_files_of_its_node(cli):
    cli.write("main.conf", "timeout=5\n")
    cli.write("b.conf", "motto=none\n")
    run = cli.run("--config main.conf --config B:b.conf -- tests/systems/configured.sh", "0s end")

    nodes = {one["name"]: one["nodes"] for one in run["settings"] if one["source"] == "read"}
    assert nodes == {"timeout": ["A", "B"], "motto": ["B"]}


@pytest.mark.needs("redis")
def test_each_node_is_read_back_and_has_its_own_files(cli):
    cli.write("base.conf", "min-replicas-to-write 1\n")
    cli.write("extra.conf", "appendonly yes\n")
    cli.write("c.conf", "replica-priority 0\n")
    cli.write("sentinel.conf", sentinel_conf(servers=3, sentinels=4))
    files = "--config base.conf --config C:c.conf --config extra.conf --config sentinel.conf"
    run = cli.run(f"--timeouts short {files} -- redis", "0s end")

    nodes = {f"{one['name']}={one['value']}": "".join(one["nodes"]) for one in run["settings"]}
    assert nodes["min-replicas-to-write=1"] == nodes["appendonly=yes"] == "ABC"
    assert nodes["replica-priority=0"] == "C"
    assert nodes["master=shop"] == "ABCD"


@pytest.mark.needs("redis")
@pytest.mark.parametrize(
    "options, line",
    [
        ("", "Member list: 5 nodes; monitor: D and E\nReplaced"),
        ("--set kinds=F=proxy", "Member list: 5 nodes; monitor: D and E\nReplaced"),
        ("-n 4", "Your files describe 5 nodes, but the test has 4."),
    ],
)
def test_a_member_list_decides_the_topology_unless_it_is_given(dry_cli, options, line):
    dry_cli.write("sentinel.conf", sentinel_conf(servers=3, sentinels=5))
    assert line in dry_run(dry_cli, f"--config sentinel.conf {options}").stderr


@pytest.mark.needs("redis")
def test_a_node_reuses_the_file_of_another_only_if_the_number_of_nodes_is_given(dry_cli):
    dry_cli.write("one.conf", "port 7001\n")
    dry_cli.write("two.conf", "port 7002\n")
    files = "--config one.conf --config two.conf"

    rejected = dry_run(dry_cli, files)
    assert rejected.returncode == USAGE and "--config C:FILE" in rejected.stderr
    assert "Files: one.conf on A; two.conf on B and C" in dry_run(dry_cli, f"{files} -n 3").stderr
    assert "has no node D" in dry_run(dry_cli, "-n 3 --config D:one.conf").stderr


@pytest.mark.needs("redis")
def test_the_plan_lists_what_the_files_do_not_specify(dry_cli):
    dry_cli.write("redis.conf", "hz 5\n")
    dry_cli.write("empty.conf", "# nothing\n")
    plan = dry_run(dry_cli, "--config redis.conf --config empty.conf").stderr

    assert "empty.conf, which has no settings, on no node" in plan
    assert "No file has a member list, so the test has 3 nodes" in plan
