#!/usr/bin/env python3
"""tests/oracles/logs/cases.py [CASE...] - checks the result of `ringleader explain` against cases/CASE/expect.

Each line of `expect` is a statement about the result for the case's *.log and *.log.gz:

    system = patroni                                     a field has this value
    leaders: node = pg1, until ~ T19:50:0[6-9]           some entry of a list has all of these
    problems: line.file = a.log, times > 60              a dot leads into an object
    problems.0.name = lag                                or into a list
    no leaders: ended = false                            `no` denies a statement
    no overlaps:                                         the list is empty

The fields are those of the JSON, and one more: `text` is the brief output as one line.

`~` searches for a regular expression, and `<` and `>` compare numbers.  A line that begins with #
is a comment.  Prints each statement that does not hold, and then exits with 1.
"""
import json
import re
import subprocess
import sys
from pathlib import Path

CASES = Path(__file__).resolve().parents[2] / "data/logs/cases"


def satisfies(value, condition):
    path, operator, expected = re.fullmatch(r"([\w.]*) ?([=~<>]) (.*)", condition).groups()
    for key in filter(None, path.split(".")):
        if isinstance(value, list):
            value = {str(index): entry for index, entry in enumerate(value)}
        value = (value or {}).get(key)

    text = value if isinstance(value, str) else json.dumps(value)
    if operator == "=":
        return text == expected
    if operator == "~":
        return re.search(expected, text) is not None
    if value is None:
        return False
    return value < float(expected) if operator == "<" else value > float(expected)


def holds(response, statement):
    if statement.startswith("no "):
        return not holds(response, statement[3:])

    of_list = re.fullmatch(r"(\w+): ?(.*)", statement)
    if not of_list:
        return satisfies(response, statement)

    name, rest = of_list.groups()
    conditions = re.split(r", (?=[\w.]+ [=~<>] )", rest) if rest else []
    return any(all(satisfies(entry, one) for one in conditions) for entry in response[name])


def explain(case, *options):
    logs = sorted(file.name for pattern in ("*.log", "*.log.gz") for file in case.glob(pattern))
    return subprocess.check_output(["ringleader", "explain", *options, *logs], cwd=case, text=True)


def failures(case):
    response = json.loads(explain(case, "--format", "json"))
    response["text"] = re.sub(r"\s*\n\s*(> )?", " ", explain(case))
    statements = (case / "expect").read_text().splitlines()
    return [one for one in statements if one and one[0] != "#" and not holds(response, one)]


def main():
    names = sys.argv[1:] or sorted(case.name for case in CASES.iterdir() if case.is_dir())
    problems = [f"{name}: NOT {one}" for name in names for one in failures(CASES / name)]
    print("\n".join(problems) or "all statements hold")
    return bool(problems)


if __name__ == "__main__":
    sys.exit(main())
