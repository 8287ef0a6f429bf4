#!/usr/bin/env python3
"""table.py NAME.json...: surveys of services as Markdown, with one column for each.

Each line of NAME.json is a survey, and a later row replaces an earlier one of its name.
NAME.library has the library's version, and NAME.log what the survey wrote to stderr.
"""
import json
import sys
from datetime import date
from pathlib import Path
from statistics import median_high

LEGEND = """A cell has the seconds of split brain, and then those of downtime, during the fault and after it.
A bold cell fails, and one with `?` got no verdict. ∞: the split brain had not ended when the run did.
†: when the copy that worked was crashed at the end, no other took over. ‡: then two did.
\\* marks a busy machine."""


def row(*cells):
    print("|", " | ".join(cells), "|")


def seconds(us):
    return f"{us / 1e6:.1f}" if us >= 50_000 else "< 0.1" if us else "0"


def cell(runs, choose):
    """`choose` picks each number from those of the runs.  One run that fails is enough."""
    runs = [run for run in runs if run["summary"]["downtime_us"] is not None]
    if not runs:
        return "not measured"

    def number(key):
        return choose(run["summary"].get(key, 0) for run in runs)

    split_brain = "∞" if number("split_brain_goes_on") else seconds(number("split_brain_us"))
    text = f"{split_brain} / {seconds(number('downtime_us'))}" + "\\*" * number("machine_busy")
    successors = {run["successors"] for run in runs}
    text += " ‡" if 2 in successors else " †" if 0 in successors else ""

    if any(run["exit"] == 1 for run in runs):
        return f"**{text}**"
    return f"{text} ?" if any(run["exit"] != 0 or "skipped" in run for run in runs) else text


def read_column(path):
    """Returns the runs of each row."""
    return {run["group"]: [other for other in survey["runs"] if other["group"] == run["group"]]
            for survey in map(json.loads, path.read_text().splitlines()) for run in survey["runs"]}


columns, broken = {}, False
for path in filter(Path.exists, map(Path, sys.argv[1:])):
    if column := read_column(path):
        columns[path] = column
    else:
        print(f"{path.stem} has no result:\n{path.with_suffix('.log').read_text()}", file=sys.stderr)
        broken = True
if not columns:
    sys.exit("there is no result to print")

row("name", "library", "store", "measured on")
print("|---|---|---|---|")
for path, column in columns.items():
    store = next(iter(column.values()))[0]["system"]
    row(path.stem, path.with_suffix(".library").read_text().strip(), store, str(date.fromtimestamp(path.stat().st_mtime)))

print()
row("fault", *(path.stem for path in columns))
print("|---|" + "--:|" * len(columns))
for name in dict.fromkeys(name for column in columns.values() for name in column):
    faults = [column.get(name, []) for column in columns.values()]
    counts = set(map(len, faults))
    if len(counts) == 1 and max(counts) > 1:
        row(f"{name}, median of {max(counts)}", *(cell(runs, median_high) for runs in faults))
        row(f"{name}, worst of {max(counts)}", *(cell(runs, max) for runs in faults))
    else:
        row(name, *(cell(runs, max) for runs in faults))
print(f"\n{LEGEND}")
sys.exit(broken)
