"""`sweep`: its failures, its coverage and its figures, as text and JSON and in its report.

It keeps the traces only of runs that fail.  So some seeds are swept first, and then the longest series of failing ones
again, of which everything is known."""
import itertools
import json
import re

import reports
import runs
import story
from compare import percentile
from events import violation_complaints
from measures import Measures, may_commit, surely_commit
from sentences import TRUE, Sentences, lasts, number, require
from situations import SITUATIONS, takeovers
from verdict import DETAILS
from world import window

SEEDS = 4
READINGS = (surely_commit, may_commit)


class Trial:
    """The run of a seed, which ends with its violation."""

    def __init__(self, world):
        self.world, self.seed, self.violation = world, world.header["seed"], world.violations[0]
        self.measures = measures = Measures(world, world.end_us)
        failovers_us = sorted(us for us in measures.failovers_us() if us is not None)
        outages_us = sorted(measures.longest_us(lambda m: not can_commit(m)) for can_commit in READINGS)

        # For each figure that the run may have, its least and most microseconds.
        self.range = {"failover": failovers_us[:1] + failovers_us[-1:]} if failovers_us else {}
        if measures.first_us is not None:
            self.range.update({"downtime": measures.downtime(), "split brain": measures.split_brain(), "longest outage": outages_us})

    def __repr__(self):
        return f"<seed {self.seed}: {self.range}>"

    def goes_on(self, name):
        """Whether it surely does at the end, and whether it may."""
        measures = self.measures
        if name == "split brain":
            return measures.is_surely_split(), measures.is_split()
        return name == "downtime" and measures.is_surely_down(), measures.leader_is_lost()

    def is_failure(self, faults, nodes, span):
        """Which commands are faults, and which only end them, is not in the trace."""
        faults_least = sum(command.word in ("kill", "partition", "isolate", "cut") for command in self.world.commands) // 2
        return (faults_least <= int(faults) and
                int(nodes) == len(self.world.names) and is_time(span, self.violation.get("began_us", self.violation["t_us"])))


def is_time(span, us):
    return lasts(span, us) if span[-2:] != "us" else int(span[:-2]) == us


class Sweep:
    """The original runs, and those that are told, which may be shrunk.  `trial` is the one that is being told."""

    def __init__(self, trials, told):
        self.trials, self.told, self.trial = trials, {trial.seed: trial for trial in told}, None

    def __repr__(self):
        return f"{self.trial or self.trials}"

    def tells(self, seed, detail=None):
        self.trial = self.told[seed]
        return detail in (None, self.trial.violation["detail"])

    def having(self, name):
        return [trial for trial in self.trials if name in trial.range]

    def is_percentile(self, name, span, percent):
        """A histogram keeps three digits."""
        least_us, most_us = (percentile([trial.range[name][end] for trial in self.having(name)] or [-1e9], percent) for end in (0, 1))
        return lasts(span, least_us, most_us)

    def is_worst(self, name, span, seed=None):
        least_us = max((trial.range[name][0] for trial in self.having(name)), default=0)
        return any(seed in (None, trial.seed) and lasts(span, *trial.range[name]) and trial.range[name][1] >= least_us
                   for trial in self.having(name))

    def is_spread(self, name, median, p99, worst, seed):
        return self.is_percentile(name, median, 50) and self.is_percentile(name, p99, 99) and self.is_worst(name, worst, seed)

    def goes_on_in(self, name, count):
        least, most = map(sum, zip(*(trial.goes_on(name) for trial in self.trials)))
        return least <= count <= most

    def all_first_leaders_stayed(self):
        elected = self.having("downtime")
        return elected and all(trial.measures.leader_stayed() for trial in elected)

    def has_figure(self, name, value, measured, goes_on, going_count):
        having, spread = self.having(name), re.fullmatch(r"p50 (.*), p99 (.*), worst (.*) \(seed (\d+)\)", value)
        if not self.goes_on_in(name, int(going_count or 1) if goes_on else 0):
            return False
        if value == "not measured" or value == "none" and name == "failover":
            return not having and (value != "none" or self.all_first_leaders_stayed())
        if len(having) != int(measured or len(self.trials)):
            return False
        if value == "none":
            return all(trial.range[name][0] == 0 for trial in having) and \
                not (name == "split brain" and any(trial.violation["property"] == "S2" for trial in having))
        return self.is_spread(name, *spread.groups()) if spread else all(lasts(value, *trial.range[name]) for trial in having)

    def has_row(self, title, median, p99, worst, seed, count):
        name = title.lower().removesuffix(" time")
        if int(count) != len(self.having(name)) or worst == "-":
            return [median, p99, worst, count] == ["-", "-", "-", "0"] and not self.having(name)
        return self.is_worst(name, worst, seed or None) if count == "1" else self.is_spread(name, median, p99, worst, seed or None)

    def has_totals(self, events, elections, span):
        worlds = [trial.world for trial in self.trials]
        return (number(events) == sum(len(world.events) for world in worlds) and lasts(span, sum(world.end_us for world in worlds)) and
                number(elections) == sum(len(takeovers(world)) for world in worlds))

    def has_extent(self, least, most, first, last):
        return (all(int(least) <= len(trial.world.names) <= int(most or least) for trial in self.trials) and
                [trial.seed for trial in self.trials] == [str(seed) for seed in range(int(first), int(last) + 1)])

    def are_all(self, *counts):
        return all(number(count) == len(self.trials) for count in counts)

    def has_situation(self, words, count):
        return sum(bool(SITUATIONS[words](trial.world)) for trial in self.trials) == int(count)


