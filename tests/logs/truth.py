#!/usr/bin/env python3
"""tests/logs/truth.py [-v] [SERIES...] - holds what `ringleader explain` says against truth.csv.

Prints a line for each series: how many leaders, outages and times with two leaders were checked,
and the widest range of an outage.  The failover times are checked, too.  Whatever is wrong is said
below the line, and the exit code is 1.
The `ringleader` that is asked is the one in PATH.

"""
import csv
import datetime
import json
import os
import subprocess
import sys

SERIES = os.path.join(os.path.dirname(os.path.abspath(__file__)), "series")
# The truth has a grain, too: members were asked five times a second, and a client needs up to its
# time-out of a second to try again.
ASKED, RETRY = 0.5, 1.2
FAULTS = ("cut off", "killed", "frozen", "stopped", "asked to hand over")
ACTS = ("took writes", "bound pods", "answered clients")
ALONE = ("redis", "keepalived", "kubernetes", "patroni")
CLOCKS = {"A": 0, "B": 2.3, "C": -0.8}  # of the series *-clocks


def seconds(stamp):
    return datetime.datetime.fromisoformat(stamp.replace("Z", "+00:00")).timestamp()


def clock(t):
    return datetime.datetime.fromtimestamp(t, datetime.timezone.utc).strftime("%H:%M:%S.%f")[:-5]


def most_of(period):
    return float("inf") if period["most_s"] is None else period["most_s"]


def explain(folder, check=True):
    command = ["ringleader", "explain", "--format", "json", folder]
    done = subprocess.run(command, capture_output=True, text=True)
    if done.returncode != 0 and (check or done.returncode not in (2, 3)):
        sys.exit("%s: exit %d: %s" % (folder, done.returncode, done.stderr))
    return json.loads(done.stdout) if done.returncode == 0 else None


class Truth:
    def __init__(self, name):
        with open(os.path.join(SERIES, name, "truth.csv")) as file:
            self.rows = [(row["what"], row["node"].upper(), seconds(row["utc"]),
                          seconds(row["until_utc"] or row["utc"])) for row in csv.DictReader(file)]
        self.day = self.rows[0][2]
        self.end = max(row[3] for row in self.rows)

    def of(self, *kinds):
        return [row[1:] for row in self.rows if row[0].startswith(kinds)]

    def time(self, stamp):
        """Logs without a year are taken to be of the last one."""
        t = seconds(stamp)
        return t - round((t - self.day) / 86400) * 86400

    def span(self, record, key):
        return self.time(record[key + "_earliest"]), self.time(record[key + "_latest"])


