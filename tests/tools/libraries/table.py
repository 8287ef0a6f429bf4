#!/usr/bin/env python3
"""table.py NAME.json...: surveys of services as Markdown, with one column for each.

Each line of NAME.json is a survey, and a later row replaces an earlier one of its name.
NAME.library has the library's version, and NAME.log what the survey wrote to stderr.
"""
import json
import sys
from pathlib import Path
from statistics import median_low

LEGEND = """A cell has the seconds of split brain, and then those of downtime, during the fault and after it.
A bold cell fails, and one with `?` got no verdict. ∞: the split brain had not ended when the run did.
†: when the copy that worked was crashed at the end, no other took over. ‡: then two did.
\\* marks a busy machine."""


def row(*cells):
    print("|", " | ".join(cells), "|")


def seconds(fault, key):
    us = fault["summary"][key]
    return f"{us / 1e6:.1f}" if us >= 50_000 else "< 0.1" if us else "0"


def cell(fault):
    if fault is None:
        return "not measured"
    split_brain = "∞" if fault["split_brain_goes_on"] else seconds(fault, "split_brain_us")
    text = f"{split_brain} / {seconds(fault, 'downtime_us')}"
    if fault["summary"]["machine_busy"]:
        text += "\\*"
    if fault["two_took_over"]:
        text += " ‡"
    elif fault["last_step"] and fault["last_step"]["takeover_us"] is None:
        text += " †"
    return {"PASS": text, "FAIL": f"**{text}**"}.get(fault["verdict"], f"{text} ?")


def of_runs(fault, choose):
    """The cell of a repeated fault, in which `choose` picks each number from those of the runs."""
    keys = "split_brain_us", "downtime_us", "machine_busy"
    return cell({**fault, "summary": {key: choose(run["summary"][key] for run in fault["runs"]) for key in keys}})


surveys, broken = {}, False
for path in filter(Path.exists, map(Path, sys.argv[1:])):
    try:
        surveys[path], *later = map(json.loads, path.read_text().splitlines())
        surveys[path]["faults"] += [fault for survey in later for fault in survey["faults"]]
    except ValueError:
        print(f"{path.stem} has no result:\n{path.with_suffix('.log').read_text()}", file=sys.stderr)
        broken = True
if not surveys:
    sys.exit("there is no result to print")

row("name", "library", "store", "measured on")
print("|---|---|---|---|")
for path, survey in surveys.items():
    row(path.stem, path.with_suffix(".library").read_text().strip(), survey["system"], survey["date"])

columns = [{**dict.fromkeys(survey["not_measured"]), **{one["name"]: one for one in survey["faults"]}}
           for survey in surveys.values()]
print()
row("fault", *(path.stem for path in surveys))
print("|---|" + "--:|" * len(columns))
for name in dict.fromkeys(name for column in columns for name in column):
    faults = [column.get(name) for column in columns]
    counts = {len(fault.get("runs", ())) if fault else 0 for fault in faults}
    if len(counts) == 1 and max(counts) > 1:
        row(f"{name}, median of {max(counts)}", *(of_runs(fault, median_low) for fault in faults))
        row(f"{name}, worst of {max(counts)}", *(of_runs(fault, max) for fault in faults))
    else:
        row(name, *map(cell, faults))
print(f"\n{LEGEND}")
sys.exit(broken)
