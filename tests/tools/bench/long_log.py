#!/usr/bin/env python3
"""long_log.py BYTES < A.log > long/A.log: the same outage at the end of a long, uneventful log.

Before it stand the lines that the trial makes nothing of, again and again, each time a day earlier.
"""
import datetime, os, re, sys

sys.dont_write_bytecode = True
sys.path.insert(0, os.path.join(os.path.dirname(os.path.abspath(__file__)), "trial"))
import logs

lines = sys.stdin.read().splitlines(keepends=True)
systems = logs.systems()
quiet = "".join(line for line in lines
                if not any(system.read(logs.open_line(line.rstrip())[1]) for system in systems))
first = datetime.date(*map(int, re.search(r"(20\d\d)[-/](\d\d)[-/](\d\d)", quiet).groups()))
for days in range(int(sys.argv[1]) // len(quiet), 0, -1):
    text, day = quiet, first - datetime.timedelta(days)
    for form in "%Y-%m-%d", "%Y/%m/%d":
        text = text.replace(first.strftime(form), day.strftime(form))
    sys.stdout.write(text)
sys.stdout.writelines(lines)
