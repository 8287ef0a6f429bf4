"""Checks the table, JSON and report of `run --with`.  Each configuration is rerun with each seed to get its trace."""
import json
import re

import reports
import runs
from metrics import METRICS, Metrics, metric_errors
from sentences import require
from situations import takeovers
from tap import summary_errors
from verdict import REASONS, has_failed

KEYS = {"failover": "failover_us", "downtime": "downtime_us", "split brain": "split_brain_us", "lost writes": "lost_writes"}
STAYED, NOT_REACHED = -1, 1 << 61  # Ranks of a failover that was not needed, and of one that never completed.


def percentile(values, percent):
    """With an even count, the median is the worse of the two middle values."""
    return sorted(values)[min(len(values) * percent // 100, len(values) - 1)]


class Trial:
    """One configuration with one seed.  `row` is its entry in JSON."""

    def __init__(self, run, row, read):
        self.row, self.cluster = row, read(run.trace)
        self.metrics = Metrics(self.cluster, run.result["t_us"])
        self.word = {0: "PASS", 1: "FAIL", 3: "INCONCLUSIVE"}[run.exit_code]
        self.numbers = re.search(r"^(?:PASS|FAIL|INCONCLUSIVE) .*\n +(.*)", run.output, flags=re.M)[1]

    def __repr__(self):
        return f"<{self.row['group']}, seed {self.row['seed']}: {self.numbers}>"

    def rank(self, name):
        """None if the number was not measured."""
        if name == "failover" and self.numbers.startswith(("no failover", "no new leader")):
            return STAYED if self.numbers.startswith("no failover") else NOT_REACHED
        summary = self.row["summary"]
        return NOT_REACHED + summary[KEYS[name]] if summary.get(name.replace(" ", "_") + "_goes_on") else summary[KEYS[name]]

    def has_cell(self, name, cell):
        metrics, span = self.metrics, cell.removesuffix("+")
        goes_on = {"downtime": metrics.is_certainly_down, "split brain": metrics.is_certainly_split}.get(name, bool)()
        if span != cell:
            return METRICS.verdict(f"{name} {span} (ongoing when the run ended)", metrics)
        if cell == "0":
            return self.rank(name) == 0 and not goes_on
        return METRICS.verdict("no failover" if cell == "none" else f"{name} {cell}", metrics) and not goes_on

    def errors(self):
        yield from require((self.word == "FAIL") == has_failed(self.cluster) and (self.row["exit"] == 0) == (self.word == "PASS"), "holds", self)
        yield from REASONS.errors(self.row["reason"], self.metrics)
        yield from summary_errors(self.row["summary"], self.metrics)
        yield from metric_errors(self.numbers, self.metrics)
        for key, value in ("claim_overlap_us", self.metrics.claimed_us()), ("elections", len(takeovers(self.cluster))):
            yield from require(self.row[key] == value, f"{key}: {self.row[key]}", (value, self))


def measured(trials, name):
    return [trial for trial in trials if trial.rank(name) is not None]


def is_cell(trials, name, cell, percent):
    ranked = measured(trials, name)
    if cell == "-" or not ranked:
        return cell == "-" and not ranked
    rank = percentile([trial.rank(name) for trial in ranked], percent)
    return any(trial.has_cell(name, cell) for trial in ranked if trial.rank(name) == rank)


def shown(trials):
    """Finds the first trial with the worst verdict."""
    return min(trials, key=lambda trial: ["FAIL", "INCONCLUSIVE", "PASS"].index(trial.word))


def counts(trials):
    words = [trial.word for trial in trials]
    return f"{words.count('PASS')} passed, {words.count('FAIL')} failed"


def row_errors(trials, cells, percent):
    """A column in which nothing was measured is left out."""
    for name in KEYS:
        yield from require(is_cell(trials, name, cells.get(name, "-"), percent), f"p{percent} of {name}: {cells}", trials)
    yield from require(cells.get("verdict") in (None, shown(trials).word), f"verdict: {cells}", trials)


def table_errors(lines, table):
    """Checks the rows of the terminal or of the report, and the counts below them."""
    headings, labels = [], []
    for line in lines:
        label, *cells = re.split(r" \| |  +", line.strip("| "))
        if label == "configuration":
            headings = cells
        elif label in table:
            labels.append(label)
            yield from row_errors(table[label], dict(zip(headings, cells)), 50)
        elif label.startswith("worst of"):
            yield from require(label == f"worst of {len(table[labels[-1]])}", label, table)
            yield from row_errors(table[labels[-1]], dict(zip(headings, cells)), 100)
        elif match := re.match(r"(\w+) +(\S+): (\d+ passed, \d+ failed)", line):
            yield from require((match[1], match[3]) == (shown(table[match[2]]).word, counts(table[match[2]])), line, table)

    yield from require(labels == list(table), "the rows", labels)


def section_errors(text, trials, until_us):
    trial = shown(trials)
    yield from require(reports.plain_text(text).splitlines()[0] == trial.row["name"], "the heading", trial)
    yield from metric_errors(re.search(r"^(?:failover|no) .*", reports.plain_text(text), flags=re.M)[0], trial.metrics)
    yield from reports.markdown_errors(reports.with_headings(text), trial.metrics, until_us)


def report_errors(directory, table):
    markdown, page = ((directory / name).read_text("utf-8") for name in ("report.md", "report.html"))
    overview, *sections = re.split(r"^### ", markdown, flags=re.M)
    yield from require(counts(sum(table.values(), [])) in overview, "the counts", table)
    yield from table_errors(reports.plain_text(overview).splitlines(), table)

    until_us = max(shown(trials).metrics.now_us for trials in table.values())
    for trials, text, part in zip(table.values(), sections, page.split("<h2")[1:], strict=True):
        yield from section_errors(text, trials, until_us)
        yield from reports.html_errors(part, text, shown(trials).metrics)
    yield from reports.row_errors(page, overview)


def random_comparison(rng, seed):
    """Returns a scenario, the settings of its configurations, and the node arguments."""
    if seed % 2:
        settings = ["quorum=active", "quorum=majority", "quorum=none", "max-downtime=300ms", "hop=4ms", "break=" + rng.choice(runs.BROKEN_RULES)]
        return runs.scenario(rng, rng.choice([2, 3, 3, 4, 5]), False), rng.sample(settings, 2), []
    settings = ["hop=5ms", "hop=20ms", "recover=500ms", "overlap=1s", "max-downtime=400ms"]
    return runs.scenario(rng, rng.choice([2, 3, 3, 4]), True), rng.sample(settings, 2), ["--", "../fickle", seed]


def check(run, seed, read):
    scenario, labels, program = random_comparison(run.random, seed)
    count = run.random.choice([1, 1, 2, 3, 4])
    (run.directory / "random.ring").write_text(scenario)

    def compare(*options):
        return runs.ringleader("run", "random.ring", "--engine", "sim", "--seeds", f"{seed}..{seed + count - 1}", *options,
                               *(word for label in labels for word in ("--with", label)), *program, cwd=run.directory).stdout

    rows, table = json.loads(compare("--format", "json"))["runs"], {label: [] for label in labels}
    for row in rows:
        option = ["--set", row["group"]] if row["group"].startswith("hop") else ["--" + row["group"]]
        alone = runs.Run(run.name, run.directory)
        alone.execute(scenario, ["--seed", row["seed"], *option, *program])
        table[row["group"]].append(Trial(alone, row, read))
        yield from table[row["group"]][-1].errors()

    yield from table_errors(compare("--report", "report.md", "--report", "report.html").splitlines(), table)
    yield from report_errors(run.directory, table)
