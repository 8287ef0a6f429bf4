"""Provides the traces to check: random simulator runs, and recordings of real systems.

A run's name seeds its random generator, and so reproduces it: built-in:7, fickle:7 (a random election program, see
fickle.c), held:7 (the same with held links) or program:7.  Any other name is a recording.
"""
import functools
import gzip
import json
import os
import random
import shlex
import subprocess
from pathlib import Path

HERE = Path(__file__).resolve().parent
ROOT = HERE.parents[2]
RINGLEADER = os.path.abspath(os.environ.get("RINGLEADER", ROOT / "build/gcc/ringleader"))

BROKEN_RULES = """vote-once stable-storage vote-timeout own-vote-timeout wait-after-revive lease-from-send
    lease-within-votes term-order reply-term reply-quorum granted-term membership-delay extinction leader-stickiness
    candidate-timeout higher-term pre-vote-quorum hop-skip direct-messages give-way release""".split()

# In Python, and so a hundred times as costly as the others.
PROGRAMS = ["raft", "bully", "chang-roberts", "hirschberg-sinclair", "forgetful", "forgets-its-vote",
            "votes-before-storing"]


def ringleader(*words, cwd=None, stdin=""):
    """Returns the finished process, with its output as text."""
    return subprocess.run([RINGLEADER, *map(str, words)], cwd=cwd, input=stdin, capture_output=True,
                          encoding="utf-8", env={**os.environ, "LC_ALL": "C.UTF-8"})


def screen(run, t_us, size="80x24", name="-"):
    """Returns the dashboard at this time of the trace, as it is written to a file of this name."""
    done = ringleader(run.trace, "--at", f"{t_us}us", "--size", size, "--no-terminal", "--keys", "-", stdin=f"screen {name}\n", cwd=run.directory)
    return done.stdout if name == "-" else (run.directory / name).read_text("utf-8")


class Run:
    """A trace in its own directory.  `words` is the command line and `output` its output; both are None for a
    recording.
    """

    def __init__(self, name, directory):
        self.name, self.directory = name, Path(directory)
        self.trace = str(self.directory / "run.jsonl")
        self.words = self.output = self.exit_code = None
        self.random = random.Random(name)  # for checks that sample, such as a time to inspect

    def rerun(self, *options):
        """Repeats the run with further options, such as --format junit.  Not for recordings."""
        return ringleader(self.words[0], *options, *self.words[1:], cwd=self.directory)

    @functools.cached_property
    def result(self):
        """Returns the run's JSON result.  Its `t_us` is when it ended, which may be after its last event."""
        return json.loads(self.rerun("--format", "json").stdout)["runs"][0]

    def execute(self, scenario, words):
        (self.directory / "random.ring").write_text(scenario)
        self.words = ["run", "random.ring", "--engine", "sim", *map(str, words)]
        done = self.rerun("--trace", "run.jsonl")
        if done.returncode not in (0, 1, 3):
            raise RuntimeError(f"{self.name}: {shlex.join(self.words)}\n{scenario}{done.stdout}{done.stderr}")
        self.output, self.exit_code = done.stdout, done.returncode


# ---- random scenarios ----


def some_nodes(rng, names):
    if rng.random() < 0.5:
        return rng.choice(["leader"] * 6 + ["follower", "next", "others", "all"] + ["minority"] * (len(names) > 2))
    return " ".join(sorted(rng.sample(names, rng.choice([1, 1, 1, 2]))))


def partition(rng, names):
    if len(names) > 2 and rng.random() < 0.4:
        return "partition minority | majority"
    mixed = rng.sample(names, len(names))
    borders = sorted(rng.sample(range(1, len(names)), min(len(names) - 1, rng.choice([1, 1, 2]))))
    return "partition " + " | ".join(" ".join(mixed[a:b]) for a, b in zip([0] + borders, borders + [None]))


def fault(rng, names, of_programs):
    """Returns a random fault statement, and the one that undoes it or None."""
    who, (one, other) = some_nodes(rng, names), rng.sample(names, 2)
    link = rng.choice(["", f" {one} > {other}"])
    choices = [
        (6, f"kill {who}", rng.choice(["revive all", "revive all", f"revive {one}"])),
        (3, f"pause {who}", rng.choice(["resume all", "resume all", f"resume {one}"])),
        (3, f"isolate {who}", "heal"),
        (4, partition(rng, names), rng.choice(["heal", "heal", f"heal {one} {other}"])),
        (1, f"cut {one} {other}", f"heal {one} {other}"),
        (2, f"cut {one} > {other}", "heal"),
        (1, rng.choice(["cut leader > follower", "cut follower > leader", "cut leader follower"]), "heal"),
        (1, "resign leader", None),
        (1, f"delay {rng.choice([5, 40, 300])}ms{link}", f"delay 0ms{link}"),
        (1, f"loss {rng.choice([10, 50, 100])}{link}", f"loss 0{link}"),
        (0.5, f"duplicate 30{link}", f"duplicate 0{link}"),
        (0.5, f"reorder 30{link}", f"reorder 0{link}"),
        (1, f"drift {one} {rng.choice([-400000, -9000, 9000, 400000])}", f"drift {one} 0"),
        (0.3, "note something else", None),
    ]
    if of_programs:
        choices += [
            (1, f"kill {who} mid-answer", "revive all"),
            (0.5, f"crash {who}", "revive all"),
            (1, f"wipe {who}", "revive all"),
            (0.7, f"clock {who} {rng.choice(['+1h', '-90s', '+250ms'])}", "clock all resync"),
            (1, f"disk {who} hangs", "disk all works"),
            (0.5, f"disk {who} slow 80ms", "disk all works"),
            (1, f'tell {one} {{"type":"stand"}}', None),
        ]
    else:
        choices += [(1, "pause leader before-write", "resume all")]
    return rng.choices(choices, [weight for weight, *_ in choices])[0][1:]