def is_told(sweep, printed, text):
    return not story.fault_of(sweep.trial.world, text, *window(printed))


SITUATION = "(" + "|".join(SITUATIONS) + ")"
AT = r"([\d.]+ ?(?:us|ms|s))"

TEXT = Sentences(
    (r"seed <count>: (.*)", Sweep.tells),
    (rf"  (?:shrunk to )?<count> fault<s> on <count> nodes, violated at {AT}", lambda s, *parts: s.trial.is_failure(*parts)),
    (r" +<time> s  (.*)", is_told),
    (r"  to repeat: ringleader sweep --seeds <count>\.\.\1 .*", lambda s, seed: seed == s.trial.seed),
    (r"  (?:to replay|scenario): +ringleader \w+ \w+/sweep-<count>\..*", lambda s, seed: seed == s.trial.seed),
    (r" +<count>  " + SITUATION, lambda s, count, words: s.has_situation(words, count)),
    (r"\d+ fault<s>, <count> event<s>, <count> election<s>, <span> of virtual time in .*", Sweep.has_totals),
    (r"(failover|downtime|split brain|longest outage): +([^;]*)(?:; measured in <count> run<s>)?"
     r"(; (?:one was )?still going on when the run ended)?(?:, in <count> run<s>)?", Sweep.has_figure),
    (r"<count> run<s> of <count>(?:\.\.<count>)? nodes, .*, seeds <count>\.\.<count>: <count> FAILED(?:; not checked: .*)?",
     lambda s, count, least, most, first, last, failed: s.are_all(count, failed) and s.has_extent(least, most, first, last)),
    (r"the numbers below are of the original .*|coverage .*| +\(.* left out: .*\)|after the last fault, a node had to lead .*", TRUE),
    (r"two nodes claim to lead: .*|slowest recovery after the last fault: .*", TRUE),
    (r"  ([a-zA-J].*)", lambda s, hint: DETAILS.verdict(hint, s.trial.measures)),
)

REPORT = Sentences(
    (r"> \S+ FAIL <count> of <count> run<s> failed\. Seed <count> violated (.*)",
     lambda s, failed, count, seed, detail: s.are_all(failed, count) and seed == s.trials[0].seed and s.tells(seed, detail)),
    (r"> \S+ FAIL (.*)", lambda s, detail: detail == s.trial.violation["detail"]),
    (r"### Seed <count>(?:, shrunk)?", Sweep.tells),
    (rf"The (?:shrunk )?run has <count> fault<s> on <count> nodes, and fails at {AT}\.", lambda s, *parts: s.trial.is_failure(*parts)),
    (r"The sweep has one run of <count>(?: to <count>)? nodes .*for each seed from <count> to <count>\.", Sweep.has_extent),
    (r"In <count> run<s>, the (.*) was still going on when the run ended\.", lambda s, count, name: s.goes_on_in(name, int(count))),
    (r"\| (Failover time|Downtime|Split brain|Lost writes) \| ([^|]*) \| ([^|]*) \| ([^|]*) \| (?:(\d*) \| )?<count> \|", Sweep.has_row),
    (r"\| <time> s \| (.*?)(?: \(the resource is .*)? \|", lambda s, printed, text: is_told(s, printed, text.replace("\\|", "|"))),
    (r"\| <count> \| <count> \| [\d,]+ \| <count> \| <count> \| <span> \| .* s \|",
     lambda s, count, failed, elections, events, span: s.are_all(count, failed) and s.has_totals(events, elections, span)),
    (r"\| <count> \| ([A-Z]\d .*) \| <count> \| \d+ \|", lambda s, seed, detail, nodes: s.tells(seed, detail) and int(nodes) == len(s.trial.world.names)),
    (rf"\| {SITUATION} \| <count> \|", Sweep.has_situation),
    (r"S2 \(single leader\) could not be checked, so .*", lambda s: all(trial.violation["property"] != "S2" for trial in s.trials)),
    (r"|#.*|</?details>.*|<!--.*|\|-.*|\| (?:In one run|Time|Runs|Situation|Seed) \|.*|- .*: .*", TRUE),
    (r"(?:The report was written|The rule|A run that fails|The times include|The axis shows|This scenario fails|This repeats|"
     r"Each seed simulates|A seed gives|This test (?:could|did) not check)\b.*", TRUE),
)


