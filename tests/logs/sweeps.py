#!/usr/bin/env python3
"""Holds what `ringleader explain` tells from the logs of real runs against their traces.

A run is a folder of logs, RUN, with its trace beside it in RUN.jsonl or RUN.jsonl.gz.  Each is also
read with logs left out, cut off or prefixed.  Prints each false claim, and exits with 1 if there is
one.  The program is $RINGLEADER, or the `ringleader` in PATH.
"""
import argparse
import gzip
import json
import os
import random
import re
import subprocess
import sys
import tempfile
from collections import Counter, defaultdict
from pathlib import Path

sys.dont_write_bytecode = True
import variants
from judge import OTHER_ELECTIONS, RULES_OF, Truth, judge, outages
from periods import Periods, between
from recorded import Run, needed_lines

PROGRAM = os.environ.get("RINGLEADER", "ringleader")
SYSTEMS = Path(__file__).resolve().parents[2] / "assets/systems"


def parse_options():
    parser = argparse.ArgumentParser(description=__doc__)
    add = parser.add_argument
    add("runs", nargs="*", metavar="RUN", help="a run, or a folder with runs at any depth")
    add("--record", metavar="FOLDER", type=Path,
        help="sweep each installed system that has no runs there yet, and judge that folder")
    add("--systems", nargs="+", metavar="NAME", help="record only these")
    add("--seeds", default="1..20", help="of the sweeps (default: %(default)s)")
    add("--variant", metavar="PATTERN", default=".*", help="only these, such as without-A")
    add("--whole", dest="variant", action="store_const", const="whole", help="no variants")
    add("--cuts", metavar="SEED", default="1", help="cut the logs at other times")
    add("--rules", metavar="FILE", help="passed on to `explain`")
    add("--write", metavar="FOLDER", type=Path, help="leave each variant in FOLDER/VARIANT")
    add("--show", action="store_true", help="print the faults, the roles and each answer")
    add("--keep", metavar="RUN", type=Path, help="pack the run as a test, under this name")
    return parser.parse_args()


def readable_systems():
    return [file.stem for file in sorted(SYSTEMS.glob("*.py"))
            if (SYSTEMS / f"{RULES_OF.get(file.stem, file.stem)}.logs").exists()]


def record(system, folder, seeds):
    """Whether the system bears the faults does not matter.  If it is missing, `sweep` says so."""
    folder.mkdir(parents=True, exist_ok=True)
    if not traces_in(folder):
        subprocess.run([PROGRAM, "sweep", "--seeds", seeds, "--time", "15m", "--no-shrink",
                        "--force", "--trace", folder / "%.jsonl", "--logs", folder, "--", system])


def logs_beside(trace):
    return Path(re.sub(r"\.jsonl(\.gz)?$", "", str(trace)))


def traces_in(path):
    run = logs_beside(Path(path))
    found = [*run.parent.glob(run.name + ".jsonl*"), *run.rglob("*.jsonl*")]
    return sorted(trace for trace in found if logs_beside(trace).is_dir())


def keep(trace, logs, place):
    """Leaves out the events that the judge does not read, and what tells of this machine."""
    files = {f"{place}/{name}.gz": lines for name, lines in logs.items()}
    files[f"{place}.jsonl.gz"] = [re.sub(r'"seq":\d+,', "", line) for line in needed_lines(trace)]
    place.mkdir(parents=True, exist_ok=True)
    for name, lines in files.items():
        text = re.sub(r"/(tmp|root|home|work)\b[\w./-]*", "/srv/node", "".join(lines))
        text = text.replace(os.uname().release, "6.1.0")
        text = re.sub(r"(Environment Variables: ).*", r"\1HOME, PATH", text)
        Path(name).write_bytes(gzip.compress(text.encode(), mtime=0))


