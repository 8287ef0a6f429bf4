#!/usr/bin/env python3
"""falsified.py SERIES - puts lies into a true answer, and prints what the two judges say of each."""
import copy
import re
import sys
from pathlib import Path

sys.dont_write_bytecode = True
from checker import Truth, Verdict
from recorded import read_series
from statements import Answer, explain


def ending_with(told, other):
    return {**told, "until": other["until"], "last_line": other["last_line"]}


def lies_about_lines(said):
    """(name, list, the fields that are changed in its first row)"""
    lead, later = said["leaders"][0], said["leaders"][-1]
    line, problem, overlap = lead["first_line"], said["problems"][0], said["overlaps"][0]
    start = next(one for one in said["timeline"] if "start" in one["says"])
    rival = next(one["node"] for one in said["leaders"] if one["node"] != lead["node"])
    yield "a line beyond the end", "leaders", {"first_line": {**line, "line": 99999}}
    yield "another text", "leaders", {"first_line": {**line, "text": start["line"]["text"]}}
    yield "another time", "leaders", {"from": later["from"]}
    yield "a lead from a start", "leaders", {"from": start["at"], "first_line": start["line"]}
    yield "a lead by hearsay", "leaders", {"node": rival}
    yield "another length", "overlaps", {"length_s": overlap["length_s"] + 0.01}
    yield "an overlap with nobody", "overlaps", {"other": "Z"}
    yield "another problem", "problems", {"name": "full-disk"}
    yield "a higher count", "problems", {"times": problem["times"] + 1000}
    yield "a lower count", "problems", {"times": problem["times"] - 1}
    yield "another order", "timeline", said["timeline"][-1]


def answers(said, text):
    yield "nothing", said, text
    for name, key, fields in lies_about_lines(said):
        lie = copy.deepcopy(said)
        lie[key][0].update(fields)
        yield name, lie, text
    yield "a new list", {**said, "deaths": []}, text
    yield "a text without its beginning", said, text.split("\n\n", 1)[1]
    yield "a text with a wrong line", said, text.rstrip() + " A.log.gz:99999"


def lies_about_the_run(said):
    first, *others = said["leaders"]
    rival = next(one["node"] for one in others if one["node"] != first["node"])
    yield "nothing", {}
    yield "another leader", {"leaders": [{**first, "node": rival}, *others]}
    yield "a longer lead", {"leaders": [ending_with(first, others[-1]), *others]}
    yield "no last leader", {"leaders": said["leaders"][:-1]}
    yield "two leaders", {"overlaps": [{**first, "other": rival}]}


def main():
    folder = Path(sys.argv[1])
    logs, said, text = explain(folder)
    print("Against the lines")
    for name, *answer in answers(said, text):
        complaint = next(Answer(logs, *answer).complaints(), "-")
        print(f"  {name}: {re.sub('^.*?: ', '', complaint)}")

    print("Against the truth")
    for name, lists in lies_about_the_run(said):
        verdict = Verdict(Truth(read_series(folder)), {**said, **lists})
        found = ["false in " + one.split(":")[0] for one in verdict.false_statements()]
        found += ["missing in " + key for key, some in verdict.omissions().items() if some]
        print(f"  {name}: {', '.join(found) or '-'}")


if __name__ == "__main__":
    main()