def report_complaints(folder, sweep):
    markdown, page = ((folder / name).read_text("utf-8") for name in ("report.md", "report.html"))
    for line in reports.plain_text(markdown).splitlines():
        yield from REPORT.complaints(line, sweep)
    yield from reports.row_complaints(page, markdown)

    for seed, text in re.findall(r"^### Seed (\d+)(.*?)(?=^### )", markdown, flags=re.M | re.S):
        yield from reports.timeline_complaints(text, sweep.told[seed].world, sweep.told[seed].world.end_us)
    for seed, part in re.findall(r"<h2[^>]*>Seed (\d+)(.*?)(?=<h2)", page, flags=re.S):
        yield from reports.html_complaints(part, "", sweep.told[seed].measures)


def json_complaints(result, sweep):
    for name, key in ("failover", "failover_us"), ("downtime", "downtime_us"), ("split brain", "split_brain_us"), ("longest outage", "outage_us"):
        figure, ranges = result[key], {trial.seed: trial.range[name] for trial in sweep.having(name)}
        yield from require(sum(count for _, count in figure["times"]) == len(ranges) and sweep.goes_on_in(name, figure.get("going_on", 0)),
                           f"{key}: {figure}", sweep)
        if figure["worst"]:
            least_us, most_us = ranges.get(figure["worst_seed"], (0, 0))
            yield from require(max(ranges.values(), default=[0])[0] <= figure["worst"] and least_us <= figure["worst"] <= most_us, f"{key}: {figure}", sweep)


def draw_options(draw, seed):
    """Options with which most runs fail, and not all at once."""
    if seed % 3 == 0:
        return ["-n", "2..4", "--max-outage", draw.choice(["200ms", "500ms", "1s"]), "--", "../fickle", seed]
    words = ["-n", draw.choice(["3", "2..5"]), "--quorum", draw.choice(["active", "majority", "majority", "none"])]
    words += ["--break", draw.choice(runs.BROKEN_RULES)] * (draw.random() < 0.4)
    return words + ["--max-outage", draw.choice(["150ms", "300ms", "700ms"])]


def check(run, seed, read):
    options = draw_options(run.random, seed)

    def sweep(seeds, *words):
        return runs.ringleader("sweep", "--seeds", f"{seeds[0]}..{seeds[-1]}", "-k", "-j", 1, *words, *options, cwd=run.folder).stdout

    def trials(seeds, folder):
        return [Trial(read(run.folder / folder / f"sweep-{each}.jsonl")) for each in seeds]

    seeds = range(seed * SEEDS, (seed + 1) * SEEDS)
    failing = {int(failure["seed"]) for failure in json.loads(sweep(seeds, "--no-shrink", "--out", "found", "--format", "json"))["failures"]}
    seeds = max((list(series) for fails, series in itertools.groupby(seeds, failing.__contains__) if fails), key=len, default=None)
    if not seeds:
        return

    original, shrinks = trials(seeds, "found"), run.random.random() < 0.4
    text = sweep(seeds, "--out", "told", "--report", "report.md", "--report", "report.html", *["--no-shrink"] * (not shrinks))
    about = Sweep(original, trials(seeds, "told") if shrinks else original)
    for before, after in zip(original, about.told.values()):
        yield from violation_complaints(after.world)
        yield from require(before.violation["property"] == after.violation["property"], "it still violates the same property", after)
    for line in text.splitlines():
        yield from TEXT.complaints(line, about)
    yield from report_complaints(run.folder, about)
    yield from json_complaints(json.loads(sweep(seeds, "--no-shrink", "--format", "json")), about)
