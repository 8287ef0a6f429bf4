#!/usr/bin/env python3
"""long_log.py BYTES < A.log > long/A.log: the same outage at the end of a long, uneventful log.

Before it stand the lines that no rule of `outage` fits, again and again, each time a day earlier.
"""
import datetime, os, re, subprocess, sys

PROGRAM = os.environ.get("RINGLEADER", "build/ringleader")
answers = {}


def is_quiet(line):
    """Does no rule fit the line?  Of lines that differ only in their numbers, one is asked for."""
    shape = re.sub(r"\d+", "0", line)
    if shape not in answers:
        command = [PROGRAM, "outage", "--explain=" + line.rstrip()]
        answers[shape] = b"No rule fits" in subprocess.run(command, capture_output=True).stdout
    return answers[shape]


lines = sys.stdin.readlines()
quiet = "".join(filter(is_quiet, lines))
first = datetime.date(*map(int, re.search(r"(20\d\d)[-/](\d\d)[-/](\d\d)", quiet).groups()))
for days in range(int(sys.argv[1]) // len(quiet), 0, -1):
    text, day = quiet, first - datetime.timedelta(days)
    for form in "%Y-%m-%d", "%Y/%m/%d":
        text = text.replace(first.strftime(form), day.strftime(form))
    sys.stdout.write(text)
sys.stdout.writelines(lines)
