#!/usr/bin/env python3
"""Compares the time to results, and their cost, with a build of an earlier commit.  Needs an idle machine.

Both builds run the same commands sequentially, with the default timeouts of the system under test.
Select parts with PARTS='events footprint etcd lock redis'.
"""
import os
import re
import subprocess
import tempfile
import time
from pathlib import Path

from earlier import build_commit
from footprint import Footprint

CURRENT = Path(os.environ.get("RINGLEADER", "build/ringleader")).resolve()
BASELINE = "06ee028e2"
WORKER = Path("assets/services/worker.py").resolve()
ROW = re.compile(r"  (\S+) .*  (PASS|FAIL|SKIP|INCONCLUSIVE)$")


class Survey:
    """Runs a survey into a pipe, and records the times of its first row and of its end.

    `slowest_s` is the duration of its longest row, without the start of that row's cluster.
    """

    def __init__(self, program, *words):
        began_s = time.monotonic()
        with tempfile.TemporaryDirectory() as directory:
            command = [program, "survey", "-q", "--trace", "%.jsonl", *words]
            with subprocess.Popen(command, cwd=directory, stdout=subprocess.PIPE, text=True) as process:
                rows = filter(None, map(ROW.match, process.stdout))
                self.rows = {row[1]: time.monotonic() - began_s for row in rows if row[2] != "SKIP"}
            self.total_s = time.monotonic() - began_s
            traces = (path.read_text() for path in Path(directory).glob("*.jsonl"))
            times_us = (int(time_us) for trace in traces for time_us in re.findall(r'"t_us":(\d+)', trace))
            self.slowest_s = max(times_us, default=0) / 1e6

        if process.returncode not in (0, 1, 3) or not self.rows:
            raise SystemExit(f"{program} survey {' '.join(words)}: exit {process.returncode}")
        self.first_s = min(self.rows.values())
        self.faults = {re.sub(r"-\d+$", "", name) for name in self.rows}  # link-cut-2 is a row of link-cut


def report_time(what, old_s, new_s):
    print(f"{what} | {old_s / new_s:.2f} times sooner | {new_s:.1f} s, and {old_s:.1f} s at {BASELINE}", flush=True)


def redis(baseline):
    """Compares the faults that the baseline has, since later ones would add to the time."""
    old = Survey(baseline, "redis")
    new = Survey(CURRENT, "redis", "--only", ",".join(sorted(old.faults)))
    if missing := old.faults - new.faults:
        raise SystemExit(f"survey redis lacks the rows {' '.join(sorted(missing))}")

    report_time("`survey redis`, first row", old.first_s, new.first_s)
    report_time(f"`survey redis`, the same faults: {len(new.rows)} rows ({len(old.rows)} before)", old.total_s, new.total_s)
    print(f"`survey redis`, the same faults | {new.total_s / new.slowest_s:.2f} times its slowest row"
          f" | that row took {new.slowest_s:.1f} s", flush=True)


def harness_footprint(program, system):
    with tempfile.TemporaryDirectory() as directory:
        used = Footprint([program, "survey", system, "-q", "--only", "kill"], directory, ignored=("redis-server", "etcd"))
    if used.exit_code not in (0, 1):
        raise SystemExit(f"{program} survey {system}: exit {used.exit_code}")
    return used


def footprint(baseline):
    for system in "redis", "etcd":
        old, new = (harness_footprint(program, system) for program in (baseline, CURRENT))
        what = f"`survey {system} --only kill`, all but the servers"
        print(f"{what}: CPU | {old.cpu_s / new.cpu_s:.2f} times less"
              f" | {new.cpu_s:.2f} s, and {old.cpu_s:.2f} s at {BASELINE}")
        print(f"{what}: peak PSS | {old.peak_mib / new.peak_mib:.2f} times less"
              f" | {new.peak_mib:.0f} MiB, and {old.peak_mib:.0f} MiB at {BASELINE}", flush=True)


def etcd(baseline):
    old, new = (Survey(program, "etcd", "--only", "kill") for program in (baseline, CURRENT))
    report_time("`survey etcd --only kill`", old.total_s, new.total_s)


def lock(baseline):
    words = ["--lease", "5s", "--store", "redis", "--only", "partition,pause", "--works", "processing batch"]
    words += ["--", "/usr/bin/python3", str(WORKER)]
    old, new = Survey(baseline, *words), Survey(CURRENT, *words)
    report_time("the manual's survey of a lock", old.total_s, new.total_s)


def instructions_per_event(program, arguments):
    """Each event is one call of state_apply_event().

    The instructions are those of the whole command.
    """
    with tempfile.TemporaryDirectory() as directory:
        callgrind = ["valgrind", "-q", "--tool=callgrind", "--compress-strings=no", "--callgrind-out-file=out"]
        subprocess.check_output([*callgrind, program, *arguments.split()], cwd=directory)
        profile = Path(directory, "out").read_text()

    calls = re.findall(r"^cfn=state_apply_event(?:'\d+)?\ncalls=(\d+)", profile, re.MULTILINE)
    return int(re.search(r"^totals: (\d+)", profile, re.MULTILINE)[1]) / sum(map(int, calls))


def events(baseline):
    arguments = "test --only random --seeds 1..40 --jobs 1"
    old, new = (instructions_per_event(program, arguments) for program in (baseline, CURRENT))
    print(f"`{arguments}` | {old / new:.2f} times fewer instructions per event"
          f" | {new:,.0f}, and {old:,.0f} at {BASELINE}", flush=True)


def main():
    parts = {part.__name__: part for part in (events, footprint, etcd, lock, redis)}
    baseline = build_commit(BASELINE)
    for name, part in parts.items():
        if name in os.environ.get("PARTS", name).split():
            part(baseline)


main()
