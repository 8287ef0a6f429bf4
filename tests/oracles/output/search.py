"""Checks `test --only random`: the failure as text, JSON and report, and the situations covered."""
import json
import re
from pathlib import Path

import reports
import runs
import verdict
from events import violation_errors
from metrics import Metrics
from sentences import require
from situations import SITUATIONS

SEEDS = 4
TABLE = (Path(__file__).resolve().parents[3] / "src/harness/random_faults/sometimes.h").read_text("utf-8")


def random_options(rng, seed):
    """Returns options with which most runs fail, but not immediately."""
    if seed % 3 == 0:
        return ["-n", "2..4", "--max-downtime", rng.choice(["200ms", "500ms", "1s"])], ["--", "../fickle", seed]
    words = ["-n", rng.choice(["3", "2..5"]), "--quorum", rng.choice(["active", "majority", "majority", "none"])]
    words += ["--break", rng.choice(runs.BROKEN_RULES)] * (rng.random() < 0.4)
    return words + ["--max-downtime", rng.choice(["150ms", "300ms", "700ms"])], []


def situation_errors(bits, trace, read):
    """The run that was counted has ended at its violation, and the saved run may continue."""
    whole, cut = read(trace), trace.with_name("cut.jsonl")
    cut.write_text("".join(trace.read_text("utf-8").splitlines(True)[:whole.violations[0]["seq"] + 1]), "utf-8")
    part = read(cut)

    for bit, words in enumerate(sorted(SITUATIONS, key=TABLE.index)):
        is_seen = bool(bits >> bit & 1)
        cannot_occur = is_seen and (whole.header["quorum"] == "none" or whole.header["quorum"] == "majority" and "membership" in words)
        yield from require(cannot_occur or any(is_seen == bool(SITUATIONS[words](cluster)) for cluster in (part, whole)), f"{is_seen}: {words}")


def text_errors(text, metrics):
    cluster = metrics.cluster
    note = re.search(r" +found (?:without any fault|by random faults, \D+(\d+) faults?) on (\d+) nodes\n", text)
    commands = sum(event["event"] == "command" for event in cluster.events)
    yield from require(int(note[1] or 0) <= commands and int(note[2]) == len(cluster.names), note[0])
    yield from verdict.text_errors(text.replace(note[0], "").replace("seed ", "seed-", 1).partition("      to repeat")[0], metrics)


def check(run, seed, read):
    options, program = random_options(run.random, seed)

    def test(*words):
        return runs.ringleader("test", "--only", "random", "-j", 1, *words, *options, *program, cwd=run.directory).stdout

    entry = json.loads(test("--seeds", f"{seed * SEEDS}..{(seed + 1) * SEEDS - 1}", "--keep", "saved", "--format", "json"))["runs"][0]
    if entry["exit"] == 0:
        return

    name = f"seed-{entry['seed']}"
    cluster = read(run.directory / "saved" / f"{name}.jsonl")
    metrics = Metrics(cluster, entry["t_us"])
    yield from violation_errors(cluster)
    yield from verdict.json_errors(entry, metrics)
    yield from text_errors(test("--seed", entry["seed"], "--report", "report.md"), metrics)
    yield from reports.timeline_errors((run.directory / "report.md").read_text("utf-8"), cluster, entry["t_us"])

    rerun = json.loads(runs.ringleader("run", "--format", "json", f"saved/{name}.ring", *program, cwd=run.directory).stdout)["runs"][0]
    yield from require(all(rerun[key] == entry[key] for key in ("exit", "summary", "failures")), "`run` of its scenario agrees")

    whole = json.loads(test("--seed", entry["seed"], "--set", "shrink=no", "--keep", "found", "--format", "json"))
    trace = run.directory / "found" / f"{name}.jsonl"
    yield from require(read(trace).violations[0]["property"] == cluster.violations[0]["property"], "it still violates the same property")
    if not program:
        yield from situation_errors(whole["totals"]["situation_bits"], trace, read)
