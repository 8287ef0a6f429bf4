"""Checks a result of `ringleader explain` against the ground truth of a recording.

The ground truth is imprecise, so each node has two sets of periods: when it certainly led, and when it may have
considered itself the leader.  A statement outside the second set is false.  A period of the first set that the
result lacks is an omission.  Messages give seconds since the start of the run.
"""
import itertools
import re
from pathlib import Path

from periods import Periods, between
from recorded import seconds

TOLERANCE_S = 1.5  # roles are polled, replies are late, and some timestamps have whole seconds
LONG_S = 5  # complete logs must reveal overlaps of this length
# Roles that do not show whether a node is the leader.
UNCLEAR_ROLES = ("unknown", "starting", "refusing", "stuck", "syncing")
DAY_S = 86400


def longer_than(periods, least_s):
    return Periods((begin, end) for begin, end in periods if end - begin > least_s)


class Truth:
    def __init__(self, run):
        self.run, self.observed = run, between(run.ready, run.end)
        self.led, self.may_claim = {}, {}
        for node in run.nodes:
            self._add(node)

        self.leaderships = sorted((begin, end, node) for node in run.nodes
                             for begin, end in longer_than(self.led[node], TOLERANCE_S))

    def _add(self, node):
        run = self.run
        down, paused = run.when(node, "machine", "stop"), run.when(node, "machine", "pause")
        leader = run.when(node, "role", "leader")
        self.led[node] = (leader - down - paused) & self.observed

        # An elected node that accepts no writes yet may still report that it is a candidate.
        elected = run.when(node, "role", "candidate").touching(leader)
        running_leading = (leader | elected | run.when(node, "role", *UNCLEAR_ROLES)) - down - paused
        paused_leading = Periods((begin, end) for begin, end in paused
                         if running_leading & between(begin - TOLERANCE_S, begin))
        self.may_claim[node] = running_leading | paused_leading

    def overlaps(self):
        """Returns (period, nodes) where two nodes lead at once."""
        return [(between(*period), {a, b}) for a, b in itertools.combinations(self.run.nodes, 2)
                for period in longer_than(self.led[a] & self.led[b], LONG_S)
                if not self.run.has_many_leaders]


class Verdict:
    def __init__(self, truth, result):
        self.truth, self.run, self.result = truth, truth.run, result

    # ---- reading the result

    def nodes(self, name):
        """Returns the nodes that a name can refer to.  A system-internal ID can be any node."""
        address = re.search(r"10\.\d+\.0\.(\d+)", name or "")
        if address:
            return self.run.nodes[int(address[1]) - 1:][:1] or self.run.nodes
        words = re.split(r"[\W_]", (name or "").upper())
        return [node for node in self.run.nodes if node in words] or self.run.nodes

    def time(self, timestamp, line):
        """Returns the true time of a line.  Ignores the date, because some logs have no year."""
        writer = Path(line["file"]).name[0]
        moved_s = sum(one["ahead_s"] for one in self.result["clocks"] if one["node"] == writer)
        time = seconds(timestamp) + moved_s - self.run.ahead_s.get(writer, 0)
        return time - round((time - self.run.zero) / DAY_S) * DAY_S

    def times(self, statement):
        return sorted((self.time(statement["from"], statement["first_line"]),
                       self.time(statement["until"], statement["last_line"])))

    def period(self, statement):
        return between(*self.times(statement))

    # ---- false statements

    def may_claim(self, name, period):
        period &= self.truth.observed.widened(-TOLERANCE_S)
        return any(not period.widened(0.001) - self.truth.may_claim[node].widened(TOLERANCE_S)
                   for node in self.nodes(name))

    def is_true_lead(self, statement):
        return self.may_claim(statement["node"], self.period(statement))

    def is_true_overlap(self, statement):
        return (len({*self.nodes(statement["node"]), *self.nodes(statement["other"])}) > 1
                and self.may_claim(statement["node"], self.period(statement))
                and self.may_claim(statement["other"], self.period(statement)))

    def false_statements(self):
        checks = {"leaders": self.is_true_lead, "overlaps": self.is_true_overlap}
        return [self.describe(key, statement) for key, holds in checks.items()
                for statement in self.result[key] if not holds(statement)]

    def describe(self, key, statement):
        names = [statement[one] for one in ("node", "other") if statement.get(one)]
        begin, end = (time - self.run.zero for time in self.times(statement))
        lines = [f"{Path(line['file']).name}:{line['line']}"
                 for line in (statement["first_line"], statement["last_line"])]
        return f"{key}: {', '.join(names)} from {begin:.1f} to {end:.1f} ({', '.join(lines)})"

    # ---- omissions, for complete logs

    def shows_leadership(self, begin, end, node):
        """A leadership without an ending line may continue after its last line, unless the process restarts."""
        leading = self.truth.may_claim[node].widened(TOLERANCE_S).touching(between(begin, end))
        if leading & between(self.run.zero, self.run.ready):
            leading |= between(self.run.zero, begin)
        return any(statement["node"] == node and self.period(statement) & leading
                   and not (statement["ended"] and self.times(statement)[1] < begin + TOLERANCE_S / 3)
                   for statement in self.result["leaders"])

    def shows_overlap(self, period, nodes):
        return any({statement["node"], statement["other"]} == nodes
                   and self.period(statement).widened(TOLERANCE_S) & period
                   for statement in self.result["overlaps"])

    def omissions(self):
        truth, zero = self.truth, self.run.zero
        return {
            "leaders": [f"{node} from {begin - zero:.1f}" for begin, end, node in truth.leaderships
                        if not self.shows_leadership(begin, end, node)],
            "overlaps": [f"{' and '.join(sorted(nodes))} from {period.pairs[0][0] - zero:.1f}"
                         for period, nodes in truth.overlaps()
                         if not self.shows_overlap(period, nodes)],
        }
