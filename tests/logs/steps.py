#!/usr/bin/env python3
"""tests/logs/steps.py [-v] [--every N] [--only CASE] [SERIES...] - steps the clocks of recorded logs.

Each member's clock steps by an hour, 1000 s, 90 s or 10 s, either way, before, during or after an outage;
also there and back, together with a second member's, and by 25 or 40 s at any moment.  The answer is held against that for the
untouched logs.  Excerpts that are out of order, or of different times, must show no clock error.

Prints for each kind of case how many answers blame a clock that was right, and how many invent or
hide an outage, and how many invent a split brain.  -v lists them.  --every N plays only every Nth
case, and --only one kind, or the case that -v calls so, as in "90 s, B +90 s after".
"""
import argparse
import collections
import gzip
import os
import re
import sys
import tempfile

sys.dont_write_bytecode = True
from truth import SERIES, Truth, most_of, explain

TIME = re.compile(r"(?<![\d:])(\d\d):(\d\d):(\d\d)(?![\d:])")
SLACK_S = 3


def seconds(found):
    return int(found[1]) * 3600 + int(found[2]) * 60 + int(found[3])


def read(path):
    """[(time of day, line)]; a line without a time has that of the line before."""
    lines, now = [], 0
    with gzip.open(path, "rt", errors="replace") as file:
        for line in file:
            found = TIME.search(line)
            now = max(now, seconds(found)) if found else now
            lines.append((now, line))
    return lines


