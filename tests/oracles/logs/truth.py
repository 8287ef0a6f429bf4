#!/usr/bin/env python3
"""Checks what `ringleader explain` reports from the logs of real runs against the ground truth.

A run is a directory of logs, RUN, with RUN/truth.csv or a trace in RUN.jsonl or RUN.jsonl.gz.  Each run is also checked
with logs omitted or truncated.  Prints false statements, and omissions for complete logs.  Exits with 1 if a
statement about complete logs is false.  Uses $RINGLEADER, or `ringleader` in PATH.
"""
import argparse
import gzip
import json
import os
import re
import subprocess
import sys
import tempfile
from collections import Counter, defaultdict
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

sys.dont_write_bytecode = True
import variants
from checker import Truth, Verdict
from recorded import needed_lines, read_series, read_trace

PROGRAM = os.environ.get("RINGLEADER", "ringleader")
SYSTEMS = Path(__file__).resolve().parents[3] / "src/adapters/logs"
# The rules that read a system's logs, where they have another name.
RULES_OF = {"valkey": "redis", "valkey-cluster": "redis-cluster"}
# The groups that are not checked: the truth follows a stream or a queue.
OTHER_ELECTIONS = ("metadata", "RabbitMQ metadata store")
KINDS = ("leaders", "overlaps")


def parse_options():
    parser = argparse.ArgumentParser(description=__doc__)
    add = parser.add_argument
    add("runs", nargs="*", metavar="RUN", help="a run, or a directory with runs at any depth")
    add("--record", metavar="DIR", type=Path,
        help="test each installed system that has no runs there yet, and check that directory")
    add("--systems", nargs="+", metavar="NAME", help="record only these")
    add("--seeds", default="1..20", help="of the random faults (default: %(default)s)")
    add("--variant", metavar="PATTERN", default=".*", help="only these, such as without-A")
    add("--cuts", metavar="SEED", default="1", help="cut the logs at other times")
    add("--write", metavar="DIR", type=Path, help="leave each variant in DIR/VARIANT")
    add("--show", action="store_true", help="print what each node really did")
    add("--keep", metavar="RUN", type=Path, help="pack the run as a test, under this name")
    return parser.parse_args()


def readable_systems():
    return [file.stem for file in sorted(SYSTEMS.glob("*.py"))
            if (SYSTEMS / f"{RULES_OF.get(file.stem, file.stem)}.logs").exists()]


def record_seed(system, directory, seed):
    """The verdict does not matter here.  `test` reports a system that is not installed."""
    subprocess.run([PROGRAM, "test", "-q", "--seed", str(seed), "--set", "shrink=no", "--force",
                    "--keep", directory, "--timeouts", "short", system])
    for logs in directory.glob(f"seed-{seed}-logs"):
        logs.rename(directory / f"seed-{seed}")


def record(system, directory, seeds):
    directory.mkdir(parents=True, exist_ok=True)
    if traces_in(directory):
        return

    first, _, last = seeds.partition("..")
    record_seed(system, directory, first)
    if traces_in(directory):
        rest = range(int(first) + 1, int(last or first) + 1)
        with ThreadPoolExecutor(len(os.sched_getaffinity(0))) as pool:
            list(pool.map(lambda seed: record_seed(system, directory, seed), rest))


def logs_beside(trace):
    return Path(re.sub(r"\.jsonl(\.gz)?$", "", str(trace)))


def traces_in(path):
    run = logs_beside(Path(path))
    found = [*run.parent.glob(run.name + ".jsonl*"), *run.rglob("*.jsonl*")]
    return sorted(trace for trace in found if logs_beside(trace).is_dir())


def runs_in(path):
    """(directory of logs, recording)"""
    series = [file.parent for file in sorted(Path(path).rglob("truth.csv"))]
    return ([(directory, read_series(directory)) for directory in series]
            + [(logs_beside(trace), read_trace(trace)) for trace in traces_in(path)])


