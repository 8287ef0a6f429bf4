#!/usr/bin/env python3
"""tests/oracles/logs/cases.py [CASE...] - checks the result of `ringleader explain` for cases/CASE.txtar.
tests/oracles/logs/cases.py --extract [CASE...] - writes the files of each case into the directory CASE.

A case begins with a description.  Its files follow, each after a line `-- NAME --`: `expect`, and the logs.
Each line of `expect` is a statement about the result for these logs:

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
import tempfile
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


def extract(name, directory):
    _, *parts = re.split(rb"(?m)^-- ([\w.@-]+) --\n", (CASES / f"{name}.txtar").read_bytes())
    directory.mkdir(exist_ok=True)
    for file, content in zip(parts[::2], parts[1::2]):
        (directory / file.decode()).write_bytes(content)


def explain(directory, *options):
    logs = sorted(file.name for file in directory.iterdir() if file.name != "expect")
    done = subprocess.run(["ringleader", "explain", *options, *logs], cwd=directory, text=True, stdout=subprocess.PIPE)
    if done.returncode != 3:  # a case may have damaged lines
        done.check_returncode()
    return done.stdout


def failures(name):
    with tempfile.TemporaryDirectory() as temporary:
        directory = Path(temporary)
        extract(name, directory)
        response = json.loads(explain(directory, "--format", "json"))
        response["text"] = re.sub(r"\s*\n\s*(> )?", " ", explain(directory))
        statements = (directory / "expect").read_text().splitlines()
    return [one for one in statements if one and one[0] != "#" and not holds(response, one)]


def main():
    only_extracts = sys.argv[1:2] == ["--extract"]
    names = sys.argv[1 + only_extracts:] or sorted(case.stem for case in CASES.glob("*.txtar"))
    if not names:
        sys.exit(f"{CASES} has no cases")
    if only_extracts:
        for name in names:
            extract(name, Path(name))
        return False

    problems = [f"{name}: NOT {one}" for name in names for one in failures(name)]
    print("\n".join(problems) or "all statements hold")
    return bool(problems)


if __name__ == "__main__":
    sys.exit(main())
