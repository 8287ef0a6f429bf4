#!/usr/bin/env python3
"""tests/logs/clocks.py LOG... - prints what the JSON of `explain` says of leaders, outages and clocks."""
import json
import subprocess
import sys

said = json.loads(subprocess.check_output(["ringleader", "explain", "--format", "json", *sys.argv[1:]]))
for leader in said["leaders"]:
    print("%s leads from %s" % (leader["node"], leader["from"][11:19]))
for outage in said["outages"]:
    most = "unknown" if outage["most_s"] is None else "%.0f s" % outage["most_s"]
    print("outage of %.0f s to %s" % (outage["least_s"], most))
for jump in said["clock_jumps"]:
    print("%s jumps by %+.0f s near %s" % (jump["node"], jump["jumped_s"], jump["jumped_near"][11:19]))
for line in said["story"]:
    if line.startswith(("Times are by", "The lines of")):
        print(line)
