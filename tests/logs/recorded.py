"""What really happened in a run of a real system, from its trace.  Times are seconds since 1970."""
import gzip
import json
import re
from collections import defaultdict
from datetime import datetime
from types import SimpleNamespace as Record

from periods import NEVER, Periods

# The lines of a trace that are read, beside its header.
NEEDED = re.compile(r'"event":"(command|ready|role|start|stop|pause|resume|server|manager|busy|'
                    r'acknowledged)"')
# The timeouts that logs do not state, with their units.  `explain` would assume the default.
UNSTATED = {"leader-elect-renew-deadline": "", "electionTimeoutMillis": "ms", "advert_int": "s",
            "raft.adaptive_failure_detector.poll_interval": "ms", "ttl": "s"}
UNIT_S = {"us": 1e-6, "ms": 1e-3, "s": 1, "m": 60, "h": 3600, "d": 86400}

# Each kind of fault, with the statements that begin it and those that repair it.
FAULTS = {
    "network": (r"cut|isolate|partition|block|unplug|reset|loss|delay|duplicate|reorder|flap|"
                r"bandwidth|corrupt|reject", r"heal|plug|(loss|delay|duplicate|reorder) 0\w*$"),
    "death": (r"kill|crash", r"revive"),
    "shutdown": (r"shutdown|stop-|restart", r"revive"),
    "pause": (r"pause|call starve-on", r"resume|call starve-off"),
    "disk": (r"disk", r"disk .* works"),
    "clock": (r"clock", r"clock .* resync"),
    "request": (r"resign|call", r"read"),
}


def seconds(stamp):
    return datetime.fromisoformat(stamp.replace("Z", "+00:00")).timestamp()


def read_lines(path):
    with (gzip.open if str(path).endswith(".gz") else open)(path, "rt", errors="replace") as file:
        return file.readlines()


def needed_lines(path):
    lines = read_lines(path)
    return lines[:1] + [line for line in lines if NEEDED.search(line) and line.endswith("\n")]


class Run:
    """`ready` is when the cluster had started, or None.  `reigns` are the times in which a node
    answered that it leads, and `strikes` those at which such a node was killed or cut off."""

    def __init__(self, path):
        self.header, *events = map(json.loads, needed_lines(path) or ["{}"])
        self.nodes = self.header.get("nodes", [])
        self.zero = self.end = self.ready = None
        self.reigns, self.strikes, self.faults, self.steps, self.busy = [], [], [], [], []
        self.writes = defaultdict(list)  # for each node, the periods in which it acknowledged some
        self.changes = defaultdict(list)  # for each node and aspect, (time, new state)
        self._leading, self._stands = {}, {}

        for event in events:
            self._read(event)
        self.reigns = [reign for reign in self.reigns if reign.until > (self.ready or NEVER)]

    def timeout_options(self):
        """The option that a user would take from the system's configuration."""
        settings = re.findall(r"([\w.-]+)=([\d.]+s?)", self.header.get("configuration", ""))
        values = dict(settings)
        if {"tickTime", "syncLimit"} <= set(values):  # ZooKeeper logs them only when it starts
            return [f"--timeout={int(values['tickTime']) * int(values['syncLimit'])}ms"]
        return [f"--timeout={value}{UNSTATED[name]}" for name, value in settings
                if name in UNSTATED]

    def when(self, node, aspect, *states):
        """The aspects are "role", and whether "machine", "server" and "manager" run."""
        changes = self.changes[node, aspect]
        ends = [time for time, _ in changes[1:]] + [NEVER]
        return Periods((time, end) for (time, state), end in zip(changes, ends) if state in states)

    def suffered(self, kinds, nodes=None):
        """When faults of these kinds were in force, on one of these nodes or on any."""
        return Periods((fault.begin, fault.until) for fault in self.faults
                       if fault.kind in kinds and fault.nodes & set(nodes or self.nodes))

    def ahead_s(self, node, time):
        return sum(step.by_s for step in self.steps if step.node == node and step.time <= time)

    def _read(self, event):
        kind, node, text = event["event"], event.get("node"), event.get("text", "")
        if text.startswith("note the time is"):
            self.zero = seconds(text.split()[4]) - event["t_us"] / 1e6
        if self.zero is None:
            return

        self.end = now = self._time(event["t_us"])
        self._follow_reigns(event, now)
        if kind == "ready":
            self.ready = self.ready or now
        elif kind == "command":
            self._read_statement(text, now)
        elif kind == "acknowledged":
            self.writes[node].append((self._time(event["from_us"]), self._time(event["until_us"])))
        elif kind == "busy":
            self.busy.append((now, event["waited_us"] / 1e6))
        elif kind in ("role", "server", "manager"):
            self.changes[node, kind].append((now, event.get("role") or event["change"]))
        else:
            self.changes[node, "machine"].append((now, kind))
            for part in ("server", "manager") if kind == "start" else ():
                self.changes[node, part].append((now, "started"))

    def _time(self, t_us):
        return self.zero + t_us / 1e6

    def _follow_reigns(self, event, now):
        kind, node, role = event["event"], event.get("node"), event.get("role")
        leading, words = self._leading, event.get("text", "").split()
        for reign in leading.values():
            if reign.answers:
                reign.until = now
        if kind == "stop" and node in leading or words[:1] == ["isolate"] and words[1] in leading:
            self.strikes.append(now)

        if role == "leader" and node not in leading:
            leading[node] = Record(node=node, begin=now, until=now, answers=True,
                                   stood=self._stands.get(node) or now)
            self.reigns.append(leading[node])
        elif kind == "stop" or role not in (None, "leader", "unknown"):
            leading.pop(node, None)
        elif role and node in leading:
            leading[node].answers = role == "leader"
        if role:
            self._stands[node] = role == "candidate" and now

    def _read_statement(self, text, now):
        nodes = set(text.split()) & set(self.nodes) or set(self.nodes)
        for kind, (begins, repairs) in FAULTS.items():
            if re.match(repairs, text):
                for fault in self.faults:
                    if fault.kind == kind and fault.nodes <= nodes:
                        fault.until = min(fault.until, now)
            elif re.match(begins, text):
                self.faults.append(Record(kind=kind, nodes=nodes, text=text, begin=now,
                                          until=now if text.startswith("reset") else NEVER))

        for node in sorted(nodes) if text.startswith("clock") else ():
            size = re.search(r"([+-][\d.]+)([a-z]+)$", text)
            by_s = float(size[1]) * UNIT_S[size[2]] if size else -self.ahead_s(node, now)
            if by_s:
                self.steps.append(Record(node=node, time=now, by_s=by_s))
