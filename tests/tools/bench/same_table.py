#!/usr/bin/env python3
"""Does a survey whose rows ran side by side give the same table as one with --jobs 1?

The surveys called "alone" may also be those of commit 2ccc7c01, which has another JSON.

The files are those of `survey --format json`.  Both must have measured the same rows, with the same
leaders and verdicts.  A time or a count of lost writes may differ from that of --jobs 1 by a tenth
of it, or by the spread (the greatest less the least) of three runs of its row alone.  The survey
with --jobs 1 is the first of those three.  A leader or a verdict that is a race must be that of one
of them.

Random timeouts often put a fourth run outside the spread of three.  So it also prints the sum of all
times, in which load would show and chance mostly cancels out.

Exit code: 0 the same, 1 not the same, 2 a bad file, 3 further runs are needed.
"""
import argparse
import json
import re
import sys

SAME, DIFFERENT, BAD_FILE, UNDECIDED = range(4)
RUNS_ALONE = 3
NUMBERS = ("failover_us", "downtime_us", "split_brain_us", "lost_writes")
LEADERS_AND_VERDICTS = ("leader", "verdict")


def row_of(run, has_failed, is_open, is_skipped):
    verdict = "FAIL" if has_failed else "OPEN" if is_open else "SKIP" if is_skipped else "PASS"
    return {**run["summary"], "leader": run["old_leader"]["fate"], "verdict": verdict}


def rows_of(survey):
    if "faults" in survey:
        return {run["name"]: row_of(run, run["violated"], run["gave_up"] or not run["read_back"], not run["touched"])
                for run in survey["faults"]} | dict.fromkeys(survey["not_measured"])

    return {run["name"]: row_of(run, run["exit"] == 1, run["exit"] == 3, "skipped" in run) if "old_leader" in run else None
            for run in survey["runs"]}


def read_rows(path):
    """Returns the rows of a survey by their names, with None for one that was not measured."""
    try:
        with open(path, encoding="utf-8") as file:
            return rows_of(json.load(file))
    except (OSError, ValueError, KeyError, TypeError) as error:
        print(f"{path} is not the JSON of a survey: {error}", file=sys.stderr)
        sys.exit(BAD_FILE)


def shown(row, key):
    value = row.get(key)
    return f"{value / 1e6:.3f} s" if key.endswith("_us") and value is not None else json.dumps(value)


def judge_number(value, alone):
    """Holds a number against those of the runs alone.  None is one that was not measured."""
    measured = [number for number in alone if number is not None]
    if value is None or not measured:  # whether there is a failover at all can be a race
        return judge_outcome(value, alone)

    if abs(value - measured[0]) <= max(measured[0] / 10, max(measured) - min(measured)):
        return SAME
    return UNDECIDED if len(alone) < RUNS_ALONE else DIFFERENT


def judge_outcome(value, alone):
    if value in alone:
        return SAME
    return UNDECIDED if len(alone) < RUNS_ALONE else DIFFERENT


def total_seconds(rows):
    times_us = (row[key] or 0 for row in rows.values() if row for key in NUMBERS if key.endswith("_us"))
    return sum(times_us) / 1e6


def differences(row, runs_alone):
    """Yields DIFFERENT or UNDECIDED, and the words for it, for each value that is not the same."""
    if row is None or runs_alone[0] is None:
        yield DIFFERENT, "not measured " + ("side by side" if row is None else "alone")
        return

    alone = [run for run in runs_alone if run is not None][:RUNS_ALONE]
    for key in LEADERS_AND_VERDICTS + NUMBERS:
        if key in NUMBERS:
            answer = judge_number(row[key], [run[key] for run in alone])
        else:
            answer = judge_outcome(row.get(key), [run.get(key) for run in alone])
        if answer == SAME:
            continue

        what = key.removesuffix("_us").replace("_", " ")
        others = ", ".join(shown(run, key) for run in alone)
        busy = " (busy machine)" if any(run["machine_busy"] for run in [row, *alone]) else ""
        yield answer, f"{what} {shown(row, key)}, alone {others}{busy}"


def main():
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawTextHelpFormatter)
    parser.add_argument("--undecided", action="store_true",
                        help="print only the faults that need a further run, for --only")
    parser.add_argument("side_by_side")
    parser.add_argument("alone", nargs="+", help="the survey with --jobs 1, then further runs of some rows")
    options = parser.parse_args()

    table = read_rows(options.side_by_side)
    alone = [read_rows(path) for path in options.alone]
    found = [(answer, name, words) for name in {**alone[0], **table}
             for answer, words in differences(table.get(name), [rows.get(name) for rows in alone])]
    if table.keys() == alone[0].keys() and list(table) != list(alone[0]):
        found.append((DIFFERENT, "the rows", "they have another order"))

    answers = {answer for answer, _, _ in found}
    result = DIFFERENT if DIFFERENT in answers else UNDECIDED if answers or not table else SAME

    if options.undecided:
        # The row link-cut-2 is one of the fault link-cut.
        faults = {re.sub(r"-\d+$", "", name) for answer, name, _ in found if answer == UNDECIDED}
        print(",".join(sorted(faults)))
    else:
        verdict = {SAME: "the same", DIFFERENT: "not the same", UNDECIDED: "undecided"}[result]
        details = "".join(f"; {name}: {words}" for _, name, words in found)
        totals = f"all times together {total_seconds(table):.1f} s, alone {total_seconds(alone[0]):.1f} s"
        print(f"{verdict} | rows: {len(table)}; {totals}{details}")
    return result


if __name__ == "__main__":
    sys.exit(main())
