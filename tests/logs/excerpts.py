#!/usr/bin/env python3
"""Holds what `ringleader explain` tells from random excerpts of the recorded series against truth.csv.

The series have the systems' shipped timeouts and several incidents each, so an excerpt can begin and
end anywhere in a failover.  Only what an answer states as certain is judged: a lead, the least
length of an outage, and a split brain.  Prints each false claim, and exits with 1 if there is one.
The `ringleader` that is asked is the one in PATH.
"""
import argparse
import collections
import os
import random
import re
import sys
import tempfile

sys.dont_write_bytecode = True
import variants
from judge import OTHER_ELECTIONS
from periods import Periods, between, union
from truth import ACTS, ASKED, CLOCKS, RETRY, SERIES, Truth, clock, explain

KINDS = ("together", "apart", "searched")
SEARCHED = re.compile(r"leader|master|primary", re.IGNORECASE)


def parse_options():
    parser = argparse.ArgumentParser(description=__doc__)
    add = parser.add_argument
    add("series", nargs="*", default=sorted(os.listdir(SERIES)), metavar="SERIES")
    add("--seeds", default="1..10", help="one excerpt of each kind for each (default: %(default)s)")
    add("--kind", choices=KINDS, help="only this kind of excerpt")
    add("--write", metavar="FOLDER", help="leave the last excerpt there")
    return parser.parse_args()


def window(truth, dice):
    begin = int(dice.uniform(truth.day, truth.end - 10))
    return begin, begin + int(dice.uniform(10, 120))


def excerpt(logs, truth, kind, dice):
    """together: all logs cover one period.  apart: each has its own.  searched: as after a `grep`."""
    begin, end = window(truth, dice)
    for member in variants.members_of(logs):
        if kind == "apart":
            begin, end = window(truth, dice)
        logs = variants.beginning_late(variants.ending_early(logs, member, end), member, begin)
    if kind == "searched":
        return {name: list(filter(SEARCHED.search, lines)) for name, lines in logs.items()}
    return logs


class Judge:
    def __init__(self, name):
        self.truth = truth = Truth(name)
        self.slack_s = ASKED + RETRY + name.endswith("-clocks") * max(CLOCKS.values())
        self.served = Periods((begin, end) for _, begin, end in truth.of(*ACTS))
        self.watched = between(self.served.pairs[0][0], truth.end)
        self.led = collections.defaultdict(Periods)
        for node, begin, end in truth.of("said it leads"):
            self.led[node] |= between(begin, end)

    def in_office(self, node):
        """A leader that is frozen stays in office until another leads."""
        office = self.led.get(node, union(self.led.values()))
        for whose, frozen, _ in self.truth.of("frozen"):
            later = [begin for _, begin, _ in self.truth.of("said it leads") if begin > frozen]
            if office & between(frozen - ASKED, frozen) and later and whose == node:
                office |= between(frozen - ASKED, min(later))
        return office

    def unseen_pauses(self, logs):
        """For each node, its pauses during which no other node's log has a line."""
        pauses = collections.defaultdict(Periods)
        for (node, frozen, _), (_, woken, _) in zip(self.truth.of("frozen"), self.truth.of("woken")):
            others = variants.beginning_late(variants.without(logs, node), "ABCDE", int(frozen))
            if not any(variants.ending_early(others, "ABCDE", int(woken)).values()):
                pauses[node] |= between(frozen, woken)
        return pauses

    def period(self, claim, first, last):
        return between(self.truth.time(claim[first]), self.truth.time(claim[last]))

    def false_claims(self, said, logs):
        unseen = self.unseen_pauses(logs)
        for lead in said["leaders"]:
            surely = self.period(lead, "from_latest", "until_earliest") & self.watched
            node = lead["node"].upper()
            for begin, end in surely - (self.in_office(node) | unseen[node]).widened(self.slack_s):
                yield f"{lead['node']} did not lead from {clock(begin)} to {clock(end)}"

        for gap in said["outages"]:
            when = self.period(gap, "from_earliest", "until_latest").widened(self.slack_s)
            if gap["least_s"] > (when - self.served).total_s() + self.slack_s:
                yield f"there was no outage of {gap['least_s']:.1f} s at {gap['from'][11:21]}"

        for two in said["two_leaders"]:
            first, second = (self.in_office(node.upper()) for node in two["nodes"])
            when = self.period(two, "from_earliest", "until_latest").widened(self.slack_s)
            least_s = two["least_s"] if two["can_have_acted"] else 0
            if least_s > (first & second & when).total_s() + self.slack_s:
                yield f"there was no split brain of {least_s:.1f} s at {two['from'][11:21]}"


def main():
    options = parse_options()
    first, _, last = options.seeds.partition("..")
    judged, wrong = collections.Counter(), collections.Counter()
    for name in options.series:
        logs, judge = variants.read_logs(os.path.join(SERIES, name)), Judge(name)
        for kind in [options.kind] if options.kind else KINDS:
            for seed in range(int(first), int(last or first) + 1):
                files = excerpt(logs, judge.truth, kind, random.Random(f"{name} {kind} {seed}"))
                with tempfile.TemporaryDirectory() as place:
                    variants.write_logs(files, options.write or place)
                    said = explain(options.write or place, check=False)
                if said is None or "leaders" not in said or said.get("group") in OTHER_ELECTIONS:
                    continue

                claims = list(judge.false_claims(said, files))
                judged[kind] += 1
                wrong[kind] += bool(claims)
                for claim in claims:
                    print(f"{name} --kind {kind} --seeds {seed}: {claim}")

    print("kind      judged  wrong")
    for kind in judged:
        print(f"{kind:9} {judged[kind]:6} {wrong[kind]:6}")
    return sum(wrong.values()) > 0


if __name__ == "__main__":
    sys.exit(main())
