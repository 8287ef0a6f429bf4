"""Holds an answer of `ringleader explain` against the truth of a recording.

The truth is no perfect witness, so each node has two sets of times: when it surely led, and when it
may have taken itself for the leader.  A statement is false if it lies outside the second, and an
answer is vague if it leaves out the first.  Complaints give seconds since the start of the run.
"""
import itertools
import re
from pathlib import Path

from periods import Periods, between
from recorded import seconds

TOLERANCE_S = 1.5  # roles are only polled, answers come late, and some stamps have whole seconds
LONG_S = 5  # whole logs must show two leaders that last so long
# Answers that leave open whether a node holds the office.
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

        # Who is elected but takes no writes yet may still answer that it is a candidate.
        elected = run.when(node, "role", "candidate").touching(leader)
        running_leading = (leader | elected | run.when(node, "role", *UNCLEAR_ROLES)) - down - paused
        paused_leading = Periods((begin, end) for begin, end in paused
                         if running_leading & between(begin - TOLERANCE_S, begin))
        self.may_claim[node] = running_leading | paused_leading

    def overlaps(self):
        """(period, nodes) where two nodes lead at once."""
        return [(between(*period), {a, b}) for a, b in itertools.combinations(self.run.nodes, 2)
                for period in longer_than(self.led[a] & self.led[b], LONG_S)
                if not self.run.has_many_leaders]


class Verdict:
    def __init__(self, truth, result):
        self.truth, self.run, self.result = truth, truth.run, result

    # ---- reading the answer

    def nodes(self, name):
        """Whom a name can mean.  An id that only the system knows can be any node."""
        address = re.search(r"10\.\d+\.0\.(\d+)", name or "")
        if address:
            return self.run.nodes[int(address[1]) - 1:][:1] or self.run.nodes
        words = re.split(r"[\W_]", (name or "").upper())
        return [node for node in self.run.nodes if node in words] or self.run.nodes

    def time(self, timestamp, line):
        """When a line was really written.  The date does not count, for some logs have no year."""
        writer = Path(line["file"]).name[0]
        moved_s = sum(one["ahead_s"] for one in self.result["clocks"] if one["node"] == writer)
        time = seconds(timestamp) + moved_s - self.run.ahead_s.get(writer, 0)
        return time - round((time - self.run.zero) / DAY_S) * DAY_S

    def times(self, statement):
        return sorted((self.time(statement["from"], statement["first_line"]),
                       self.time(statement["until"], statement["last_line"])))

    def period(self, statement):
        return between(*self.times(statement))

    # ---- what is false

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

    # ---- what is left out, if the logs are whole

    def shows_leadership(self, begin, end, node):
        """A lead that no line ends may go on after its last line, unless the process starts anew."""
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
