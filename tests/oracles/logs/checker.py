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

SLACK_S = 1.5  # roles are only polled, answers come late, and some stamps have whole seconds
LONG_S = 5  # whole logs must show two leaders that last so long
# Answers that leave open whether a node holds the office.
UNCLEAR_ROLES = ("unknown", "starting", "refusing", "stuck", "syncing")
DAY_S = 86400


def lasting(periods, least_s):
    return Periods((begin, end) for begin, end in periods if end - begin > least_s)


class Truth:
    def __init__(self, run):
        self.run, self.watched = run, between(run.ready, run.end)
        self.led, self.may_claim = {}, {}
        for node in run.nodes:
            self._add(node)

        self.reigns = sorted((begin, end, node) for node in run.nodes
                             for begin, end in lasting(self.led[node], SLACK_S))

    def _add(self, node):
        run = self.run
        down, paused = run.when(node, "machine", "stop"), run.when(node, "machine", "pause")
        leader = run.when(node, "role", "leader")
        self.led[node] = (leader - down - paused) & self.watched

        # Who is elected but takes no writes yet may still answer that it is a candidate.
        elected = run.when(node, "role", "candidate").touching(leader)
        awake = (leader | elected | run.when(node, "role", *UNCLEAR_ROLES)) - down - paused
        asleep = Periods((begin, end) for begin, end in paused
                         if awake & between(begin - SLACK_S, begin))
        self.may_claim[node] = awake | asleep

    def overlaps(self):
        """(period, nodes) where two nodes lead at once."""
        return [(between(*period), {a, b}) for a, b in itertools.combinations(self.run.nodes, 2)
                for period in lasting(self.led[a] & self.led[b], LONG_S)
                if not self.run.has_many_leaders]


class Verdict:
    def __init__(self, truth, said):
        self.truth, self.run, self.said = truth, truth.run, said

    # ---- reading the answer

    def nodes(self, name):
        """Whom a name can mean.  An id that only the system knows can be any node."""
        address = re.search(r"10\.\d+\.0\.(\d+)", name or "")
        if address:
            return self.run.nodes[int(address[1]) - 1:][:1] or self.run.nodes
        words = re.split(r"[\W_]", (name or "").upper())
        return [node for node in self.run.nodes if node in words] or self.run.nodes

    def time(self, stamp, line):
        """When a line was really written.  The date does not count, for some logs have no year."""
        writer = Path(line["file"]).name[0]
        moved_s = sum(one["ahead_s"] for one in self.said["clocks"] if one["node"] == writer)
        time = seconds(stamp) + moved_s - self.run.ahead_s.get(writer, 0)
        return time - round((time - self.run.zero) / DAY_S) * DAY_S

    def times(self, told):
        return sorted((self.time(told["from"], told["first_line"]),
                       self.time(told["until"], told["last_line"])))

    def period(self, told):
        return between(*self.times(told))

    # ---- what is false

    def may_claim(self, name, period):
        period &= self.truth.watched.widened(-SLACK_S)
        return any(not period.widened(0.001) - self.truth.may_claim[node].widened(SLACK_S)
                   for node in self.nodes(name))

    def holds_lead(self, told):
        return self.may_claim(told["node"], self.period(told))

    def holds_overlap(self, told):
        return (len({*self.nodes(told["node"]), *self.nodes(told["other"])}) > 1
                and self.may_claim(told["node"], self.period(told))
                and self.may_claim(told["other"], self.period(told)))

    def false_statements(self):
        checks = {"leaders": self.holds_lead, "overlaps": self.holds_overlap}
        return [self.describe(key, told) for key, holds in checks.items()
                for told in self.said[key] if not holds(told)]

    def describe(self, key, told):
        names = [told[one] for one in ("node", "other") if told.get(one)]
        begin, end = (time - self.run.zero for time in self.times(told))
        lines = [f"{Path(line['file']).name}:{line['line']}"
                 for line in (told["first_line"], told["last_line"])]
        return f"{key}: {', '.join(names)} from {begin:.1f} to {end:.1f} ({', '.join(lines)})"

    # ---- what is left out, if the logs are whole

    def shows_reign(self, begin, end, node):
        """A lead that no line ends may go on after its last line, unless the process starts anew."""
        office = self.truth.may_claim[node].widened(SLACK_S).touching(between(begin, end))
        if office & between(self.run.zero, self.run.ready):
            office |= between(self.run.zero, begin)
        return any(told["node"] == node and self.period(told) & office
                   and not (told["ended"] and self.times(told)[1] < begin + SLACK_S / 3)
                   for told in self.said["leaders"])

    def shows_overlap(self, period, nodes):
        return any({told["node"], told["other"]} == nodes
                   and self.period(told).widened(SLACK_S) & period
                   for told in self.said["overlaps"])

    def omissions(self):
        truth, zero = self.truth, self.run.zero
        return {
            "leaders": [f"{node} from {begin - zero:.1f}" for begin, end, node in truth.reigns
                        if not self.shows_reign(begin, end, node)],
            "overlaps": [f"{' and '.join(sorted(nodes))} from {period.pairs[0][0] - zero:.1f}"
                         for period, nodes in truth.overlaps()
                         if not self.shows_overlap(period, nodes)],
        }
