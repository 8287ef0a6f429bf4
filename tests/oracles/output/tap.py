"""The verdict of `run` and `explain` as TAP."""
import json
import re

import runs
from metrics import Measures, number_complaints
from sentences import require
from verdict import DETAILS, REASONS, has_failed

TEST = re.compile(r"TAP version 13\n1\.\.1\n(?:# under test: .*\n)?(ok|not ok) 1 - .*\n  ---\n((?:  .*\n)*)  \.\.\.\n(?:# (\S.*)\n)?((?:# \S.*\n)*)((?:#   .*\n)*)")


def summary_complaints(summary, measures):
    """The four numbers for machines.  None is "not measured"."""
    for key, (least_us, most_us) in ("downtime_us", measures.downtime()), ("split_brain_us", measures.split_brain()):
        may_lack = measures.first_us is None or measures.world.subject == "system"
        yield from require(may_lack if summary[key] is None else least_us <= summary[key] <= most_us, f"{key}: {summary[key]}", measures)
    yield from require(summary["failover_us"] in measures.failovers_us(), f"failover_us: {summary['failover_us']}", measures.failovers)
    yield from require(summary["lost_writes"] in (None, measures.lost), f"lost_writes: {summary['lost_writes']}")
    yield from require(not summary["machine_busy"] or measures.world.of("busy"), "machine_busy: true")


def tap_complaints(done, measures):
    test, world = TEST.fullmatch(done.stdout), measures.world
    if not test:
        yield f"unknown: `{done.stdout}`"
        return

    word, block, numbers, remarks, story = test.groups()
    fields = {key: json.loads(value) for key, value in re.findall(r"^ +(\w+): (.+)", block, flags=re.M)}
    failures = [line[4:] for line in story.splitlines()]
    yield from require((word == "ok") == (done.returncode == 0) and (done.returncode == 1) == has_failed(world), word)
    yield from require(bool(failures) == (has_failed(world) or not all(event["met"] for event in world.of("expect"))), "story:", failures)
    if word == "not ok":
        yield from require(fields["seed"] == world.header["seed"], f"seed: {fields['seed']}")
        yield from REASONS.complaints(fields["message"], measures)
    for text in failures:
        yield from DETAILS.complaints(text, measures)

    yield from summary_complaints(fields, measures)
    if numbers:
        yield from number_complaints(numbers, measures)
    for remark in remarks.splitlines():
        yield from DETAILS.complaints(remark[2:], measures)


def check(run, world):
    if run.words and run.random.random() < 0.5:
        return tap_complaints(run.again("--format", "tap"), Measures(world, run.result["t_us"]))
    return tap_complaints(runs.ringleader("explain", "-q", "--format", "tap", run.trace), Measures(world, world.length_us))
