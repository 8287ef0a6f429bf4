"""Options and fixtures of the pytest tests, and their output for tests/run."""

import functools
import os
import subprocess
import sys
from pathlib import Path

import pytest

TESTS = Path(__file__).resolve().parents[1]
sys.path[:0] = [str(TESTS.parent / "src/adapters"), str(TESTS / "oracles/logs")]
pytest.register_assert_rewrite("lib")

from lib import PROGRAM, Cli  # noqa: E402


def pytest_addoption(parser):
    parser.addoption(
        "--systems",
        default=os.getenv("SYSTEMS", "redis etcd"),
        help="the adapters for the conformance suite, separated by spaces, or `all`",
    )
    parser.addoption("--no-clusters", action="store_true", help="only the tests that start no cluster")
    parser.addoption("--tap", action="store_true", help="end with the results in TAP")


def pytest_collection_modifyitems(config, items):
    """Drops tests that apply to none of the selected systems, instead of reporting them as skipped."""

    def has_no_parameters(item):
        reasons = (marker.kwargs.get("reason", "") for marker in item.iter_markers("skip"))
        return any("empty parameter set" in reason for reason in reasons)

    items[:] = [item for item in items if not has_no_parameters(item)]
    if config.getoption("no_clusters"):
        items[:] = [item for item in items if "namespaces" not in item.fixturenames]


def pytest_terminal_summary(terminalreporter, config):
    if not config.getoption("tap"):
        return

    lines = {}  # an error in a test's teardown replaces its earlier result
    for outcome in "passed", "skipped", "xfailed", "failed", "error":
        for report in terminalreporter.stats.get(outcome, []):
            skip = ""
            if outcome == "skipped":
                skip = f" # SKIP {report.longrepr[2]}"
            elif outcome == "xfailed":
                skip = f" # SKIP known defect: {' '.join(report.wasxfail.split())}"
            lines[report.nodeid] = f"{'not ok' if report.failed else 'ok'} - {report.nodeid}{skip}"
            if report.failed:  # tests/run reads from this whether the machine was too busy
                printed = report.capstdout.splitlines()
                lines[report.nodeid] += "".join(f"\n#   {line}" for line in printed)

    for line in *lines.values(), f"1..{len(lines)}":
        terminalreporter.write_line(line)


def skip_unless_required(reason):
    if os.getenv("REQUIRE_CLUSTERS"):
        pytest.fail(f"{reason}, but REQUIRE_CLUSTERS is set", pytrace=False)
    pytest.skip(reason)


@functools.cache
def is_missing(system):
    """Returns whether the system is not installed. Other errors are left for the test to find."""
    command = [PROGRAM, "run", "-", "--dry-run", "--", system]
    done = subprocess.run(command, input="0s end", capture_output=True, text=True)
    return "is not installed" in done.stderr


def pytest_runtest_setup(item):
    for marker in item.iter_markers("needs"):
        for system in filter(is_missing, marker.args):
            skip_unless_required(f"{system} is not installed")


@pytest.fixture(scope="session")
def namespaces():
    if subprocess.run("unshare -rn true", shell=True, capture_output=True).returncode != 0:
        skip_unless_required("this machine refuses user namespaces")


@pytest.fixture
def cli(namespaces, tmp_path):
    return Cli(tmp_path)


@pytest.fixture
def dry_cli(tmp_path):
    """For commands that start no cluster. Such a test runs on every change."""
    return Cli(tmp_path)
