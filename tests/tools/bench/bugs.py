#!/usr/bin/env python3
"""bugs.py RINGLEADER EARLIER NAME_OF_EARLIER: prints rows of `what | figure | how` for `make bench`.

A search is timed from its start until it has told its first violation, without shrinking that. The
time is the CPU time of ringleader and of all node processes. A search that has used CAP_S is ended,
and counts as CAP_S. Each is made once for each of five ranges of seeds.

The environment can narrow it down:
    PARTS='raft paxos-lease zab store-lock others rules correct'    ONLY='a-mistake another'    RANGES=5
    EARLIER=0 leaves the earlier build out.        MINUTES=10 for each correct program
    JOBS=2 searches side by side (default: one per core)
"""
import glob
import json
import math
import os
import re
import signal
import statistics
import subprocess
import sys
import tempfile
import time
from concurrent.futures import ThreadPoolExecutor

KEPT = tempfile.TemporaryDirectory()
CAP_S = 30
SEEDS_APART = 100000
PYTHON = [sys.executable, "-S"]
WITH_RECOVERY = ["-n", "3..5", "--recover", "2s"]

# The folders of tests/data/bugs, each with its program. The earlier build is timed only on the first.
COLLECTIONS = {"raft": "raft.py", "paxos-lease": "paxos_lease.py", "zab": "zab.py", "store-lock": "store_lock.py"}

CRASHES = {"release-raises"}

# The broken programs of the gallery and of the tests: options, and the command.
OTHERS = {
    "forgetful": ([], ["forgetful"]),
    "forgets-its-vote": ([], ["forgets-its-vote"]),
    "votes-before-storing": ([], ["votes-before-storing"]),
}

CORRECT = {"the gallery's raft": ([], ["raft"])}


def node(path, *arguments):
    return [*PYTHON, "tests/" + path, *arguments]


def add_other(path, *arguments, options=()):
    name = " ".join([os.path.basename(path), *arguments])
    OTHERS[name] = (list(options), node("nodes/" + path, *arguments))


add_other("counts-a-vote-twice.py")
add_other("follows-nobody.py")
add_other("forgets-a-lock.py")
add_other("holds-a-lost-lock.py")
add_other("shares-its-ballots.py")
add_other("keeps-deadlines.py", "forgets")
add_other("lease-by-timer.py", "any-grant")
add_other("reports/raft-with-lease.py", "restart")
add_other("reports/members.py", "no-quorum", options=["--tell", '{"type":"remove"}'])
add_other("reports/priorities.py", "only-by-timer")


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


def run(command, cap_s):
    """Returns the JSON that the command prints, and its CPU time. Ctrl-C ends it at cap_s."""
    with tempfile.TemporaryFile() as out:
        child = subprocess.Popen(command, stdin=subprocess.DEVNULL, stdout=out, stderr=subprocess.DEVNULL)
        is_ended = False
        while True:
            pid, _, usage = os.wait4(child.pid, os.WNOHANG)
            if pid:
                break
            if not is_ended and cpu_s(child.pid) >= cap_s:
                os.kill(child.pid, signal.SIGINT)
                is_ended = True
            time.sleep(0.1)
        child.returncode = 0  # It has been waited for.

        out.seek(0)
        return json.load(out), usage.ru_utime + usage.ru_stime


def failure(result):
    """Returns the search that has found one, or None; and whether it is of the node protocol."""
    for entry in result["runs"]:
        if entry["exit"] == 1:
            return entry["group"], "node protocol:" in json.dumps(entry) or "not repeatable" in entry["reason"]
    return None, False


def earlier_failure(result):
    found = result["failure"] or {}
    return found.get("search"), found.get("property") == "N1"


def search(is_earlier, options, program, nth_range):
    """Returns the CPU time until a violation, or None; and what has found it."""
    first = 1 + nth_range * SEEDS_APART
    common = ["--jobs", "1", "--seeds", f"{first}..{first + SEEDS_APART - 1}", "--format", "json"]
    if is_earlier:
        command, read = [sys.argv[2], "test", "--no-shrink"], earlier_failure
    else:
        command, read = [sys.argv[1], "test", "--set", "shrink=no", "--keep", tempfile.mkdtemp(dir=KEPT.name)], failure

    result, spent_s = run([*command, "--time", "60m", *common, *options, *(program and ["--", *program])], CAP_S)
    found_by, is_crash = read(result)
    # A program that breaks the node protocol has not shown its mistake, unless that is a crash.
    if not found_by or (is_crash and program[-1] not in CRASHES) or spent_s > CAP_S:
        return None, None
    return spent_s, found_by


def time_all(pool, programs, with_earlier):
    """Returns {name: {is_earlier: [result of search() for each range]}}."""
    sides = [False, True] if with_earlier else [False]
    ranges = range(int(os.environ.get("RANGES", 5)))
    pending = {
        name: {side: [pool.submit(search, side, options, program, i) for i in ranges] for side in sides}
        for name, (options, program) in programs.items()
    }
    for name, by_side in pending.items():
        yield name, {side: [future.result() for future in futures] for side, futures in by_side.items()}


