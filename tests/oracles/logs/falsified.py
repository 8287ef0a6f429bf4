#!/usr/bin/env python3
"""falsified.py SERIES - injects errors into a correct result, and prints what the two checkers report for each."""
import copy
import re
import sys
from pathlib import Path

sys.dont_write_bytecode = True
from checker import Truth, Verdict
from recorded import read_series
from statements import ResultChecker, explain


def ending_with(statement, other):
    return {**statement, "until": other["until"], "last_line": other["last_line"]}


def false_line_statements(result):
    """(name, list, the fields that are changed in its first row)"""
    lead, later = result["leaders"][0], result["leaders"][-1]
    line, problem, overlap = lead["first_line"], result["problems"][0], result["overlaps"][0]
    start = next(one for one in result["timeline"] if "start" in one["description"])
    competitor = next(one["node"] for one in result["leaders"] if one["node"] != lead["node"])
    yield "a line beyond the end", "leaders", {"first_line": {**line, "line": 99999}}
    yield "another text", "leaders", {"first_line": {**line, "text": start["line"]["text"]}}
    yield "another time", "leaders", {"from": later["from"]}
    yield "a lead from a start", "leaders", {"from": start["at"], "first_line": start["line"]}
    yield "a lead by hearsay", "leaders", {"node": competitor}
    yield "another length", "overlaps", {"length_s": overlap["length_s"] + 0.01}
    yield "an overlap with nobody", "overlaps", {"other": "Z"}
    yield "another problem", "problems", {"name": "full-disk"}
    yield "a higher count", "problems", {"times": problem["times"] + 1000}
    yield "a lower count", "problems", {"times": problem["times"] - 1}
    yield "another order", "timeline", result["timeline"][-1]


def responses(result, text):
    yield "nothing", result, text
    for name, key, fields in false_line_statements(result):
        lie = copy.deepcopy(result)
        lie[key][0].update(fields)
        yield name, lie, text
    yield "a new list", {**result, "deaths": []}, text
    yield "a text without its beginning", result, text.split("\n\n", 1)[1]
    yield "a text with a wrong line", result, text.rstrip() + " A.log.gz:99999"


def false_run_statements(result):
    first, *others = result["leaders"]
    competitor = next(one["node"] for one in others if one["node"] != first["node"])
    yield "nothing", {}
    yield "another leader", {"leaders": [{**first, "node": competitor}, *others]}
    yield "a longer lead", {"leaders": [ending_with(first, others[-1]), *others]}
    yield "no last leader", {"leaders": result["leaders"][:-1]}
    yield "two leaders", {"overlaps": [{**first, "other": competitor}]}


def main():
    directory = Path(sys.argv[1])
    logs, result, text = explain(directory)
    print("Against the lines")
    for name, *response in responses(result, text):
        error_text = next(ResultChecker(logs, *response).errors(), "-")
        print(f"  {name}: {re.sub('^.*?: ', '', error_text)}")

    print("Against the truth")
    for name, lists in false_run_statements(result):
        verdict = Verdict(Truth(read_series(directory)), {**result, **lists})
        found = ["false in " + one.split(":")[0] for one in verdict.false_statements()]
        found += ["missing in " + key for key, some in verdict.omissions().items() if some]
        print(f"  {name}: {', '.join(found) or '-'}")


if __name__ == "__main__":
    main()
