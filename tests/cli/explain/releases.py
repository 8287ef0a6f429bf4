"""releases.py CHECK: compares the files in tests/data/releases with what is made of them today.

Prints each difference, and nothing if there is none.
"""

import gzip
import hashlib
import json
import os
import re
import subprocess
import sys
from pathlib import Path

ROOT = Path("tests/data/releases")

# The changelog's upgrade steps, by the end of a member's path. The first match applies.
RENAMED = {
    "/writes/outage_us": "/writes/longest_gap_us",
    "/writes/outage_from_us": "/writes/longest_gap_from_us",
    "/outage_us": "/longest_leaderless_us",
    "/outage_from_us": "/longest_leaderless_from_us",
    "/two_leaders_us": "/claim_overlap_us",
}
# These are text for people, or are replaced by members that other checks cover.
UNCOMPARED = re.compile(r"/conclusion|/runs/\d+/(failed_by|display/log_excerpts/\d+)")
# Of a run that is checked or executed again, text for people may change in any way.
PROSE = re.compile(
    r"/(program|command|subject|notes|setup|saved|show|never_checked)(/.*)?"
    r"|/runs/\d+/(file|repeat|reason|hint|failures|incident|not_checked|log_lines|display)(/.*)?"
    r"|.*/(text|display/.*)"
)


def ringleader(*arguments, stdin=None, cwd=None):
    return subprocess.run(
        ["ringleader", *arguments], input=stdin, cwd=cwd, capture_output=True, text=True
    )


def json_of(*arguments, **options):
    done = ringleader(*arguments, "--format", "json", **options)
    if not done.stdout:
        sys.exit(f"{arguments}: {done.stderr}")
    return json.loads(done.stdout)


def files(pattern):
    found = sorted(ROOT.glob(pattern))
    assert found, f"nothing matches {pattern}"
    return found


def load(path):
    return json.loads(path.read_text())


def leaves(value, path=""):
    """Yields the path and the value of everything that is not an object or a list."""
    if not isinstance(value, dict | list):
        yield path, value
        return
    for key, item in value.items() if isinstance(value, dict) else enumerate(value):
        yield from leaves(item, f"{path}/{key}")


def current_path(path):
    old = next((old for old in RENAMED if path.endswith(old)), None)
    return path.removesuffix(old) + RENAMED[old] if old else path


def compare(file, stored, today, ignored=UNCOMPARED):
    """Reports each member of `stored` that `today` lacks, or has with another value."""
    now = dict(leaves(today))
    for path, value in leaves(stored):
        found = now.get(current_path(path), "missing")
        if found != value and not UNCOMPARED.fullmatch(path) and not ignored.fullmatch(path):
            print(f"{file}: {path} was {value!r}, and is {found!r}")


def check_checksums():
    lines = (ROOT / "SHA256SUMS").read_text().splitlines()
    listed = {ROOT / name: digest for digest, name in map(str.split, lines)}
    found = {path for path in ROOT.glob("*/**/*") if path.is_file()}
    for path in sorted(found | listed.keys()):
        if path not in found or hashlib.sha256(path.read_bytes()).hexdigest() != listed.get(path):
            print(f"{path} differs from SHA256SUMS; see {ROOT}/README.md")


def check_traces():
    for path in files("*/traces/*.jsonl.gz"):
        trace = Path(path.stem)
        trace.write_bytes(gzip.decompress(path.read_bytes()))
        stored = load(path.with_name(f"{trace.stem}.json"))
        compare(path, stored, json_of("explain", trace), PROSE)


def event_fields(listing):
    """Returns each event of `list events`, and each of its fields as EVENT.FIELD."""
    names = set()
    for block in re.split(r"\n(?=\S)", listing):
        if "\n   fields: " in block:
            event, fields = block.split()[0], block.split("\n   fields: ")[1].split()
            names |= {event, *(f"{event}.{field}" for field in fields)}
    return names


def check_events():
    today = event_fields(ringleader("list", "events").stdout)
    for path in files("*/traces/events.txt"):
        stored = event_fields(path.read_text())
        assert "role.term" in stored
        for name in sorted(stored - today):
            print(f"{path}: {name} is missing")


def words(text):
    """Removes what differs between a stored line and a printed one: case, wrapping, full stops."""
    return " ".join(text.lower().replace(". ", " ").replace(".\n", " ").split()).rstrip(".")


def numbers(line):
    return re.findall(r"[<>]?\d[\d.,]*\+?|PASS|FAIL|XFAIL", line)


