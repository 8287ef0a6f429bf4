"""Checks the verdict of `run` and `explain` as TAP."""
import json
import re

import runs
from metrics import Metrics, metric_errors
from sentences import require
from verdict import DETAILS, REASONS, has_failed

TEST = re.compile(r"TAP version 13\n1\.\.1\n(?:# under test: .*\n)?(ok|not ok) 1 - .*\n  ---\n((?:  .*\n)*)  \.\.\.\n(?:# (\S.*)\n)?((?:# \S.*\n)*)((?:#   .*\n)*)")


def summary_errors(summary, metrics):
    """Checks the machine-readable metrics.  None means "not measured"."""
    for key, (least_us, most_us) in ("downtime_us", metrics.downtime()), ("split_brain_us", metrics.split_brain()):
        may_be_missing = metrics.first_us is None or metrics.cluster.subject == "system"
        yield from require(may_be_missing if summary[key] is None else least_us <= summary[key] <= most_us, f"{key}: {summary[key]}", metrics)
    yield from require(summary["failover_us"] in metrics.failovers_us(), f"failover_us: {summary['failover_us']}", metrics.failovers)
    yield from require(summary["lost_writes"] in (None, metrics.lost), f"lost_writes: {summary['lost_writes']}")
    yield from require(not summary["machine_busy"] or metrics.cluster.of("busy"), "machine_busy: true")


def tap_errors(done, metrics):
    test, cluster = TEST.fullmatch(done.stdout), metrics.cluster
    if not test:
        yield f"unknown: `{done.stdout}`"
        return

    word, block, numbers, notes, incident = test.groups()
    fields = {key: json.loads(value) for key, value in re.findall(r"^ +(\w+): (.+)", block, flags=re.M)}
    failures = [line[4:] for line in incident.splitlines()]
    yield from require((word == "ok") == (done.returncode == 0) and (done.returncode == 1) == has_failed(cluster), word)
    yield from require(bool(failures) == (has_failed(cluster) or not all(event["met"] for event in cluster.of("expect"))), "failures:", failures)
    if word == "not ok":
        yield from require(fields["seed"] == cluster.header["seed"], f"seed: {fields['seed']}")
        yield from REASONS.errors(fields["message"], metrics)
    for text in failures:
        yield from DETAILS.errors(text, metrics)

    yield from summary_errors(fields, metrics)
    if numbers:
        yield from metric_errors(numbers, metrics)
    for note in notes.splitlines():
        yield from DETAILS.errors(note[2:], metrics)


def check(run, cluster):
    if run.words and run.random.random() < 0.5:
        return tap_errors(run.rerun("--format", "tap"), Metrics(cluster, run.result["t_us"]))
    return tap_errors(runs.ringleader("explain", "-q", "--format", "tap", run.trace), Metrics(cluster, cluster.length_us))
