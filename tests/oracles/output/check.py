#!/usr/bin/env python3
"""Checks ringleader's output against an independent reading of its traces.

    tests/oracles/output/check.py                           a few runs of each kind, all outputs
    tests/oracles/output/check.py --scale 100 --jobs 2      a hundred times as many
    tests/oracles/output/check.py --only incident built-in:17 fickle:1..50 redis-partition --keep /tmp/runs

Each name in OUTPUTS is a module in this directory.  Its `check(run, cluster)` takes a runs.Run and a cluster.Cluster,
runs ringleader, and yields a message for each false or unknown sentence.

The modules in COMMANDS execute their own runs, such as configurations:7.  Their `check(run, seed, read)` takes a Run
without a trace, and a function that reads a trace into a Cluster.
"""
import argparse
import importlib
import multiprocessing
import re
import shutil
import sys
import tempfile
import traceback
from pathlib import Path

sys.dont_write_bytecode = True

import runs
from cluster import Cluster

OUTPUTS = ["incident", "narration", "verdict", "dashboard", "reports", "explanation", "tap"]
COMMANDS = ["configurations", "search"]
RUNS_AT_SCALE_1 = {"built-in": 8, "fickle": 6, "held": 1, "program": 1, "configurations": 1, "search": 1}


def expand(name):
    """Expands a seed range: built-in:1..3 gives three names."""
    kind, _, seeds = name.partition(":")
    first, dots, last = seeds.partition("..")
    return [f"{kind}:{seed}" for seed in range(int(first), int(last) + 1)] if dots else [name]


def corrupted(trace):
    """Returns a copy of the trace with A and B swapped, which makes most statements about it false."""
    header, rest = Path(trace).read_text("utf-8").split("\n", 1)
    copy = Path(trace).with_name("corrupted.jsonl")
    copy.write_text(header + "\n" + re.sub(r"\b[AB]\b", lambda found: "AB"[found[0] == "A"], rest), "utf-8")
    return copy


def outputs_of(name, only):
    kind = name.partition(":")[0]
    return [output_name for output_name in ([kind] if kind in COMMANDS else OUTPUTS) if not only or output_name in only]


def check_run(job):
    name, output_names, parent, saves, corrupts = job
    directory = Path(parent) / name.replace(":", "-")
    shutil.rmtree(directory, ignore_errors=True)
    directory.mkdir()
    found = []

    def read(trace):
        return Cluster(corrupted(trace) if corrupts else trace)

    try:
        kind, _, seed = name.partition(":")
        run = runs.Run(name, directory) if kind in COMMANDS else runs.make(name, directory)
        about = (int(seed), read) if kind in COMMANDS else (read(run.trace),)
        for output_name in output_names:
            run.random.seed(f"{name} {output_name}")
            found += [f"{name} {output_name}: {text}" for text in importlib.import_module(output_name).check(run, *about)]
    except Exception:
        found.append(f"{name}: {traceback.format_exc()}")
    if not (saves and found):
        shutil.rmtree(directory)
    return found


def main():
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("names", nargs="*", help="the runs; by default some of each kind, and all recordings")
    parser.add_argument("--only", action="append", metavar="OUTPUT", help="check only this output (repeatable)")
    parser.add_argument("--scale", type=int, default=1, help="how many times as many random runs")
    parser.add_argument("--jobs", type=int, default=1)
    parser.add_argument("--most", type=int, default=20, help="maximum number of errors to print")
    parser.add_argument("--keep", metavar="DIR", help="save the runs with errors there")
    parser.add_argument("--corrupt", action="store_true", help="test the checks: report which ones detect a corrupted trace")
    options = parser.parse_args()

    patterns = options.names or [f"{kind}:1..{count * options.scale}" for kind, count in RUNS_AT_SCALE_1.items()]
    names = [name for pattern in patterns for name in expand(pattern)] + ([] if options.names else runs.recordings())
    with tempfile.TemporaryDirectory() as scratch, multiprocessing.Pool(options.jobs) as pool:
        parent = Path(options.keep or scratch).resolve()
        parent.mkdir(parents=True, exist_ok=True)
        if any(name.startswith(("fickle:", "held:", *COMMANDS)) for name in names):
            runs.compile_nodes(parent)
        jobs = [(name, output_names, parent, bool(options.keep), options.corrupt) for name in names
                if (output_names := outputs_of(name, options.only))]
        found = [text for texts in pool.imap(check_run, jobs) for text in texts]

    if options.corrupt:
        for output_name in dict.fromkeys(output_name for _, output_names, *_ in jobs for output_name in output_names):
            print(output_name, "detects it" if any(re.match(rf"\S+ {output_name}: .*false", text) for text in found) else "misses it")
        return 0

    for text in found[:options.most]:
        print(text)
    print(f"{len(found)} false or unknown sentences" if found else "no false sentence")
    return bool(found)


if __name__ == "__main__":
    sys.exit(main())