def keep(trace, logs, place):
    """Drops the events that the checker does not read, and details of this machine."""
    files = {f"{place}/{name}.gz": lines for name, lines in logs.items()}
    files[f"{place}.jsonl.gz"] = [re.sub(r'"seq":\d+,', "", line) for line in needed_lines(trace)]
    place.mkdir(parents=True, exist_ok=True)
    for name, lines in files.items():
        text = re.sub(r"/(tmp|root|home|work)\b[\w./-]*", "/srv/node", "".join(lines))
        text = text.replace(os.uname().release, "6.1.0")
        text = re.sub(r"(Environment Variables: ).*", r"\1HOME, PATH", text)
        Path(name).write_bytes(gzip.compress(text.encode(), mtime=0))


def run_explain(logs, run):
    """Returns the result, or None if the logs are rejected or are about another election."""
    with tempfile.TemporaryDirectory() as directory:
        variants.write_logs(logs, directory)
        done = subprocess.run([PROGRAM, "explain", "--format", "json", directory],
                              capture_output=True, text=True)
    if done.returncode not in (0, 2, 3):
        sys.exit(f"explain: exit {done.returncode}: {done.stderr}")
    result = json.loads(done.stdout) if done.returncode != 2 else {}
    if result.get("group") in (*OTHER_ELECTIONS, *run.voters):
        return None
    return result or None


def show_truth(run):
    rows = [(time, node, state) for (node, _), some in run.changes.items() for time, state in some]
    for time, node, state in sorted(rows):
        print(f"{time - run.zero:6.1f}  {node} {state}")


def check_run(directory, run, options):
    """Prints the errors and returns the counts."""
    truth, logs, count = Truth(run), variants.read_logs(directory), Counter(runs=1)
    if options.keep:
        keep(traces_in(directory)[0], logs, options.keep)
    if options.show:
        show_truth(run)

    for name, files in variants.variants_of(logs, run, options.cuts):
        if not re.fullmatch(options.variant, name):
            continue
        if options.write:
            variants.write_logs(files, options.write / name)
        result = run_explain(files, run) or defaultdict(list)
        verdict, extent = Verdict(truth, result), "whole" if name == "whole" else "cut"
        errors = [f"false in {one}" for one in verdict.false_statements()]
        count[extent, "all"] += sum(len(result[key]) for key in KINDS)
        count[extent, "some"] += len(errors)

        if name == "whole":
            omissions = verdict.omissions()
            errors += [f"missing in {key}: {one}" for key in omissions for one in omissions[key]]
            for key, real in zip(KINDS, (truth.leaderships, truth.overlaps())):
                count[key, "all"] += len(real)
                count[key, "some"] += len(real) - len(omissions[key])
        for error_text in errors:
            print(f"{directory.parent.name}/{directory.name} {name}: {error_text}")
    return count


def print_table(counts):
    row = "{:15}{:>5}" + "{:>14}" * 4
    print(row.format("", "", "false, of", "false, of", "leaders", "overlaps"))
    print(row.format("system", "runs", "whole logs", "cut logs", "found", "found"))
    for system, count in counts.items():
        print(row.format(system, count["runs"], *(f"{count[key, 'some']} of {count[key, 'all']}"
                                                  for key in ("whole", "cut", *KINDS))))


def main():
    options = parse_options()
    if options.record and not options.runs:
        for system in options.systems or readable_systems():
            record(system, options.record / system, options.seeds)
            options.runs.append(options.record / system)

    counts = defaultdict(Counter)
    for directory, run in (one for path in options.runs for one in runs_in(path)):
        if run.ready is not None and not run.has_clock_steps:
            counts[run.system] += check_run(directory, run, options)
    if not counts:
        sys.exit("There is no run whose cluster has started and whose clocks do not step.")

    total = sum(counts.values(), Counter())
    print_table({**dict(sorted(counts.items())), "all": total})
    return total["whole", "some"] > 0


if __name__ == "__main__":
    sys.exit(main())
