"""Runs ringleader for the pytest tests. conftest.py has the fixtures."""

import contextlib
import json
import os
import shlex
import shutil
import subprocess
import tempfile
import time
from concurrent.futures import ThreadPoolExecutor
from dataclasses import dataclass
from pathlib import Path

import pytest
from checker import Truth, Verdict
from recorded import read_trace

ROOT = Path(__file__).resolve().parents[2]
ADAPTERS = ROOT / "src/adapters"
PROGRAM = Path(os.getenv("RINGLEADER", ROOT / "build/ringleader")).resolve()
ENVIRONMENT = os.environ | {
    "LC_ALL": "C.UTF-8",
    "SOURCE_TREE": str(ROOT),  # a node sees only the parts of /tmp that its environment names
}

NOTEBOOK = "tests/data/systems/notebook.py"  # a small fake system that stores writes
A_LEADS = "--state '[ $NODE = A ] && echo leader || echo follower'"

# Quicker than the row `kill`, which also revives the node. The scenario ends as soon as the cluster
# serves, so with an application the run itself must wait for it.
FAILOVER = """
    0s  kill leader
    +0s expect leader in others within 120s
    +0s expect writes within 120s
"""

SECOND_US = 1_000_000
PASS, FAIL, USAGE, INCONCLUSIVE = range(4)  # exit codes

needs_haproxy = pytest.mark.skipif(
    not shutil.which("haproxy") and not shutil.which("/usr/sbin/haproxy"),
    reason="HAProxy is not installed",
)


def wait_for(condition, timeout_s=120):
    deadline = time.monotonic() + timeout_s
    while not condition():
        assert time.monotonic() < deadline, f"the condition was not met within {timeout_s} s"
        time.sleep(0.1)


def processes_in(directory):
    """Returns the IDs of the processes whose working directory is in this directory."""
    found = []
    for pid in filter(str.isdigit, os.listdir("/proc")):
        with contextlib.suppress(OSError):
            if Path(os.readlink(f"/proc/{pid}/cwd")).is_relative_to(directory):
                found.append(int(pid))
    return found


@dataclass(repr=False)
class Run:
    """A finished scenario, or one row of a survey. Indexing reads its JSON result."""

    result: dict
    trace: Path
    logs: Path

    def __getitem__(self, key):
        return self.result[key]

    def events(self, kind):
        records = map(json.loads, self.trace.read_text().splitlines())
        return [record for record in records if record.get("event") == kind]

    def log(self, name):
        return (self.logs / f"{name}.log").read_text(errors="replace")

    def has_failure(self, text):
        return any(text in failure for failure in self["failures"])

    def phases(self):
        """Returns the result of each phase of a survey row."""
        return {name: phase["result"] for name, phase in self["phases"].items()}


class Cli:
    """The program under test, in a scratch directory that links to `assets` and `tests`.

    Arguments are one string, which is split as in a shell. Each command and its output are printed,
    so that pytest shows them if the test fails."""

    def __init__(self, directory):
        self.directory = directory
        for name in "assets", "tests":
            (directory / name).symlink_to(ROOT / name)

    def write(self, name, text):
        """Creates a file, which is executable if it begins with #!."""
        path = self.directory / name
        path.parent.mkdir(exist_ok=True)
        path.write_text(text)
        if text.startswith("#!"):
            path.chmod(0o755)

    def read(self, name):
        return (self.directory / name).read_text()

    @contextlib.contextmanager
    def start(self, arguments, **variables):
        """Yields the running process, whose output goes to the files `stdout` and `stderr`. Then
        terminates it if it still runs, and checks that it has left nothing behind."""
        print(f"$ ringleader {arguments}")
        with tempfile.TemporaryDirectory() as sandboxes:
            with open(self.directory / "stdout", "w") as out, open(self.directory / "stderr", "w") as err:
                process = subprocess.Popen(
                    [PROGRAM, *shlex.split(arguments)],
                    cwd=self.directory,
                    env=ENVIRONMENT | {"TMPDIR": sandboxes} | variables,
                    stdin=subprocess.DEVNULL,
                    stdout=out,
                    stderr=err,
                )
            try:
                yield process
            finally:
                process.terminate()
                process.wait()
                print(self.read("stderr") + self.read("stdout"))

            assert "Sanitizer" not in self.read("stderr")  # a crash can have the exit code of a FAIL
            assert os.listdir(sandboxes) == []
            wait_for(lambda: not processes_in(sandboxes))

    def __call__(self, arguments, **variables):
        """Runs a command to its end, with these additions to the environment."""
        with self.start(arguments, **variables) as process:
            code = process.wait()
        return subprocess.CompletedProcess(
            arguments, code, self.read("stdout"), self.read("stderr")
        )

    def runs(self, command, arguments, **variables):
        """Returns the results of `run` or `survey` by their names."""
        saved = Path(tempfile.mkdtemp(prefix="saved-", dir=self.directory))
        done = self(f"{command} -q --format json --keep {saved} {arguments}", **variables)
        assert done.returncode in (PASS, FAIL, INCONCLUSIVE), done.stderr

        report = json.loads(done.stdout)
        assert done.returncode == report["exit"]
        return {
            run["name"]: Run(run, saved / f"{run['name']}.jsonl", saved / f"{run['name']}-logs")
            for run in report["runs"]
        }

    def run(self, arguments, scenario, **variables):
        """Runs the text of a scenario."""
        self.write("scenario.ring", scenario)
        (run,) = self.runs("run scenario.ring", arguments, **variables).values()
        return run

    def survey(self, fault, arguments, **variables):
        """Runs one row of a survey."""
        return self.runs(f"survey --only {fault}", arguments, **variables)[fault]

    def explain(self, path, options=""):
        return self(f"explain {path} {options}").stdout


def exec_during(run, command):
    """Calls run(**variables), and meanwhile repeats a shell command in the leader until it succeeds.
    The command inherits variables that name other servers. Returns the results of both."""
    arguments = [PROGRAM, "exec", "leader", "--", "sh", "-c", command]
    foreign = dict.fromkeys(["PGHOST", "PGUSER", "ETCDCTL_ENDPOINTS", "VAULT_ADDR"], "elsewhere")

    with tempfile.TemporaryDirectory(dir="/tmp") as directory, ThreadPoolExecutor() as pool:
        sockets = {"RINGLEADER_SOCKET_DIR": directory}
        running = pool.submit(run, **sockets)
        env = ENVIRONMENT | foreign | sockets
        while (status := subprocess.call(arguments, env=env)) != 0 and not running.done():
            time.sleep(1)
        return running.result(), status


def assert_logs_match_trace(cli, run):
    """Checks what `explain` reports from the servers' logs alone against the run's own trace."""
    explained = json.loads(cli.explain(run.logs, "--format json"))
    verdict = Verdict(Truth(read_trace(str(run.trace))), explained)

    assert not verdict.false_statements()
    assert not any(verdict.omissions().values()), verdict.omissions()