def compare_text(path, stored):
    """The JSON of a run is only copied, so the text shows whether it was understood."""
    before = path.with_suffix(".out").read_text()
    done = ringleader("explain", path, "-v")
    if done.returncode != stored["exit"]:
        print(f"{path}: the exit code is {done.returncode}")

    rows = tuple(f"  {run['group']} " for run in stored["runs"])
    metrics = [numbers(line) for line in done.stdout.splitlines()]
    for line in before.splitlines():
        if (line.startswith(rows) or " · " in line) and numbers(line) not in metrics:
            print(f"{path}: no line has the metrics of `{line.strip()}`")

    shown = [value for _, value in leaves([run["display"] for run in stored["runs"]])]
    shown += [run["reason"] for run in stored["runs"]] + stored.get("notes", [])
    for text in {words(text) for text in shown if isinstance(text, str) and " " in text}:
        if text in words(before) and text not in words(done.stdout):
            print(f"{path}: `{text}` is no longer shown")
    if ("without any fault" in before) != ("without any fault" in done.stdout):
        print(f"{path}: it is misread whether there was a fault")


def check_results():
    for path in (text.with_suffix(".json") for text in files("*/results/*.out")):
        compare(path, load(path), json_of("explain", path))
        compare_text(path, load(path))


def check_shards():
    for path in files("*/results/shards.json"):
        compare(path, load(path), json_of("explain", *sorted(path.parent.glob("shard-*.json"))))


def check_test():
    """Unlike those of `run`, the members of `test` do not come from a trace."""
    for path in files("*/results/test.json"):
        stored = load(path)
        today = dict(leaves(json_of(*stored["command"].split()[1:])))
        for member in (current_path(member) for member, _ in leaves(stored)):
            if member not in today and not PROSE.fullmatch(member):
                print(f"{path}: {member} is no longer written")


def commands(trace):
    return [event["text"] for event in map(json.loads, trace) if event.get("event") == "command"]


def check_scenarios():
    """The metrics are not compared, because the built-in election may get faster."""
    for path in files("*/inputs/scenario.ring"):
        release = path.parent.parent
        stored = load(release / "results/built-in.json")["runs"][0]
        today = json_of("run", path, "--engine", "sim", "--trace", "today.jsonl")["runs"][0]
        kept = "exit", "cause", "seed", "nodes", "quorum", "expectations"
        compare(path, {key: stored[key] for key in kept}, today)

        with gzip.open(release / "traces/built-in.jsonl.gz", "rt") as trace:
            compare(path, commands(trace), commands(Path("today.jsonl").read_text().splitlines()))


def check_log_rules():
    # The log has no year, so its times depend on the date.
    ignored = re.compile(r".*/(at|from|until|log_ends|description)")
    for path in files("*/inputs/warden.logs"):
        today = json_of("explain", "--rules", path.name, "night.log", cwd=path.parent)
        compare(path, load(path.with_suffix(".json")), today, ignored)


def preview(adapter):
    """Returns the first line of a survey's dry run, which has asked the adapter for its version."""
    done = ringleader("survey", "--dry-run", "--", adapter)
    if done.returncode != 0 or done.stderr:
        print(f"{adapter}: {done.stderr}")
    return done.stdout.partition("\n")[0]


def metadata(text):
    """Returns what an adapter of tests/data/releases decides itself, rather than inherits."""
    lines = dict(
        re.findall(r"^# (system|failover|nodes|actions|external-client): (.*)", text, re.M)
    )
    return {**lines, "actions": dict.fromkeys(lines.get("actions", "").split(), True)}


def check_adapters():
    for path in files("*/inputs/adapter.sh"):
        stored = load(path.with_name("adapter.sh.json"))
        title, nodes = stored["subject"].split(" (")[0], stored["runs"][0]["nodes"]
        if not re.fullmatch(rf"{title} \(etcd .*, {nodes} nodes", line := preview(path)):
            print(f"{path}: {line}")

    for path in files("*/inputs/*.py"):
        stored = metadata(path.with_name(f"{path.name}.txt").read_text())
        described = subprocess.run(
            [sys.executable, "-B", path, "describe"],
            env={**os.environ, "PYTHONPATH": "src/adapters"},
            stdout=subprocess.PIPE,
            text=True,
        )
        compare(path, stored, metadata(described.stdout))
        if not (line := preview(path)).startswith(f"{stored['system']} ("):
            print(f"{path}: {line}")


# `make golden` must not record a difference as the expected output.
if not os.environ.get("GOLDEN_UPDATE"):
    globals()[f"check_{sys.argv[1]}"]()
