#!/usr/bin/env python3
"""`ringleader check -- PROGRAM` and plain_programs.py give the same verdict: on programs of the
gallery, and on the random broken elections of tests/nodes/mistaken.c.

AGREE_SEEDS=1..500 tries these random ones instead of a sample.
"""
import json
import os
import subprocess
import sys
import tempfile

sys.dont_write_bytecode = True
import plain_programs

# the verdict, the program, options; `+`: only with ALL=1
GALLERY = """
S3     forgetful             -n 2 --terms 1 --property S3
S1     votes-before-storing  -n 3 --terms 1 --duplicates 0 --property S1
+holds votes-before-storing  -n 3 --terms 1 --duplicates 0 --property S1 --whole-answers
+S1    forgets-its-vote      -n 3 --terms 1 --duplicates 0 --property S1
+holds raft                  -n 2 --terms 2 --losses 1 --resigns 1 --property S1 --property S3
"""
RINGS = ["-n 3 --terms 1 --duplicates 0 --channel 1 --property S1",
         "-n 2 --terms 2 --duplicates 0 --property S3",
         "-n 3 --terms 1 --kills 0 --property S1",
         "-n 2 --terms 2 --kills 0 --losses 1 --property S1",
         "-n 2 --terms 1 --kills 2 --property S3"]
ALL = bool(os.environ.get("ALL"))
results = []


def claim(holds, text):
    results.append(holds)
    print("ok" if holds else "not ok", len(results), "-", text, flush=True)


def check(arguments):
    command = [os.environ.get("RINGLEADER", "build/ringleader"), "check", "-j1", "--format", "json"]
    done = subprocess.run(command + arguments, capture_output=True, text=True)
    if not done.stdout or json.loads(done.stdout)["limit"] != "none" and done.returncode != 1:
        return f"exit {done.returncode} {done.stderr}"
    return json.loads(done.stdout)["property"] or "holds"


def compare_gallery():
    for line in GALLERY.strip().split("\n"):
        expected, name, *options = line.lstrip("+").split()
        if ALL or not line.startswith("+"):
            arguments = options + ["--", "python3", f"assets/nodes/{name}.py"]
            ours, plain = check(arguments), plain_programs.search(arguments)
            claim(ours == plain == expected, f"{name} {' '.join(options)}: {ours}, plainly {plain}")


def compare_random(program, seeds):
    for seed in seeds:
        ring = RINGS[seed % len(RINGS)]
        arguments = ring.split() + ["--", program, str(seed)]
        plain = plain_programs.search(["--states", "8000"] + arguments)
        if plain == "stopped":
            claim(True, f"mistaken {seed} {ring} # skip too many states for the plain search")
            continue
        ours = check(arguments)
        # where a program exits, each search may meet something else first
        both_fail = {ours, plain} in ({"N1", "S1"}, {"N1", "S3"})
        claim(ours == plain or both_fail, f"mistaken {seed} {ring}: {ours}, plainly {plain}")


def main():
    first, last = os.environ.get("AGREE_SEEDS", "2..30" if ALL else "2..8").split("..")
    if "AGREE_SEEDS" not in os.environ:
        compare_gallery()
    with tempfile.TemporaryDirectory() as folder:
        subprocess.run(["cc", "-o", f"{folder}/mistaken", "tests/nodes/mistaken.c"], check=True)
        compare_random(f"{folder}/mistaken", range(int(first), int(last) + 1))
    print(f"1..{len(results)}")
    sys.exit(not all(results))


main()
