"""`compare`: its tables, its rows in JSON and CSV, and its report.

It keeps no traces, so each configuration is played again with each seed by `run`."""
import csv
import json
import re

import reports
import runs
from measures import NUMBERS, Measures, number_complaints
from sentences import TRUE, Sentences, lasts, require
from situations import takeovers
from tap import summary_complaints
from verdict import REASONS, has_failed

KEYS = {"failover": "failover_us", "downtime": "downtime_us", "split brain": "split_brain_us", "lost writes": "lost_writes"}
STAYED, NOT_COME = -1, 1 << 61  # how a failover is ranked that was not needed, and one that was still waited for


def percentile(values, percent):
    """By the nearest rank."""
    return sorted(values)[-(-len(values) * percent // 100) - 1]


class Trial:
    """One configuration with one seed.  `row` is what `compare` says about it in JSON."""

    def __init__(self, run, row, read):
        self.row, self.world = row, read(run.trace)
        self.measures = Measures(self.world, run.result["t_us"])
        self.word = {0: "PASS", 1: "FAIL", 3: "OPEN"}[run.exit_code]
        self.numbers = re.search(r"^(?:PASS|FAIL|OPEN) .*\n +(.*)", run.output, flags=re.M)[1]

    def __repr__(self):
        return f"<{self.row['world']}, seed {self.row['seed']}: {self.numbers}>"

    def rank(self, name):
        """None if the number was not measured."""
        if name == "failover" and self.numbers.startswith(("no failover", "no new leader")):
            return STAYED if self.numbers.startswith("no failover") else NOT_COME
        return self.row["summary"][KEYS[name]]

    def figures(self):
        """Those of -v, in the order of their columns."""
        world = self.world
        return {"first_leader_us": self.measures.first_us, "two_leaders_us": self.measures.claimed_us(),
                "elections": len(takeovers(world)), "messages": len(world.of("send")),
                "writes_refused": sum(not write["accepted"] for write in world.of("write"))}

    def has_cell(self, name, cell):
        measures, span = self.measures, cell.removesuffix("+")
        goes_on = {"downtime": measures.is_surely_down, "split brain": measures.is_surely_split}.get(name, bool)()
        if span != cell:
            return NUMBERS.verdict(f"{name} {span} (still going on when the run ended)", measures)
        if cell == "0":
            return self.rank(name) == 0 and not goes_on
        return NUMBERS.verdict("no failover" if cell == "none" else f"{name} {cell}", measures) and not goes_on

    def complaints(self):
        yield from require((self.word == "FAIL") == has_failed(self.world) and self.row["holds"] == (self.word == "PASS"), "holds", self)
        yield from REASONS.complaints(self.row["reason"], self.measures)
        yield from summary_complaints(self.row["summary"], self.measures)
        yield from number_complaints(self.numbers, self.measures)
        for key, value in self.figures().items():
            yield from require(self.row[key] == value, f"{key}: {self.row[key]}", (value, self))

        failures = [event.get("property") or f"line {event['line']}" for event in self.world.of("violation", "expect") if not event.get("met")]
        yield from require((self.row["wrong"] or None) == next(iter(failures), None), f"wrong: {self.row['wrong']}", self)


def measured(trials, name):
    return [trial for trial in trials if trial.rank(name) is not None]


def is_cell(trials, name, cell, percent):
    ranked = measured(trials, name)
    if cell == "-" or not ranked:
        return cell == "-" and len(ranked) < (1 if percent == 50 else 100)
    rank = percentile([trial.rank(name) for trial in ranked], percent)
    return any(trial.has_cell(name, cell) for trial in ranked if trial.rank(name) == rank)


def passing(trials):
    return sum(trial.word == "PASS" for trial in trials)


def row_complaints(trials, cells, percent):
    for name, cell in zip(KEYS, cells):
        yield from require(is_cell(trials, name, cell, percent), f"p{percent} of {name}: {cell}", trials)
    if percent == 50:
        yield from require(cells[4] == (f"{passing(trials)} of {len(trials)} pass" if trials[1:] else trials[0].word), cells[4], trials)


def figure_complaints(trials, cells):
    for key, cell in zip(trials[0].figures(), cells):
        median = percentile([NOT_COME if trial.figures()[key] is None else trial.figures()[key] for trial in trials], 50)
        yield from require(lasts(cell, median) if cell.endswith("s") else cell == ("none" if median == NOT_COME else str(median)),
                           f"{key}: {cell}", median)


def shown(trials):
    """The first that does not pass, or else the first."""
    return next((trial for trial in trials if trial.word != "PASS"), trials[0])


def is_first_failure(table, word, label, seed, reason):
    trial = shown(table[label])
    return trial.word == (word or trial.word) != "PASS" and trial.row["seed"] == seed and REASONS.verdict(reason, trial.measures)


def has_seeds(table, count, first=None, last=None):
    return all(len(trials) == int(count) and first in (None, trials[0].row["seed"]) and last in (None, trials[-1].row["seed"])
               for trials in table.values())


def has_differing_timers(table):
    return len({str(trials[0].world.header["timers_us"]) for trials in table.values()}) > 1


# They are about the table: the trials by the label of their configuration.
LINES = Sentences(
    (r"random, <count> seeds: <count> to <count>; each number is the median", has_seeds),
    (r"Each number is the median of <count> seeds\.", has_seeds),
    (r"(?:(FAIL|OPEN)  |- )(\S+), seed <count>: (.*)", is_first_failure),
    (r"(\S+): (.*) was measured in only <count> of <count> runs; the others are left out\.",
     lambda table, label, name, some, count: (len(measured(table[label], name)), len(table[label])) == (int(some), int(count))),
    (r"> \S+ <count> of <count> configurations passed\.",
     lambda table, some, count: (sum(passing(trials) == len(trials) for trials in table.values()), len(table)) == (int(some), int(count))),
    (r"## random in <count> configuration<s>", lambda table, count: int(count) == len(table)),
    (r"(?:This test ran <count> nodes .*)?Each configuration played the same scenario .*",
     lambda table, count: not count or all(len(trials[0].world.names) == int(count) for trials in table.values())),
    (r"The timers differ between the configurations, .*", has_differing_timers),
    (r"|random|configuration .*|\| Configuration .*|\|-.*| +first +two claim +writes|<!-- ringleader -->", TRUE),
    (r"-: not measured; .*|\+: still going on .*|`ringleader help .*|A configuration that fails .*", TRUE),
    (r"- (?:Failover time|Downtime|Split brain|Lost writes|\".*\"): .*", TRUE),
)


def table_complaints(lines, table):
    """The rows of the terminal or of the report, and the lines around them."""
    trials, has_figures = None, False
    for line in lines:
        label, *cells = re.split(r" \| |  +", line.strip("| "))
        has_figures |= "elections  messages" in line
        if label in table and cells:
            trials = table[label]
            yield from figure_complaints(trials, cells) if has_figures else row_complaints(trials, cells, 50)
        elif label.endswith("p99"):
            yield from row_complaints(trials, cells, 99)
        else:
            yield from LINES.complaints(line, table)


def csv_complaints(text, rows):
    for line, row in zip(csv.DictReader(text.splitlines()), rows, strict=True):
        for key, value in {**row, **row["summary"]}.items():
            cell = "" if value is None else value if isinstance(value, str) else json.dumps(value)
            yield from require(line.get(key, cell) == cell, f"{key} in the CSV", (line, row))


def section_complaints(text, trials, until_us):
    trial = shown(trials)
    yield from require(re.findall(r"Shown is seed (\d+), the first(.*?)\.", text) ==
                       [(trial.row["seed"], "" if trial.word == "PASS" else " that does not pass")] * (len(trials) > 1), "Shown is", trial)
    yield from number_complaints(re.search(r"^> .*\n\n(.*)", reports.plain_text(text), flags=re.M)[1], trial.measures)
    yield from reports.markdown_complaints(reports.with_headings(text), trial.measures, until_us)


def report_complaints(folder, table):
    markdown, page = ((folder / name).read_text("utf-8") for name in ("report.md", "report.html"))
    head, *sections = re.split(r"^### ", markdown, flags=re.M)
    overview, *parts = head.split("\n#### ")
    yield from table_complaints(reports.plain_text(overview).splitlines(), table)
    for part in parts:
        for label in re.findall(r"^This is the run of (\S+)\. ", reports.plain_text(part), flags=re.M):
            yield from reports.line_complaints("# " + part, shown(table[label]).measures)
        for line in re.findall(r"^The timers differ.*", part, flags=re.M):
            yield from LINES.complaints(line, table)

    until_us = max(shown(trials).measures.now_us for trials in table.values())
    for trials, text, part in zip(table.values(), sections[:-1], page.split("<h2")[1:-1], strict=True):
        yield from section_complaints(text, trials, until_us)
        yield from reports.html_complaints(part, text, shown(trials).measures)
    yield from reports.row_complaints(page, overview)


def draw_comparison(draw, seed):
    """Returns a scenario, the settings of its configurations, and the words for the nodes."""
    if seed % 2:
        settings = ["quorum=active", "quorum=majority", "quorum=none", "max-outage=300ms", "hop=4ms", "break=" + draw.choice(runs.BROKEN_RULES)]
        return runs.scenario(draw, draw.choice([2, 3, 3, 4, 5]), False), draw.sample(settings, 2), []
    settings = ["hop=5ms", "hop=20ms", "recover=500ms", "overlap=1s", "max-outage=400ms"]
    return runs.scenario(draw, draw.choice([2, 3, 3, 4]), True), draw.sample(settings, 2), ["--", "../fickle", seed]


def check(run, seed, read):
    scenario, labels, program = draw_comparison(run.random, seed)
    count = 101 if seed % 100 == 99 else run.random.choice([1, 1, 2, 3, 4])
    (run.folder / "random.ring").write_text(scenario)

    def compare(*options):
        return runs.ringleader("compare", "random.ring", "--seeds", f"{seed}..{seed + count - 1}", *options,
                               *(word for label in labels for word in ("--with", label)), *program, cwd=run.folder).stdout

    rows, table = json.loads(compare("--format", "json"))["runs"], {label: [] for label in labels}
    for row in rows:
        alone = runs.Run(run.name, run.folder)
        alone.play(scenario, ["--seed", row["seed"], *("--" + row["configuration"]).split("="), *program])
        table[row["configuration"]].append(Trial(alone, row, read))
        yield from table[row["configuration"]][-1].complaints()

    yield from csv_complaints(compare("--format", "csv"), rows)
    yield from table_complaints(compare("-v", "--report", "report.md", "--report", "report.html").splitlines(), table)
    yield from report_complaints(run.folder, table)