def moved(line, by):
    def stamp(found):
        t = seconds(found) + by
        return "%02d:%02d:%02d" % (t // 3600, t // 60 % 60, t % 60)
    return TIME.sub(stamp, line) if by else line


def stepped(*steps):
    """A change of the logs by these (member, moment, seconds)."""
    def change(member, lines):
        return [moved(line, sum(by for who, at, by in steps if who == member and t >= at))
                for t, line in lines]
    return change


def excerpts(ranges):
    """A change that keeps of some members only these [(from, until)], in this order."""
    def change(member, lines):
        return [line for begin, end in ranges.get(member, [(0, 86400)])
                for t, line in lines if begin <= t < end]
    return change


def cases(truth):
    """(kind, details, the members whose clocks step, change)"""
    _, begin, end = max(truth.of("nobody"), key=lambda outage: outage[2] - outage[1])
    begin, end, last = int(begin) % 86400, int(end) % 86400, int(truth.end) % 86400
    moments = {"before": begin - 8, "during": (begin + end) // 2 + 1, "after": end + 8}
    for member, other in ("AB", "BC", "CA"):
        for when, at in moments.items():
            for by in (3600, -3600, 1000, -1000, 90, -90, 10, -10):
                if not 0 < last + by < 86000 or at + by < 0:
                    continue  # the date would change
                what, step = "%s %+d s %s" % (member, by, when), (member, at, by)
                yield "%d s" % abs(by), what, member, stepped(step)
                yield "%d s and back" % abs(by), what, member, stepped(step, (member, at + 45, -by))
                yield "%d s on two" % abs(by), what, member + other, stepped(step, (other, at + 25, by))

            what, head, tail = "%s %s" % (member, when), (0, at), (at + 20, 86400)
            yield "out of order", what, "", excerpts({member: [tail, head]})
            yield "out of order", what + ", all", "", excerpts({m: [tail, head] for m in "ABCDE"})
            for own, others in ((head, tail), (tail, head)):
                ranges = {m: [own if m == member else others] for m in "ABCDE"}
                yield "other times", "%s from %d" % (what, own[0]), "", excerpts(ranges)
    for number, at in enumerate(range(int(truth.day) % 86400 + 20, last - 10, 13)):
        for member in "ABC":
            by = (25, -25, 40, -40)[(number + ord(member)) % 4]
            what = "%s %+d s at %d" % (member, by, at)
            yield "any moment", what, member, stepped((member, at, by))
    for _, begin, end in truth.of("nobody"):
        for before, after in ((20, 20), (0, 5), (-3, 60)):
            window = (int(begin) % 86400 - before, int(end) % 86400 + after)
            yield "one incident", "%d to %d" % window, "", excerpts({m: [window] for m in "ABCDE"})


def blamed(said, guilty, differ):
    """What is said of clocks that were right, without saying that it may have been another.

    `differ`: the series has clocks with offsets.
    """
    wrong = ["%s jumped %+.1f s" % (jump["node"], jump["jumped_s"]) for jump in said["clock_jumps"]
             if jump["node"] not in guilty and jump.get("or_node", "-") not in guilty
             and not (jump["or_others"] and guilty)]
    return wrong + ["%s is %+.1f s ahead" % (clock["node"], clock["ahead_s"]) for clock in said["clocks"]
                    if not guilty and abs(clock["ahead_s"]) > (5 if differ else 0.05)]


def downtime(said):
    """The least and the most that all outages together have lasted."""
    outages = said["outages"]
    return (sum(o["least_s"] for o in outages),
            sum(most_of(o) for o in outages))


def falsified(said, whole):
    (least, most), (true_least, true_most) = downtime(said), downtime(whole)
    if least > true_most + SLACK_S or most < true_least - SLACK_S or true_most + 1800 < most < float("inf"):
        return ["downtime %.0f to %.0f s, not %.0f to %.0f s%s" %
                (least, most, true_least, true_most, "*" * said["assumes_clocks_agree"])]
    return []


def invented_split_brain(said, whole):
    def acted(answer, length):
        return sum(map(length, (two for two in answer["two_leaders"] if two["can_have_acted"])))

    # A length that is marked as assuming equal clocks is no claim about these.
    least = acted(said, lambda two: 0 if two["assumes_clocks_agree"] else two["least_s"])
    true_most = acted(whole, most_of)
    if least > true_most + SLACK_S:
        return ["split brain at least %.0f s, not at most %.0f s" % (least, true_most)]
    return []


def answer(logs, change):
    with tempfile.TemporaryDirectory() as place:
        for name, lines in logs.items():
            with open(os.path.join(place, name), "w") as out:
                out.writelines(change(name[0], lines))
        return explain(place, check=False)


def main():
    parser = argparse.ArgumentParser(usage=__doc__)
    parser.add_argument("-v", action="store_true")
    parser.add_argument("--every", type=int, default=1)
    parser.add_argument("--only")
    parser.add_argument("series", nargs="*", default=sorted(os.listdir(SERIES)))
    options = parser.parse_args()

    counts = collections.defaultdict(collections.Counter)
    for number, name in enumerate(options.series):
        folder = os.path.join(SERIES, name)
        logs = {f[:-3]: read(os.path.join(folder, f)) for f in os.listdir(folder) if f.endswith(".gz")}
        whole = explain(folder)
        for kind, what, guilty, change in list(cases(Truth(name)))[number % options.every::options.every]:
            if options.only not in (None, kind, "%s, %s" % (kind, what)):
                continue
            said = answer(logs, change)
            if said is None:  # no line is about an election
                continue
            clocks = blamed(said, guilty, name.endswith("-clocks"))
            outages = falsified(said, whole) if guilty else []
            two = invented_split_brain(said, whole) if guilty else []
            counts[kind].update(cases=1, clocks=int(bool(clocks)), outages=int(bool(outages)),
                                two=int(bool(two)))
            if options.v and clocks + outages + two:
                print("%s, %s, %s: %s" % (name, kind, what, "; ".join(clocks + outages + two)))

    print("kind             cases  wrong clock  wrong downtime  wrong split brain")
    for kind, count in sorted(counts.items()):
        print("%-15s %6d %12d %15d %18d" %
              (kind, count["cases"], count["clocks"], count["outages"], count["two"]))


if __name__ == "__main__":
    main()
