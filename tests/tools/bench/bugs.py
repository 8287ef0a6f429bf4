#!/usr/bin/env python3
"""How soon `test` finds the bugs in tests/data/bugs, and other broken programs and rules.

A search is timed from its start until it reports its first violation, without shrinking. The
time is the CPU time of ringleader and of all node processes. A search that has used CAP_S is ended,
and counts as CAP_S. Each is made once for each of five ranges of seeds.

Environment variables:
    PARTS='raft paxos-lease zab store-lock others rules'    BUGS='one another'    RANGES=5
    JOBS=2 parallel searches (default: one per core)
"""
import glob
import json
import os
import re
import signal
import statistics
import subprocess
import sys
import tempfile
import time
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

RINGLEADER = os.environ.get("RINGLEADER", "build/ringleader")
CAP_S = 30
SEEDS_APART = 100000

# The directories of tests/data/bugs, each with its program.
COLLECTIONS = {"raft": "raft.py", "paxos-lease": "paxos_lease.py", "zab": "zab.py", "store-lock": "store_lock.py"}

CRASHES = {"release-raises"}


# ---- what is searched: each function returns {name: the last arguments of `test`} ----


def node(path, *arguments):
    return ["--", sys.executable, "-S", f"tests/data/{path}", *arguments]


def bugs_of(directory):
    names = sorted(path.stem for path in Path("tests/data/bugs", directory, "scenarios").glob("*.ring"))
    program = f"bugs/{directory}/{COLLECTIONS[directory]}"
    return {name: ["-n", "3..5", "--recover", "2s", *node(program, name)] for name in names}


def other_programs():
    """The broken programs among the examples and the test data."""
    return {
        "forgetful": ["--", "forgetful"],
        "forgets-its-vote": ["--", "forgets-its-vote"],
        "votes-before-storing": ["--", "votes-before-storing"],
        "counts-a-vote-twice": node("nodes/counts-a-vote-twice.py"),
        "follows-nobody": node("nodes/follows-nobody.py"),
        "forgets-a-lock": node("nodes/forgets-a-lock.py"),
        "holds-a-lost-lock": node("nodes/holds-a-lost-lock.py"),
        "shares-its-ballots": node("nodes/shares-its-ballots.py"),
        "keeps-deadlines": node("nodes/keeps-deadlines.py", "forgets"),
        "lease-by-timer": node("nodes/lease-by-timer.py", "any-grant"),
        "raft-with-lease": node("nodes/reports/raft-with-lease.py", "restart"),
        "members": ["--send", '{"type":"remove"}', *node("nodes/reports/members.py", "no-quorum")],
        "priorities": node("nodes/reports/priorities.py", "only-by-timer"),
    }


def broken_rules():
    listed = subprocess.check_output([RINGLEADER, "__complete", "ringleader test --break "], text=True)
    names = [line.split()[0] for line in listed.splitlines()]

    # `list rules` gives the extra options needed to find some of them.
    rules = subprocess.check_output([RINGLEADER, "list", "rules"], text=True)
    more = dict(re.findall(r"^ *(\S+)\s+(--only .*(?:\n {20,}.*)*)", rules, flags=re.M))
    return {name: ["--break", name, *more.get(name, "").split()] for name in names if name != "none"}


# ---- one search ----


def cpu_s(pid):
    """Returns the CPU time of a process and of all that descend from it, ended or not."""
    try:
        with open(f"/proc/{pid}/stat") as file:
            ticks = file.read().rpartition(")")[2].split()[11:15]
        children = []
        for path in glob.glob(f"/proc/{pid}/task/*/children"):
            with open(path) as file:
                children += file.read().split()
    except OSError:
        return 0
    return sum(map(int, ticks)) / os.sysconf("SC_CLK_TCK") + sum(map(cpu_s, children))


def run(command):
    """Returns the JSON that the command prints, and its CPU time. Ctrl-C ends it at CAP_S."""
    with tempfile.TemporaryFile() as out:
        child = subprocess.Popen(command, stdin=subprocess.DEVNULL, stdout=out, stderr=subprocess.DEVNULL)
        is_ended = False
        while True:
            pid, _, usage = os.wait4(child.pid, os.WNOHANG)
            if pid:
                break
            if not is_ended and cpu_s(child.pid) >= CAP_S:
                os.kill(child.pid, signal.SIGINT)
                is_ended = True
            time.sleep(0.1)
        child.returncode = 0  # The process has been reaped.

        out.seek(0)
        return json.load(out), usage.ru_utime + usage.ru_stime


def search(arguments, nth_range):
    """Returns the CPU time until a violation and the search that has found it, or CAP_S and None."""
    first = 1 + nth_range * SEEDS_APART
    is_model_only = ("--only", "model") in zip(arguments, arguments[1:])
    seeds = [] if is_model_only else ["--seeds", f"{first}..{first + SEEDS_APART - 1}"]
    with tempfile.TemporaryDirectory() as saved:
        result, spent_s = run([
            RINGLEADER, "test", "--set", "shrink=no", "--keep", saved, "--time", "60m", "--jobs", "1",
            *seeds, "--format", "json", *arguments])

    failed = next((entry for entry in result["runs"] if entry["exit"] == 1), None)
    if not failed or spent_s > CAP_S:
        return CAP_S, None

    # A program that breaks the node protocol has not revealed its bug, unless the bug is a crash.
    is_crash = "node protocol:" in json.dumps(failed) or "not deterministic" in failed["reason"]
    if is_crash and arguments[-1] not in CRASHES:
        return CAP_S, None
    return spent_s, failed["group"]


# ---- the table ----


def row(*cells):
    print(" | ".join(cells), flush=True)


def mean_time(results):
    return f"{statistics.geometric_mean(spent_s for spent_s, _ in results):.1f} s"


def count_found(results):
    return sum(found_by is not None for _, found_by in results)


def measure(pool, part, bugs):
    """Prints a row for each bug, and a total."""
    expected = os.environ.get("BUGS", "").split() or bugs
    ranges = range(int(os.environ.get("RANGES", 5)))
    pending = {name: [pool.submit(search, arguments, i) for i in ranges]
               for name, arguments in bugs.items() if name in expected}

    table = []
    for name, futures in pending.items():
        results = [future.result() for future in futures]
        table.append(results)
        searches = ", ".join(sorted({found_by for _, found_by in results if found_by}))
        how = f"found in {count_found(results)} of {len(results)} ranges of seeds, by {searches}"
        row(f"{part}: {name}", mean_time(results), how if searches else "never found")

    if table:
        found = ", ".join(str(count_found(results)) for results in zip(*table))
        row(f"{part}: all {len(table)}", mean_time(sum(table, [])),
            f"the geometric mean, with a miss as {CAP_S} s; found in each range of seeds: {found}")


def main():
    parts = {**{directory: bugs_of(directory) for directory in COLLECTIONS},
             "others": other_programs(), "rules": broken_rules()}
    with ThreadPoolExecutor(int(os.environ.get("JOBS", os.cpu_count()))) as pool:
        for part in os.environ.get("PARTS", "").split() or parts:
            measure(pool, part, parts[part])


if __name__ == "__main__":
    main()
