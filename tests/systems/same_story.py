#!/usr/bin/env python3
"""same_story.py TRACE LOGS: does `ringleader explain LOGS` tell what the run's own trace does?

Prints a line for each claim, with NOT before it if it does not hold, and then exits with 1.  What
happened before the cluster had started does not count: the trace calls all that `starting`.

The trace is no perfect witness.  It asks for roles five times a second, and on a crowded machine
answers come late.  So it may miss what is short, and its times may be off by SLACK_S.
"""
import json
import subprocess
import sys
from pathlib import Path
from types import SimpleNamespace as Record

sys.dont_write_bytecode = True
sys.path.insert(0, str(Path(__file__).resolve().parents[1] / "logs"))
from recorded import Run, seconds

SLACK_S = 1.5


def shared_s(*reigns):
    return min(one.until for one in reigns) - max(one.begin for one in reigns)


def nearest(reign, among):
    """The same node's first reign that has time in common with it, or nearly; None.  Logs may tell
    one reign in parts."""
    same = [one for one in among if one.node == reign.node and shared_s(one, reign) > -SLACK_S]
    return max(same, key=lambda one: min(shared_s(one, reign), SLACK_S / 3), default=None)


def covers(told, least_s, most_s):
    return told["least_s"] - SLACK_S / 3 <= most_s and least_s <= told["most_s"] + SLACK_S


def wrong_leaders():
    yield from (f"only in the trace: {one}" for one in run.reigns if not nearest(one, reigns))
    whole = Record(begin=run.ready, until=run.end)
    yield from (f"only in the logs: {one}" for one in reigns
                if shared_s(one, whole) > SLACK_S and not nearest(one, run.reigns))
    begins = [min((told.begin for told in reigns if told.node == one.node), default=0)
              if one.begin <= run.ready else nearest(one, reigns).begin
              for one in run.reigns if nearest(one, reigns)]
    if begins != sorted(begins):
        yield "in another order"


def wrong_beginnings():
    """To the trace, who is elected but takes no writes yet may still be a candidate (MongoDB)."""
    for reign in run.reigns:
        off_s = [one.begin - min(max(one.begin, reign.stood), reign.begin)
                 for one in reigns if one.node == reign.node]
        if reign.begin > run.ready and off_s and min(map(abs, off_s)) > SLACK_S:
            yield f"{reign.node} is off by {min(off_s, key=abs):.1f} s"


def wrong_outages():
    """From a fault until the next one leads, or its first write; unless the old one goes on."""
    writes = [time for periods in run.writes.values() for period in periods for time in period]
    for fault in run.strikes:
        after = next((one for one in run.reigns if one.begin > fault), None)
        if not after or any(one.begin < fault and shared_s(one, after) > SLACK_S for one in run.reigns):
            continue
        near = [one for one in story["outages"]
                if abs(seconds(one["from"]) - fault) <= one["most_s"] - one["least_s"] + SLACK_S]
        least_s = after.begin - fault
        most_s = min((time for time in writes if time > after.begin), default=run.end) - fault
        parts = [one for one in story["outages"]  # between them, reigns too short for the trace
                 if one in near or fault < seconds(one["from"]) < after.begin]
        whole = {key: sum(one[key] for one in parts) for key in ("least_s", "most_s")}
        if not any(covers(one, least_s, most_s) for one in (near + [whole] if near else [])):
            yield f"{least_s:.1f} to {most_s:.1f} s from {fault:.1f} on, not {story['outages']}"


def wrong_overlaps():
    seen = [({one.node, other.node}, shared_s(one, other))
            for i, one in enumerate(run.reigns) for other in run.reigns[:i] if shared_s(one, other) > 0]
    for nodes, length_s in seen:
        parts = [one for one in story["two_leaders"] if set(one["nodes"]) == nodes]
        whole = {key: sum(one[key] for one in parts) for key in ("least_s", "most_s")}
        if length_s > SLACK_S and not any(covers(one, length_s, length_s) for one in [*parts, whole]):
            yield f"{sorted(nodes)} for {length_s:.1f} s, not {story['two_leaders']}"
    for one in story["two_leaders"]:
        acted = one["can_have_acted"] and one["least_s"] > SLACK_S  # the trace asks who takes writes
        if acted and set(one["nodes"]) not in [nodes for nodes, _ in seen]:
            yield f"only in the logs: {one}"


def wrong_failover_time():
    """Logs may leave it unmeasured, or without an upper bound."""
    measured_us, told = explain(sys.argv[1])["summary"]["failover_us"], story["summary"]
    if measured_us is None or "failover_least_us" not in told:
        return
    claim = {"least_s": told["failover_least_us"] / 1e6,
             "most_s": (told["failover_us"] or float("inf")) / 1e6}
    if not covers(claim, measured_us / 1e6, measured_us / 1e6):
        yield f"{measured_us / 1e6:.1f} s, not {claim}"


def explain(*arguments):
    done = subprocess.run(["ringleader", "explain", "--format", "json", *arguments],
                          stdout=subprocess.PIPE)
    return json.loads(done.stdout or sys.exit(1))


run = Run(sys.argv[1])
story = explain(sys.argv[2], *run.timeout_options())
reigns = [Record(node=one["node"], begin=seconds(one["from"]), until=seconds(one["until"]))
          for one in story["leaders"]]
claims = {"the same leaders in the same order": list(wrong_leaders()),
          "they begin at the same times": list(wrong_beginnings()),
          "outages last as long as is claimed": list(wrong_outages()),
          "the failover takes as long as is claimed": list(wrong_failover_time()),
          "two lead where the trace has two": list(wrong_overlaps())}
for claim, wrong in claims.items():
    print(f"NOT {claim}: {'; '.join(wrong)}" if wrong else claim)
sys.exit(any(claims.values()))