def fault_or_hold(rng, names, of_programs):
    """Like fault(), but half of the faults hold links.  Some repairs immediately cut or hold a link again."""
    if rng.random() < 0.5:
        return fault(rng, names, of_programs)

    one, other = rng.sample(names, 2)
    links = rng.choice([f"{one} all", f"all > {one}", f"{one} {other}", f"{one} > {other}", "leader > others"])
    repair = rng.choice(["heal", f"heal {one} {other}", f"heal {one} all"])
    rerun = rng.choice(["", "", f"\n+0s cut {one} > {other}", f"\n+0s hold {one} {other}"])
    return f"hold {links}", repair + rerun


def scenario(rng, nodes, of_programs, random_fault=fault):
    names = list("ABCDEFGHIJ"[:nodes])
    lines, repairs = [f"nodes {nodes}"], []

    def add(statement):
        lines.append(f"+{rng.choice([0, 0, 3, 30, 150, 400, 700, 700, 1300]) * rng.randint(70, 130) * 10}us {statement}")

    if rng.random() < 0.85:
        lines.append("0s expect leader within 3s")
    for _ in range(rng.choice([1, 1, 2, 2, 3, 4, 6, 9])):
        statement, repair = random_fault(rng, names, of_programs)
        add(statement)
        repairs += [repair] if repair else []
        if rng.random() < 0.25:
            add("expect " + rng.choice(["leader within 1s", "agreement within 1s", "no leader within 500ms",
                                         "leader for 300ms", f"leader {rng.choice(names)} within 300ms"]))
        while repairs and rng.random() < 0.5:
            add(repairs.pop(rng.randrange(len(repairs))))
    lines.append(f"+{rng.choice([100, 900, 2000])}ms note the end")
    return "\n".join(lines) + "\n"


# ---- the kinds of runs ----


def run_built_in(run, seed):
    rng = run.random
    words = ["--seed", seed, "--quorum", rng.choice(["active", "active", "majority", "majority", "none"])]
    if rng.random() < 0.3:
        words += ["--break", rng.choice(BROKEN_RULES)]
    if rng.random() < 0.15:
        words += ["--max-downtime", rng.choice(["200ms", "1s"])]
    run.execute(scenario(rng, rng.choice([2, 3, 3, 3, 4, 5, 5, 6, 7, 10]), False), words)


def run_program(run, seed, command, nodes, random_fault=fault):
    rng = run.random
    words = ["--seed", seed]
    for option, values in ("--recover", ["500ms", "2s"]), ("--overlap", ["100ms", "1s"]), ("--max-downtime", ["400ms"]):
        if rng.random() < 0.25:
            words += [option, rng.choice(values)]
    run.execute(scenario(rng, nodes, True, random_fault), words + ["--", *command])


def compile_nodes(directory):
    """Builds fickle.c into a directory, which must be the parent of the runs' directories."""
    subprocess.run(["cc", "-o", Path(directory) / "fickle", HERE / "fickle.c"], check=True)


def run_fickle(run, seed):
    run_program(run, seed, ["../fickle", seed], run.random.choice([2, 3, 3, 4, 5, 7]))


def run_held(run, seed):
    run_program(run, seed, ["../fickle", seed], run.random.choice([2, 3, 3, 4, 5]), fault_or_hold)


def run_python(run, seed):
    reports = [["python3", path] for path in sorted((ROOT / "tests/data/nodes/reports").glob("*.py"))]
    commands = [[name] for name in PROGRAMS] + reports
    run_program(run, seed, commands[seed % len(commands)], run.random.choice([3, 3, 4]))


KINDS = {"built-in": run_built_in, "fickle": run_fickle, "held": run_held, "program": run_python}


def recordings():
    return sorted(path.name.removesuffix(".jsonl.gz") for path in (HERE / "recorded").glob("*.jsonl.gz"))


def make(name, directory):
    """Returns the Run of this name.  `directory` is new and empty."""
    run = Run(name, directory)
    kind, _, seed = name.partition(":")
    if kind in KINDS:
        KINDS[kind](run, int(seed))
    else:
        Path(run.trace).write_bytes(gzip.decompress((HERE / "recorded" / f"{name}.jsonl.gz").read_bytes()))
    return run