class Check:
    """`whole`: no log is missing, so nothing may be left out.  Else only what is said must hold."""

    def __init__(self, truth, said, whole=True, slack=0.0):
        self.truth, self.said, self.whole, self.wrong = truth, said, whole, []
        self.slack = slack
        self.grain = ASKED + slack + max([c["within_s"] for c in said["clocks"] if c["within_s"] < 2] + [0])
        self.leaders()
        self.outages()
        self.two_leaders()
        if whole:
            self.failovers()

    def holds(self, span, t, late=0.0):
        return span[0] - self.grain <= t <= span[1] + self.grain + late

    def leaders(self):
        truth = self.truth
        led = truth.of("said it leads")
        ready = min(begin for _, begin, _ in truth.of(*ACTS))
        for leader in self.said["leaders"]:
            begin, until = truth.span(leader, "from"), truth.span(leader, "until")
            node = leader["node"]
            own = [(a, b) for n, a, b in led if n == node or node not in list("ABCDE")]
            begins = [a for a, _ in own] + [a for n, a, _ in truth.of("woken", "start") if n == node]
            ends = [b for _, b in own] + [a for _, a, _ in truth.of(*FAULTS)]
            ends += [a for _, a, _ in led if leader["ended"] == "stopped"]  # a last answer may be old
            # that a leader was frozen before its last word, only the others' logs tell
            ends += [a + k for n, a, _ in truth.of("woken") if n == node and not self.whole for k in (-10, -2, 0)]
            if begin[0] < ready + 1 or leader["led_before"]:
                pass  # the cluster was still starting
            elif leader["went_on"] and not self.whole and any(a < begin[0] < b for a, b in own):
                pass  # it is seen to lead again, and may never have stopped
            elif not any(self.holds(begin, t, RETRY) for t in begins):
                self.wrong.append("%s did not begin to lead at %s" % (node, clock(begin[1])))
            if leader["ended"] == "open":
                if self.whole and not any(b > truth.end - 1 for _, b in own):
                    self.wrong.append("%s does not lead at the end" % node)
            elif leader["ended"] == "unknown" and not self.whole:
                pass  # `until` is its last evidence, and no claim that it ended then
            elif until[0] > ready and not any(self.holds(until, t) for t in ends):
                self.wrong.append("%s's lead did not end between %s and %s" % (node, *map(clock, until)))
        for node, begin, end in led if self.whole else []:
            woke = any(n == node and 0 <= begin - a < 1 for n, a, _ in truth.of("woken", "start"))
            found = any(l["node"] == node and truth.span(l, "from")[0] < end and
                        truth.span(l, "until")[1] + self.grain > begin for l in self.said["leaders"])
            if not found and not (woke and end - begin < 3):
                self.wrong.append("%s led from %s, which is not said" % (node, clock(begin)))

    def outages(self):
        truth = self.truth
        real = [(a, b) for _, a, b in truth.of("nobody")]
        said = [(truth.span(o, "from"), truth.span(o, "until"), o) for o in self.said["outages"]]
        for begin, end in real:
            ending = [(f, o) for f, u, o in said if self.holds(u, end, RETRY) and f[0] < end]
            if not ending and self.whole and end - begin > 2 * RETRY:
                self.wrong.append("the outage of %.1f s at %s is not said" % (end - begin, clock(begin)))
            for start, o in ending[-1:]:
                most_s = most_of(o)
                if end - begin > most_s + RETRY + self.slack or self.whole and not self.holds(start, begin + 0.2):
                    self.wrong.append("the outage at %s lasted %.1f s, not %.1f to %.1f s from %s to %s" %
                                      (clock(begin), end - begin, o["least_s"], most_s, *map(clock, start)))
        ready = min(begin for _, begin, _ in truth.of(*ACTS))
        for begin, until, o in said:
            # the truth bridges pauses of up to a second
            length = max(sum(b - a for a, b in real if a < until[1] + RETRY and b > begin[0]), RETRY - ASKED)
            if o["least_s"] > length + ASKED + self.slack and begin[0] > ready:
                self.wrong.append("there was no outage of %.1f s at %s" % (o["least_s"], clock(begin[1])))

    def failovers(self):
        """Each failover that is said, and the longest, lasted from the fault until another led."""
        truth, real = self.truth, []
        led = truth.of("said it leads")
        for node, fault, _ in truth.of(*FAULTS):
            leads = any(n == node and a <= fault <= b + ASKED for n, a, b in led)
            begin, successor = min(((a, n) for n, a, _ in led if a > fault), default=(0, node))
            if leads and successor != node:
                real.append((node, successor, fault, begin - fault))
        for old, new, fault, length in real:
            for one in self.said["failovers"]:
                begin = truth.time(one["from"])
                same = (one["old_leader"], one["new_leader"]) == (old, new)
                if same and abs(begin - fault) < length + one["most_s"] and \
                        not self.holds((one["least_s"], one["most_s"]), length):
                    self.wrong.append("the failover at %s took %.1f s, not %.1f to %.1f s" %
                                      (clock(fault), length, one["least_s"], one["most_s"]))
        longest, summary = max(length for *_, length in real), self.said["summary"]
        said = summary["failover_least_us"] / 1e6, (summary["failover_us"] or float("inf")) / 1e6
        if not self.holds(said, longest):
            self.wrong.append("the longest failover took %.1f s, not %.1f to %.1f s" % (longest, *said))

    def two_leaders(self):
        truth, alone = self.truth, self.said["system"] in ALONE
        led = truth.of("said it leads")
        # keepalived's address stays on a member that is dead or frozen
        away = [(n, a, min([t for m, t, _ in truth.of("start", "woken") if m == n and t > a] + [truth.end]))
                for n, a, _ in truth.of("killed", "frozen")]
        for node, begin, end in away:
            led = [part for n, a, b in led for part in
                   ([(n, a, b)] if n != node or b < begin or a > end else [(n, a, begin), (n, end, b)])]
        real = [({m, n}, max(a, c), min(b, d)) for m, a, b in led for n, c, d in led
                if m < n and min(b, d) - max(a, c) > 0]
        said = [(set(t["nodes"]), truth.span(t, "from"), truth.span(t, "until"), t) for t in self.said["two_leaders"]]
        for nodes, begin, until, two in said:
            lengths = [b - a for n, a, b in real if a < until[1] and b > begin[0]] or [0]
            if two["can_have_acted"] and not alone:
                self.wrong.append("without a majority nobody can have acted at %s" % clock(begin[1]))
            # without all logs one such time may be told in two parts: perhaps, and then surely
            most = sum(most_of(t) for _, f, u, t in said if f[0] <= until[1] + 1 and u[1] + 1 >= begin[0]) + self.slack
            if not any(two["least_s"] - RETRY <= length <= most + RETRY for length in lengths):
                self.wrong.append("two led at %s for %.1f s, not %.1f to %.1f s" %
                                  (clock(begin[1]), max(lengths), two["least_s"], most_of(two)))
        for nodes, a, b in real if self.whole and alone else []:
            if b - a > 2 * RETRY and not any(n == nodes and f[0] < b and u[1] > a and t["can_have_acted"] for n, f, u, t in said):
                self.wrong.append("%s led at once from %s, which is not said" % (" and ".join(sorted(nodes)), clock(a)))

    def clocks(self, ahead):
        known = {c["node"]: c for c in self.said["clocks"]}
        base = next((ahead.get(n, 0) for n, c in known.items() if c["within_s"] == 0), 0)
        for node, c in known.items():
            if abs(ahead.get(node, 0) - base - c["ahead_s"]) > c["within_s"]:
                self.wrong.append("%s's clock is not %+.3f s within %.3f s" % (node, c["ahead_s"], c["within_s"]))


def main():
    failed = False
    print("series                leaders outages two   widest outage   clocks within")
    for name in sys.argv[1:] or sorted(os.listdir(SERIES)):
        said = explain(os.path.join(SERIES, name))
        check = Check(Truth(name), said)
        check.clocks(CLOCKS if name.endswith("-clocks") else {})
        check.wrong += ["%s's clock has not jumped" % c["node"] for c in said["clock_jumps"]]
        widest = max(said["outages"], key=lambda o: o["most_s"] - o["least_s"] * (not o["one_side"]) - o["most_s"] * o["one_side"])
        within = "unknown" if said["clocks_unknown"] else "%.3f s" % max(c["within_s"] for c in said["clocks"])
        print("%-21s %7d %7d %3d   %4.1f to %4.1f s   %s" % (name, len(said["leaders"]), len(said["outages"]),
              len(said["two_leaders"]), widest["least_s"], widest["most_s"], within))
        for line in check.wrong:
            print("    WRONG: " + line)
        failed = failed or bool(check.wrong)
    return failed


if __name__ == "__main__":
    sys.exit(main())
