"""Reads the ground truth of a recording of a real system.  Times are seconds since 1970."""
import csv
import gzip
import json
import re
from collections import defaultdict
from datetime import datetime
from pathlib import Path

from periods import NEVER, Periods

# The lines of a trace that are read, besides its header.
NEEDED = re.compile(r'"event":"(command|ready|role|start|stop|pause|resume)"')


def seconds(timestamp):
    return datetime.fromisoformat(timestamp.replace("Z", "+00:00")).timestamp()


def read_lines(path):
    opener = gzip.open if str(path).endswith(".gz") else open
    with opener(path, "rt", encoding="utf-8", errors="replace", newline="\n") as file:
        return file.readlines()


def needed_lines(path):
    lines = read_lines(path)
    return lines[:1] + [line for line in lines if NEEDED.search(line) and line.endswith("\n")]


class Recording:
    """It lasts from `zero` to `end`.  `ready` is when the cluster had started, or None."""

    def __init__(self, system, nodes):
        self.system, self.nodes = system, nodes
        self.zero = self.ready = self.end = None
        self.has_many_leaders = self.has_clock_steps = False
        self.voters = []  # of a Redis Cluster: the masters of the other shards
        self.ahead_s = {}  # of each clock that is wrong throughout
        self.changes = defaultdict(list)  # for each node and aspect, (time, new state)

    def when(self, node, aspect, *states):
        """The aspects are "role", which is what the node reported, and "machine"."""
        changes = sorted(self.changes[node, aspect], key=lambda change: change[0])
        ends = [time for time, _ in changes[1:]] + [NEVER]
        return Periods((time, end) for (time, state), end in zip(changes, ends) if state in states)


def read_trace(path):
    header, *events = map(json.loads, needed_lines(path) or ["{}"])
    run = Recording(header.get("program_of_nodes"), header.get("nodes", []))
    run.has_many_leaders = header.get("leaders") == "many"
    run.voters = header.get("voters", [])

    for event in events:
        kind, text = event["event"], event.get("text", "")
        if text.startswith("note the time is"):
            run.zero = seconds(text.split()[4]) - event["t_us"] / 1e6
        if run.zero is None:
            continue

        run.end = now = run.zero + event["t_us"] / 1e6
        if kind == "ready":
            run.ready = run.ready or now
        elif kind == "command":
            run.has_clock_steps |= re.match(r"clock .*\d", text) is not None
        elif kind == "role":
            run.changes[event["node"], "role"].append((now, event["role"]))
        else:
            run.changes[event.get("node"), "machine"].append((now, kind))
    return run


def read_series(directory):
    machine = {"start": "start", "killed": "stop", "ended": "stop", "exited by itself": "stop",
               "frozen": "pause", "woken": "resume"}
    rows = list(csv.DictReader(read_lines(Path(directory, "truth.csv"))))
    nodes = sorted({row["node"].upper() for row in rows if row["what"] == "start"})
    run = Recording(re.match("[a-z]+", directory.name)[0], nodes)
    run.zero, run.end = seconds(rows[0]["utc"]), seconds(rows[-1]["utc"])
    if directory.name.endswith("-clocks"):
        run.ahead_s = {"B": 2.3, "C": -0.8}

    for row in rows:
        what, node, now = row["what"], row["node"].upper(), seconds(row["utc"])
        if what in machine:
            run.changes[node, "machine"].append((now, machine[what]))
        elif what.startswith("said it leads"):
            run.changes[node, "role"] += [(now, "leader"), (seconds(row["until_utc"]), "follower")]
        elif what in ("took writes", "bound pods", "answered clients"):
            run.ready = run.ready or now
    return run
