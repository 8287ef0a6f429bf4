#!/usr/bin/env python3
"""`ringleader check -- PROGRAM`, with and without reductions, and plain_programs.py agree."""
import json
import os
import subprocess
import sys

sys.dont_write_bytecode = True
import plain_programs

# the verdict, the program, options; `+`: only with ALL=1
CASES = """
holds  assets/nodes/raft.py                  -n 3 --terms 1 --duplicates 0
S3     assets/nodes/forgetful.py             -n 2 --terms 1 --property S3
S1     assets/nodes/forgets-its-vote.py      -n 3 --terms 1 --duplicates 0
S1     assets/nodes/votes-before-storing.py  -n 3 --terms 1 --duplicates 0 --property S1
holds  assets/nodes/votes-before-storing.py  -n 3 --terms 1 --duplicates 0 --whole-answers
+holds assets/nodes/raft.py                  -n 2 --terms 2 --losses 1 --resigns 1
+holds assets/nodes/forgets-its-vote.py      -n 2 --terms 2
+holds assets/nodes/forgetful.py             -n 3 --terms 1 --kills 0
+S1    assets/nodes/forgetful.py             -n 3 --terms 1 --duplicates 0 --property S1
+holds tests/nodes/counts-a-vote-twice.py    -n 3 --terms 1 --kills 0
"""


def check(options, program):
    if "--property" not in options:
        options = options + ["--property", "S1", "--property", "S3"]
    command = [os.environ.get("RINGLEADER", "build/ringleader"), "check", "-j1", "--format", "json"]
    done = subprocess.run(command + options + ["--"] + program, capture_output=True, text=True)
    if done.returncode not in (0, 1):
        return f"exit {done.returncode} {done.stderr}"
    return json.loads(done.stdout)["property"] or "holds"


def main():
    cases = [line.lstrip("+").split() for line in CASES.strip().split("\n")
             if os.environ.get("ALL") or not line.startswith("+")]
    print(f"1..{len(cases)}")
    for number, (expected, path, *options) in enumerate(cases, 1):
        program = ["python3", path]
        verdicts = {"check": check(options, program),
                    "plain": plain_programs.search(options + ["--"] + program)}
        if os.environ.get("ALL"):
            verdicts["no reduction"] = check(options + ["--no-reduction"], program)
        agree = set(verdicts.values()) == {expected}
        print("ok" if agree else "not ok", number, "-", path, *options, "=>", expected)
        if not agree:
            print("#", verdicts)


main()
