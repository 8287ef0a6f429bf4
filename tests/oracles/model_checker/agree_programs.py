#!/usr/bin/env python3
# slow: a search without reductions.
"""Checks that `ringleader test --only model -- PROGRAM` and plain_programs.py give the same verdict, on example
programs and on the random broken elections of tests/data/nodes/random-bugs.c.

AGREE_SEEDS=1..500 selects the seeds of the random elections.
"""
import json
import os
import subprocess
import sys
import tempfile

sys.dont_write_bytecode = True
import plain_programs

# the verdict, the program, options; `+`: only with ALL=1
EXAMPLES = """
vote-and-term    forgetful             -n 2 --set terms=1,property=vote-and-term
election-safety  votes-before-storing  -n 3 --set terms=1,duplicates=0,property=election-safety
+election-safety forgets-its-vote      -n 3 --set terms=1,duplicates=0,property=election-safety
+holds           raft                  -n 2 --set terms=2,losses=1,resigns=1,property=election-safety,property=vote-and-term
"""
CONFIGURATIONS = ["-n 3 --set terms=1,duplicates=0,channel=1,property=election-safety",
         "-n 2 --set terms=2,duplicates=0,property=vote-and-term",
         "-n 3 --set terms=1,kills=0,property=election-safety",
         "-n 2 --set terms=2,kills=0,losses=1,property=election-safety",
         "-n 2 --set terms=1,kills=2,property=vote-and-term"]
ALL = bool(os.environ.get("ALL"))
results = []


def tap_result(passed, text):
    results.append(passed)
    print("ok" if passed else "not ok", len(results), "-", text, flush=True)


def check(arguments):
    command = [os.environ.get("RINGLEADER", "build/ringleader"), "test", "--only", "model", "-j1", "--format", "json"]
    with tempfile.TemporaryDirectory() as saved:
        done = subprocess.run(command + ["--keep", saved] + arguments, capture_output=True, text=True)
    if not done.stdout:
        return f"exit {done.returncode} {done.stderr}"
    search = json.loads(done.stdout)["runs"][0]
    if search["exit"] != 1 and (search["limit"] != "none" or search["states"] == 0):
        return search["reason"]
    # The plain search does not check whether any node leads.
    return "holds" if search.get("property", "recovery") == "recovery" else search["property"]


def compare_examples():
    for line in EXAMPLES.strip().split("\n"):
        expected, name, *options = line.lstrip("+").split()
        if ALL or not line.startswith("+"):
            arguments = options + ["--", "python3", f"assets/nodes/{name}.py"]
            ours, plain = check(arguments), plain_programs.search(arguments)
            tap_result(ours == plain == expected, f"{name} {' '.join(options)}: {ours}, reference {plain}")


def compare_random(program, seeds):
    for seed in seeds:
        configuration = CONFIGURATIONS[seed % len(CONFIGURATIONS)]
        arguments = configuration.split() + ["--", program, str(seed)]
        plain = plain_programs.search(["--set", "states=8000"] + arguments)
        if plain == "stopped":
            tap_result(True, f"mistaken {seed} {configuration} # skip too many states for the plain search")
            continue
        ours = check(arguments)
        # where a program exits, each search may meet something else first
        both_fail = {ours, plain} in ({"node-protocol", "election-safety"}, {"node-protocol", "vote-and-term"})
        tap_result(ours == plain or both_fail, f"mistaken {seed} {configuration}: {ours}, reference {plain}")


def main():
    first, last = os.environ.get("AGREE_SEEDS", "2..30" if ALL else "2..8").split("..")
    if "AGREE_SEEDS" not in os.environ:
        compare_examples()
    with tempfile.TemporaryDirectory() as directory:
        subprocess.run(["cc", "-o", f"{directory}/mistaken", "tests/data/nodes/random-bugs.c"], check=True)
        compare_random(f"{directory}/mistaken", range(int(first), int(last) + 1))
    print(f"1..{len(results)}")
    sys.exit(not all(results))


main()