def variants_of(logs, run, seed):
    """(name, logs, for each member whose log is not whole the time that is left of it)"""
    dice, members = random.Random(f"{seed} {run.zero:.0f}"), variants.members_of(logs)
    yield "whole", logs, {}
    for member in members:
        others = dict.fromkeys(set(members) - {member}, Periods())
        yield f"without-{member}", variants.without(logs, member), {member: Periods()}
        yield f"only-{member}", variants.only(logs, member), others

    for whose, some in [("all", members)] + [(member, [member]) for member in members]:
        begin, end = (int(dice.uniform(run.ready, run.end)) for _ in range(2))
        yield (f"late-{whose}", variants.beginning_late(logs, some, begin),
               dict.fromkeys(some, between(begin, run.end)))
        yield (f"early-{whose}", variants.ending_early(logs, some, end),
               dict.fromkeys(some, between(run.zero, end)))

    begin, end = sorted(int(dice.uniform(run.ready, run.end)) for _ in range(2))
    heads = variants.ending_early(logs, members, end)
    yield ("excerpt", variants.beginning_late(heads, members, begin),
           dict.fromkeys(members, between(begin, end)))
    tool = dice.choice(sorted(variants.PREFIXES))
    yield f"prefix-{tool}", variants.prefixed(logs, tool), {}


def ask(logs, arguments):
    """The answer, or None if the logs are refused, not understood, or about another election."""
    with tempfile.TemporaryDirectory() as folder:
        variants.write_logs(logs, folder)
        done = subprocess.run([PROGRAM, "explain", "--all", "--format", "json", *arguments, folder],
                              capture_output=True, text=True)
    if done.returncode not in (0, 2, 3):
        sys.exit(f"explain: exit {done.returncode}: {done.stderr}")
    said = json.loads(done.stdout) if done.returncode == 0 else {}
    if said.get("group") in OTHER_ELECTIONS:
        return None
    return said if said.get("system") and "leaders" in said else None


def show_truth(run):
    rows = [(fault.begin, fault.text) for fault in run.faults]
    rows += [(min(fault.until, run.end), f"end of: {fault.text}") for fault in run.faults]
    rows += [(time, f"  {node} {role}") for node in run.nodes
             for time, role in run.changes[node, "role"]]
    for time, text in sorted(rows):
        print("%6.1f  %02d:%02d:%04.1f  %s"
              % (time - run.zero, time // 3600 % 24, time // 60 % 60, time % 60, text))


def judge_run(trace, run, options):
    """Prints the false claims, and returns what is to be counted."""
    truth, logs = Truth(run), variants.read_logs(logs_beside(trace))
    arguments = run.timeout_options() + (["--rules", options.rules] if options.rules else [])
    count = Counter(runs=1, failovers=len(truth.failovers()), outages=len(outages(truth).pairs))
    if options.keep:
        keep(trace, logs, options.keep)
    if options.show:
        show_truth(run)

    for name, files, left in variants_of(logs, run, options.cuts):
        if not re.fullmatch(options.variant, name):
            continue
        if options.write:
            variants.write_logs(files, options.write / name)
        said = ask(files, arguments)
        count.update(variants=1, refused=said is None)
        if said is None:
            continue

        left.update((member, Periods()) for member in list(left)
                    if not any(variants.only(files, member).values()))
        verdict = judge(truth, said, left)
        count.update(wrong=bool(verdict.wrong), blind=bool(verdict.blind and not verdict.wrong))
        if name == "whole":
            count.update(failovers_found=verdict.failovers_found(),
                         outages_found=verdict.outages_found())
        if options.show:
            print("\n".join(said["story"] + [f"blind: {one}" for one in verdict.blind]))
        for complaint in dict.fromkeys(verdict.wrong):
            print(f"{logs_beside(trace)} {name}: {complaint}")
    return count


def print_table(counts):
    print("system           runs  variants  refused  blind  wrong  failovers found  outages found")
    for system, count in counts.items():
        failovers, gaps = (f"{count[key + '_found']} of {count[key]}"
                           for key in ("failovers", "outages"))
        print(f"{system:15} {count['runs']:5} {count['variants']:9} {count['refused']:8} "
              f"{count['blind']:6} {count['wrong']:6} {failovers:>16} {gaps:>14}")


def main():
    options = parse_options()
    if options.record and not options.runs:
        for system in options.systems or readable_systems():
            record(system, options.record / system, options.seeds)
            options.runs.append(options.record / system)

    counts = defaultdict(Counter)
    for trace in (trace for path in options.runs for trace in traces_in(path)):
        run = Run(trace)
        if run.ready is not None:
            counts[run.header["program_of_nodes"]] += judge_run(trace, run, options)
    if not counts:
        sys.exit("There is no run whose cluster has started.")

    total = sum(counts.values(), Counter())
    print_table({**counts, "all": total})
    return total["wrong"] > 0


if __name__ == "__main__":
    sys.exit(main())
