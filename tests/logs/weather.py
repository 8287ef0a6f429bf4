#!/usr/bin/env python3
"""tests/logs/weather.py [SERIES...] - the same, with logs as people have them.

Logs are missing, overlap or end early, clocks are wrong or jump.  Less can be said then, but what is said
must still be true.  Prints whatever is wrong, and how many cases there were.
"""
import os
import sys
import tempfile

sys.dont_write_bytecode = True
from truth import CLOCKS, SERIES, Check, Truth, explain
from variants import (TIME, beginning_late, changed, ending_early, members_of, only, read_logs,
                      split, time_of_day, without, write_logs)


# Where the answer is wrong in some point, and why (assets/manual/logs.md, "Limits").
KNOWN = {
    # the few lines after a step back look as if they were only written late
    "rabbitmq-2, C jumps -90 s",
}


def moved(line, by):
    def stamp(found):
        t = time_of_day(found[0]) + by
        return "%02d:%02d:%02d" % (t // 3600, t // 60 % 60, t % 60)
    return TIME.sub(stamp, line)


def cases(logs, truth, clocks_known, terms):
    """(what, logs, is nothing missing?, how far whose clock is ahead at the end)"""
    members = members_of(logs)
    faults = [a for _, a, _ in truth.of("killed", "frozen")]
    quiet = int(faults[0] + faults[1]) // 2 % 86400 - 3  # between two incidents

    for member in members[:3]:
        yield "without " + member, without(logs, member), False, {}
        yield "only " + member, only(logs, member), False, {}
        yield member + " ends early", ending_early(logs, member, quiet), False, {}
    yield "all begin late", beginning_late(logs, members, quiet), False, {}
    heads = {n + ".1": l[:len(l) * 2 // 3] for n, l in logs.items()}
    tails = {n: l[len(l) // 3:] for n, l in logs.items()}
    yield "parts overlap", {**heads, **tails}, True, {}
    yield "parts overlap in one file", {n: heads[n + ".1"] + tails[n] for n in logs}, True, {}
    yield "a tail beside the whole", {**logs, **{n[0] + ".tail" + n[1:]: l for n, l in tails.items()}}, True, {}
    for kind in ("sentinel", "server") if any("sentinel" in name for name in logs) else ():
        yield kind + "s alone", {n: l for n, l in logs.items() if ("sentinel" in n) == (kind == "sentinel")}, False, {}
    for by in (37, -7200) if clocks_known else ():
        yield "B %+d s" % by, changed(logs, "B", lambda lines: [moved(l, by) for l in lines]), True, {"B": by}
    for by in (90, -90) if clocks_known and terms else ():
        def jump(lines):
            before, after = split(lines, quiet)
            return before + [moved(line, by) for line in after]
        yield "C jumps %+d s" % by, changed(logs, "C", jump), False, {"C": by}


def main():
    count = wrong = 0
    for name in sys.argv[1:] or sorted(os.listdir(SERIES)):
        folder, truth = os.path.join(SERIES, name), Truth(name)
        logs = read_logs(folder)
        whole = explain(folder)
        known = not whole["clocks_unknown"] and all(c["within_s"] < 1 for c in whole["clocks"])
        base = CLOCKS if name.endswith("-clocks") else {}
        for what, files, complete, ahead in cases(logs, truth, known, whole["system"] not in ("patroni", "consul")):
            with tempfile.TemporaryDirectory() as place:
                write_logs(files, place)
                said = explain(place, check=False)
            if said is None:  # no line is about an election
                continue
            check = Check(truth, said, complete, slack=(1 + sum(map(abs, base.values()))) * (not complete))
            check.clocks({node: base.get(node, 0) + ahead.get(node, 0) for node in "ABCDE"})
            count += 1
            case = "%s, %s" % (name, what)
            wrong += bool(check.wrong) != (case in KNOWN)
            for line in check.wrong if case not in KNOWN else []:
                print("%s: %s" % (case, line))
            if case in KNOWN and not check.wrong:
                print("%s is right now: take it out of KNOWN" % case)
    print("%d cases, %d known to be wrong in some point, %d surprises" % (count, len(KNOWN), wrong))
    return wrong > 0


if __name__ == "__main__":
    sys.exit(main())
