#!/usr/bin/env python3
"""check.py SUBJECT... - checks that exactly the marked lines of inputs.table fail.

Also checks the table's coverage of `ringleader list statements`.  For each subject, each condition must fail or be
rejected in some case, and each node selector must appear in a failing line, unless the subject has no such nodes.
The top of inputs.table describes the notation.  Prints one line per subject and one per problem.
"""
import json
import re
import subprocess
import sys
from dataclasses import dataclass, field
from pathlib import Path

HERE = Path(__file__).parent
OPTIONS = {"sim": ["--engine", "sim"], "threads": ["--engine", "threads"], "program": ["--engine", "sim"], "system": [],
           "service": ["--store", "tests/data/systems/idle-store.sh", "--works", "batch"]}
UNSUPPORTED = ("has no store", "only a real system has nodes of other kinds")  # rejections that count as coverage of a node selector
MARK = re.compile(r"\s+# (fails|rejected)(?:: (.*))?$")


@dataclass
class Case:
    title: str
    commands: dict = field(default_factory=dict)  # subject -> the rest of the command line
    scripted: set = field(default_factory=set)  # the subjects for which a unit test runs it
    lines: list = field(default_factory=list)

    def marks(self):
        """Yields the number of each marked line, the line, its mark, and the text that the message must contain."""
        for number, line in enumerate(self.lines, 1):
            if mark := MARK.search(line):
                yield number, line[:mark.start()], mark[1], mark[2] or ""


def read_table():
    cases = []
    for line in (HERE / "inputs.table").read_text().splitlines():
        if line.startswith("== "):
            cases.append(Case(line[3:]))
        elif line.startswith("on "):
            subjects, _, rest = line[3:].partition(":")
            cases[-1].commands.update(dict.fromkeys(subjects.split(), rest))
        elif line.startswith("scripted "):
            cases[-1].scripted.add(line.removeprefix("scripted ").partition(":")[0])
        elif line and cases:
            cases[-1].lines.append(line)
    return cases


def messages_of(case, subject):
    """Runs the case.  Returns whether it was rejected, and the messages by line number."""
    options = " ".join(OPTIONS[subject])
    run = subprocess.run(f"ringleader run --format json --seed 1 {options} - {case.commands[subject]}", shell=True,
                         input="\n".join(case.lines), text=True, capture_output=True)
    is_rejected = run.returncode == 2
    lines = run.stderr.splitlines() if is_rejected else json.loads(run.stdout)["runs"][0]["failures"]
    return is_rejected, {int(found[1]): line for line in lines if (found := re.search(r"stdin:(\d+):", line))}


def problems_of(case, subject):
    is_rejected, messages = messages_of(case, subject)
    for number, line, mark, text in case.marks():
        message = messages.pop(number, None)
        if message is None or is_rejected != (mark == "rejected"):
            yield f"`{line}` is not {'failed' if mark == 'fails' else mark}: {message}"
        elif text not in message:
            yield f"`{text}` is not in: {message}"
    yield from (f"unexpected: {message}" for message in messages.values())


def vocabulary(kind):
    """Returns the words with which each item of this kind begins in the list of statements."""
    listed = subprocess.check_output(["ringleader", "list", "statements", "all"], text=True)
    [section] = re.findall(rf"^{kind} is .*?\n\n", listed, re.MULTILINE | re.DOTALL)
    labelled = re.findall(rf"^  (\S.*?)\s+{kind}: ", listed, re.MULTILINE)  # in other sections
    return [re.match(r"[a-z]+( [a-z]+)*", syntax)[0].removesuffix(" for")
            for syntax in re.findall(r"^  (\S.{,25})", section, re.MULTILINE) + labelled]


def gaps_of(cases, conditions, groups):
    marked = [(line, mark == "fails" or text in UNSUPPORTED) for case in cases for _, line, mark, text in case.marks()]
    for condition in conditions:
        if not any(f"expect {condition} " in line + " " for line, _ in marked):
            yield f"no input on which `{condition}` fails"

    for group in groups:
        as_nodes = rf"expect (.* in|role|term) {group}\b"
        if not any(counts and re.search(as_nodes, line) for line, counts in marked):
            yield f"no input on which a condition about `{group}` fails"


def main():
    conditions, groups = vocabulary("CONDITION"), vocabulary("WHO")
    for subject in sys.argv[1:]:
        cases = [case for case in read_table() if subject in case.commands]
        for case in cases:
            for problem in problems_of(case, subject):
                print(f"{subject}: {case.title}: {problem}")
        scripted = [case for case in read_table() if subject in case.scripted]
        for gap in gaps_of(cases + scripted, conditions, groups):
            print(f"{subject}: {gap}")
        print(f"{subject}: {len(conditions)} conditions and {len(groups)} node selectors were tested")


main()