def seconds(results):
    return [CAP_S if spent_s is None else spent_s for spent_s, _ in results]


def geometric_mean(values):
    return math.exp(statistics.fmean(map(math.log, values)))


def describe(results):
    found = sum(spent_s is not None for spent_s, _ in results)
    if found == 0:
        return "missed"
    return f"{geometric_mean(seconds(results)):.1f} s, found in {found} of {len(results)}"


def row(*cells):
    print(" | ".join(cells), flush=True)


def tell_each(pool, title, programs, with_earlier):
    """Prints a row for each program, and returns all results."""
    only = os.environ.get("ONLY", "").split()
    programs = {name: how for name, how in programs.items() if not only or name.split()[0] in only}
    table = {}
    for name, by_side in time_all(pool, programs, with_earlier):
        table[name] = by_side
        searches = sorted({by for _, by in by_side[False] if by})
        how = "by " + ", ".join(searches) if searches else "-"
        if with_earlier:
            how += f"; {sys.argv[3]}: {describe(by_side[True])}"
        row(f"{title}: {name}", describe(by_side[False]), how)
    return table


def found_by_range(table, side):
    ranges = zip(*(by_side[side] for by_side in table.values()))
    return ", ".join(str(sum(spent_s is not None for spent_s, _ in results)) for results in ranges)


def all_seconds(table, side):
    return [spent_s for by_side in table.values() for spent_s in seconds(by_side[side])]


def tell_sums(title, table, with_earlier):
    if not table:
        return

    name = sys.argv[3]
    row(f"{title}: found within {CAP_S} s, in each range of seeds",
        f"{found_by_range(table, False)} of {len(table)}",
        f"{name}: {found_by_range(table, True)}" if with_earlier else "-")

    for what, measure in (("geometric mean", geometric_mean), ("mean", statistics.fmean)):
        new_s = measure(all_seconds(table, False))
        old_s = measure(all_seconds(table, True)) if with_earlier else None
        row(f"{title}: {what} of the CPU time, a miss as {CAP_S} s", f"{new_s:.2f} s",
            f"{name}: {old_s:.2f} s, which is {old_s / new_s:.1f} times as long" if old_s else "-")


def mistakes_of(folder):
    paths = sorted(glob.glob(f"tests/data/bugs/{folder}/scenarios/*.ring"))
    names = [os.path.basename(path)[: -len(".ring")] for path in paths]
    return {name: (WITH_RECOVERY, node(f"bugs/{folder}/{COLLECTIONS[folder]}", name)) for name in names}


def broken_rules():
    listed = subprocess.check_output([sys.argv[1], "__complete", "ringleader test --break "], text=True)
    names = [line.split()[0] for line in listed.splitlines()]

    # The list of rules says what more it takes to find some of them.
    rules = subprocess.check_output([sys.argv[1], "list", "rules"], text=True)
    more = dict(re.findall(r"^ *(\S+)\s+(--only .*(?:\n {20,}.*)*)", rules, flags=re.M))
    return {name: (["--break", name, *more.get(name, "").split()], []) for name in names if name != "none"}


def test_correct(options, program):
    minutes = os.environ.get("MINUTES", "10")
    command = [sys.argv[1], "test", "--jobs", "1", "--time", minutes + "m", "--format", "json"]
    result, spent_s = run([*command, *options, "--", *program], math.inf)
    if result.get("exit") != 0:
        return "FAILS", json.dumps(result["conclusion"])

    totals = result["totals"]
    return "passes", (f"{minutes} minutes, {spent_s:.0f} s of CPU time: {totals['random_runs']:,} runs with random "
                      f"faults, of which {totals['lasting_runs']:,} had lasting ones, {totals['model_states']:,} states")


def tell_correct(pool):
    programs = dict(CORRECT)
    for folder, file in COLLECTIONS.items():
        programs[folder] = (WITH_RECOVERY, node(f"bugs/{folder}/{file}"))

    pending = {name: pool.submit(test_correct, *how) for name, how in programs.items()}
    for name, future in pending.items():
        row(f"correct: {name}", *future.result())


def main():
    parts = os.environ.get("PARTS", " ".join([*COLLECTIONS, "others", "rules", "correct"])).split()
    has_earlier = os.environ.get("EARLIER") != "0"

    with ThreadPoolExecutor(int(os.environ.get("JOBS", os.cpu_count()))) as pool:
        for part in parts:
            if part == "correct":
                tell_correct(pool)
                continue

            with_earlier = has_earlier and part in ("raft", "others")
            programs = OTHERS if part == "others" else broken_rules() if part == "rules" else mistakes_of(part)
            tell_sums(part, tell_each(pool, part, programs, with_earlier), with_earlier)


if __name__ == "__main__":
    main()
