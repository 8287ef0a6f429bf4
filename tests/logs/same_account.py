#!/usr/bin/env python3
"""same_account.py FOLDER...: `outage` tells the same facts from logs and from their trace.

The facts are the four numbers, the leaders with their terms and endings, and the outages and
periods with two leaders with their lengths.  No line of either text may be wider than 80 columns,
and no number of logs may be 0.  Prints what differs, and "looked at all" in the end.
"""
import json
import subprocess
import sys
import tempfile


def outage(*arguments):
    return subprocess.run(["ringleader", "outage", *arguments], check=True, text=True,
                          stdout=subprocess.PIPE).stdout


def facts(told):
    """The leaders are sorted, since a trace orders those that begin within one range its own way."""
    return {
        "numbers": told["summary"],
        "leaders": sorted((one["node"], one.get("term", 0), one["ended"], one["hearsay"],
                           "" if one["ended"] == "open" else one["until_latest"])
                          for one in told["leaders"]),
        "outages": sorted(one["least_s"] for one in told["outages"]),
        "tables": [line for line in told["story"] if line.startswith(("Outages", "Split brain", "Old"))],
        "split brain": table(told, "Split brain"),
    }


def table(told, title):
    lines = told["story"] + [""]
    if title not in lines:
        return []
    return lines[lines.index(title):lines.index("", lines.index(title))]


with tempfile.NamedTemporaryFile() as trace:
    for folder in sys.argv[1:]:
        of_logs = facts(json.loads(outage("--format", "json", "--trace", trace.name, folder)))
        of_trace = facts(json.loads(outage("--format", "json", trace.name)))
        for name in of_logs:
            if of_logs[name] != of_trace[name]:
                print(folder, name, of_logs[name], "but from the trace", of_trace[name])

        for name, value in of_logs["numbers"].items():
            if value == 0 and not name.endswith("_least_us"):
                print(folder, name, "is 0")

        for line in outage("--all", "-v", trace.name).splitlines() + outage("--all", "-v", folder).splitlines():
            if len(line) > 80:
                print(folder, "is too wide:", line)

print("looked at all")
