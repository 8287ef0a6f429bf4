#!/usr/bin/env python3
"""Measures each installed system's `cost` in `survey --only kill`.

Select with SYSTEMS='etcd redis' and TIMEOUTS=short.  Short timeouts cost more, since the start is a
larger part of the row.
"""
import os
import re
import subprocess
import sys
import tempfile
from pathlib import Path

from footprint import Footprint

PROGRAM = Path(os.environ.get("RINGLEADER", "build/ringleader")).resolve()
ALL = " ".join(sorted(path.stem.replace("_", "-") for path in Path("src/adapters/ringleader/systems").glob("[a-z]*.py")))


def measure(system, timeouts):
    describe = [sys.executable, "-B", "src/adapters/run.py", system, "describe"]
    header = subprocess.check_output(describe, text=True, env=os.environ | {"TIMEOUTS": timeouts})
    nodes = int(re.search(r"^# nodes: (\d+)", header, re.MULTILINE)[1])
    declared = re.search(r"^# cost: (\d+) (\d+)", header, re.MULTILINE)
    with tempfile.TemporaryDirectory() as directory:
        used = Footprint([PROGRAM, "survey", system, "-q", "--only", "kill", "--timeouts", timeouts], directory)

    if used.exit_code not in (0, 1):
        return f"not measured | it ended with {used.exit_code}"
    return (f"{1000 * used.cpu_s / used.wall_s / nodes:.0f} millicores, {used.peak_mib / nodes:.0f} MiB"
            f" | it declares {declared[1]} and {declared[2]}; the row took {used.wall_s:.0f} s")


for name in os.environ.get("SYSTEMS", ALL).split():
    for timeouts in os.environ.get("TIMEOUTS", "default short").split():
        print(f"a node of {name}, {timeouts} timeouts | {measure(name, timeouts)}", flush=True)
