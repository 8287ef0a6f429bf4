#!/usr/bin/env python3
"""tests/logs/cases.py [CASE...] - holds the JSON of `ringleader explain` against cases/CASE/expect.

Each line of `expect` is a statement about the answer for the case's *.log and *.log.gz:

    system = patroni                                     a field has this value
    leaders: node = pg1, until ~ T19:50:0[6-9]           some entry of a list has all of these
    outages: certain = true, least_s > 60
    causes: name = lag, line.text ~ exceeds              a dot leads into an object
    no leaders: ended = open                             no entry has
    no two_leaders:                                      the list is empty
    story: ~ why no failover                             some line of the text matches

`~` searches for a regular expression, and `<` and `>` compare numbers.  A line that begins with #
is a comment.  Prints each statement that does not hold, and then exits with 1.
"""
import json
import re
import subprocess
import sys
from pathlib import Path

CASES = Path(__file__).parent / "cases"


def satisfies(value, condition):
    path, operator, wanted = re.fullmatch(r"([\w.]*) ?([=~<>]) (.*)", condition).groups()
    for key in filter(None, path.split(".")):
        value = (value or {}).get(key)

    text = value if isinstance(value, str) else json.dumps(value)
    if operator == "=":
        return text == wanted
    if operator == "~":
        return re.search(wanted, text) is not None
    if value is None:
        return False
    return value < float(wanted) if operator == "<" else value > float(wanted)


def holds(answer, statement):
    of_list = re.fullmatch(r"(no )?(\w+): ?(.*)", statement)
    if not of_list:
        return satisfies(answer, statement)

    denied, name, rest = of_list.groups()
    conditions = re.split(r", (?=[\w.]+ [=~<>] )", rest) if rest else []
    found = any(all(satisfies(entry, one) for one in conditions) for entry in answer[name])
    return found != bool(denied)


def failures(case):
    logs = sorted(file.name for pattern in ("*.log", "*.log.gz") for file in case.glob(pattern))
    done = subprocess.run(["ringleader", "explain", "--format", "json", *logs], cwd=case,
                          capture_output=True, text=True)
    if done.returncode != 0:
        return [f"exit {done.returncode}: {done.stderr.strip()}"]

    answer = json.loads(done.stdout)
    statements = (case / "expect").read_text().splitlines()
    return [one for one in statements if one and one[0] != "#" and not holds(answer, one)]


def main():
    names = sys.argv[1:] or sorted(file.parent.name for file in CASES.glob("*/expect"))
    wrong = [f"{name}: NOT {one}" for name in names for one in failures(CASES / name)]
    print("\n".join(wrong) or "all statements hold")
    return bool(wrong)


if __name__ == "__main__":
    sys.exit(main())
