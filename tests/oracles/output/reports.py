"""Checks the Markdown and HTML reports of `run` and `explain`: verdict, metrics, tables and timelines."""
import html
import re

import runs
import incident
from events import event_errors
from metrics import METRICS, Metrics, may_commit, must_commit
from sentences import TRUE, Sentences, is_at, matches_duration, nodes_in, require, span_range
from verdict import OF_CLIENTS, REASONS, has_failed, writes_are_lost
from cluster import window

WRITES_PER_CLIENT = 10  # a second


def runs_as(role):
    return lambda snapshot, name: snapshot.node[name].status == "up" and snapshot.node[name].role == role


def has_word(word):
    return lambda snapshot, name: snapshot.node[name].word == word


def is_cut_cleanly(snapshot):
    return bool(snapshot.cuts) and all((other in snapshot.side(name)) == snapshot.reaches(name, other)
                                     for name in snapshot.node for other in snapshot.node)


# Legend text, Markdown character, and the predicate for a lane.
LANE_STATES = [
    ("leader", "█", lambda m, name: name in may_commit(m)),
    ("claims to lead, but cannot act", "▒", lambda m, name: name in m.claimants() - must_commit(m)),
    ("candidate", "c", runs_as("candidate")),
    ("pre-candidate", "p", lambda m, name: m.node[name].polling),
    ("follower", "─", runs_as("follower")),
    ("starting", "·", has_word("starting")),
    ("role unknown", "?", has_word("unknown")),
    ("paused", "Z", lambda m, name: name in m.paused()),
    ("down", "X", lambda m, name: m.is_down(name)),
    ("changes too fast to draw", "~", TRUE),
    ("partition", "/", lambda m, _: is_cut_cleanly(m) and not m.held),
    ("some links are cut", "\\", lambda m, _: m.cuts and not is_cut_cleanly(m) and not m.held),
    ("some links are held", "‖", lambda m, _: m.held),
    ("downtime", "░", lambda m, _: m.cluster.has_clients or not must_commit(m)),
    ("split brain", "#", lambda m, _: m.cluster.has_clients or len(may_commit(m)) > 1),
]
BY_WORDS = {words: test for words, _, test in LANE_STATES}
BY_GLYPH = {glyph: test for _, glyph, test in LANE_STATES}


def band_errors(title, metrics):
    """Checks the title of an HTML band, which must be true throughout the band."""
    name, words, term, sides, begin, end = re.fullmatch(
        r"(?:(\w): )?(.*?)(?:, term (\d+))?(?:: ([A-J |]+))?, from ([\d.]+) s to ([\d.]+) s", title).groups()
    from_us, until_us = window(begin)[1] + 1, window(end)[0] - 1
    snapshots = {snapshot.t_us: snapshot for snapshot in metrics.cluster.during(from_us, until_us)}.values() if from_us < until_us else []
    yield from require(all(BY_WORDS[words](snapshot, name) and term in (None, str(name and snapshot.node[name].lease_term)) and
                           (not sides or set(map(nodes_in, sides.split("|"))) == snapshot.sides()) for snapshot in snapshots), title)
    if words == "downtime" and metrics.cluster.has_clients:
        yield from require(any(is_at(begin, from_us) for from_us, _ in metrics.write_outages()), title)


def ascii_timeline_errors(sketch, from_us, until_us, cluster):
    """Checks a Markdown timeline.  Each character must be true at some time in its own or an adjacent column."""
    columns = len(re.search(r"^ {14}([─┬]+)$", sketch, flags=re.M)[1])
    width_us = (until_us - from_us) / columns
    for name, cells in re.findall(r"^[ -] +([A-J]|network|downtime|split brain) (.*)", sketch, flags=re.M):
        for interval in re.finditer(r"(\S)\1*", cells):
            for column in {interval.start(), sum(interval.span()) // 2, interval.end() - 1}:
                snapshots = cluster.during(max(int(from_us + (column - 1) * width_us) - 1000, 0), int(from_us + (column + 2) * width_us) + 1000)
                yield from require(any(BY_GLYPH[interval[1]](snapshot, name) for snapshot in snapshots), f"{interval[1]} in column {column} of {name}", sketch)

    for printed, label in re.findall(r"^[ -] \w +(\d+\.\d{3}) s  (.*)", sketch, flags=re.M):
        violated = re.fullmatch(r"([a-z ]+) violated", label)
        if violated:
            yield from require(any(event["detail"].startswith(violated[1] + ":") for event in cluster.events_at(printed, "violation")), label)
        elif label == "expectation not met":
            yield from require(any(not event["met"] for event in cluster.events_at(printed, "expect")), label)
        else:
            yield from event_errors(cluster, printed, label)

    for rate in re.findall(r"up to (\d+) acknowledged writes per second", sketch):
        clients = len(cluster.with_client()) + bool(cluster.header.get("external_client"))
        yield from require(int(rate) <= WRITES_PER_CLIENT * clients, f"up to {rate} writes per second")


# The text for each effect of a command, and the event that each affected node must have.
EFFECTS = {"stopped immediately": "stop", "lost power": "stop", "started again": "start", "paused": "pause", "continued": "resume"}
EFFECT_EVENTS = {"kill": "stop", "revive": "start", "pause": "pause", "resume": "resume"}


def effect_errors(printed, text, effect, cluster):
    """Checks the description of a command's effect."""
    first_us, last_us = window(printed)
    word, _, names = text.partition(" ")
    is_later = "before-write" in text or "mid-answer" in text or cluster.subject == "system"
    match = re.match(rf"([A-J]\b.*?) ({'|'.join(EFFECTS)})", effect)
    for name in nodes_in(match[1]) if match else ():
        found = cluster.of(EFFECTS[match[2]], node=name, from_us=first_us, until_us=cluster.end_us if is_later else last_us)
        yield from require(found, effect, printed)
    if effect == "This had no effect." and word in EFFECT_EVENTS:
        alike = [event for event in cluster.events_at(printed, "command") if event["text"].startswith(word)]
        found = [event for event in cluster.events_at(printed, EFFECT_EVENTS[word]) if event["node"] in nodes_in(names) and
                 event["seq"] > alike[0]["seq"]]
        yield from require(len(alike) > 1 or not found, effect, printed)
    for name in nodes_in(effect.partition("manager or server of ")[2]):
        before = cluster.before(next(event["seq"] for event in cluster.events_at(printed, "command") if event["text"].startswith(word)))
        yield from require(before.component(name, "manager") or before.component(name, "server"), effect, printed)
    if "kept running" in effect:
        yield from require(cluster.ever(printed, lambda snapshot: nodes_in(names) <= snapshot.running()), effect, printed)
    for name in re.findall(r"([A-J]) \(the leader\)", effect):
        yield from require(cluster.ever(printed, lambda snapshot: name in snapshot.leaders()), effect, printed)
    for amount in re.findall(r"^(?:disk .* slow|delay) ([1-9]\d*)ms(?!.*not met)", text):
        yield from require(re.search(rf"\b{amount}(\.0)? ms (longer|for each sync to disk)\.", effect), effect, text)


def metric_cell_errors(title, value, metrics):
    name = title.lower().removesuffix(" time")
    if name == "lost writes" and " of " in value:
        yield from require(writes_are_lost(metrics, *value.split(" of ")), f"{title}: {value}")
    elif name == "split brain" and value == "0 s":
        yield from require(metrics.split_brain()[0] == 0 and len(metrics.claimants()) > 1, f"{title}: {value}")
    else:
        text = value if value.startswith("no ") else value.replace("none", f"no {name}") if "none" in value else f"{name} {value}"
        yield from METRICS.errors(text, metrics)


PARAGRAPHS = Sentences(
    (r"Two (nodes|sides) claimed to lead for <span>\. .*",
     lambda m, who, span: matches_duration(span, m.claimed_us()) and (who == "sides") == m.cluster.has_many_leaders),
    (r"Each node's role was polled .* late\.", lambda m: m.cluster.subject == "system"),
    (r"Each node's role was polled .* failover .*longer than the downtime\.", lambda m: m.reported.get("Failover time", 0) >= m.reported.get("Downtime", 0) > 0),
    (r"This test ran <count> nodes .*", lambda m, count: int(count) == len(m.cluster.names)),
    *OF_CLIENTS,
)


def plain_text(text):
    """Strips markup and code blocks."""
    return html.unescape(re.sub(r"\*\*|</?sub>|\\(?=[^\w\s|\\])", "", re.sub(r"```.*?```", "", text, flags=re.S)))


def with_headings(text):
    """Rewrites the headings of a run embedded in a larger report to those of a standalone report."""
    return text.replace("| Time | Command", "# What was done\n| Time | Command").replace("| Time | What", "# Incident summary\n| Time | What")


def line_errors(text, metrics):
    cluster, section = metrics.cluster, ""
    metrics.reported = {}
    for line in plain_text(text).splitlines():
        cells = [cell.strip().replace("\\|", "|") for cell in re.split(r"(?<!\\)\|", line)[1:-1]]
        verdict = re.fullmatch(r"> \S+ (PASS|FAIL|INCONCLUSIVE) (.*)", line)
        if line.startswith("#"):
            section = line.lstrip("# ")
        elif verdict:
            yield from require((verdict[1] == "FAIL") == has_failed(cluster), verdict[1])
            yield from REASONS.errors(verdict[2], metrics)
        elif cells and cells[0] in ("Failover time", "Downtime", "Split brain", "Lost writes"):
            yield from metric_cell_errors(*cells[:2], metrics)
            if re.fullmatch(r"[\d.]+ m?s", cells[1]):
                metrics.reported[cells[0]] = span_range(cells[1])[0]
        elif section == "What was done" and cells and cells[0].endswith(" s"):
            yield from event_errors(cluster, cells[0][:-2], cells[1])
            yield from effect_errors(cells[0][:-2], cells[1], "".join(cells[2:]), cluster)
        elif section == "Incident summary" and cells and cells[0].endswith(" s"):
            yield from filter(None, [incident.sentence_error(cluster, cells[1].partition(" (the resource is")[0], *window(cells[0][:-2]))])
        elif PARAGRAPHS.verdict(line, metrics) is not None:
            yield from PARAGRAPHS.errors(line, metrics)


def markdown_errors(text, metrics, until_us=None):
    """The timeline reaches to until_us, or else to the end of the run."""
    yield from line_errors(text, metrics)
    if metrics.claimed_us() > 0 and metrics.split_brain()[1] == 0:
        yield from require("claimed to lead" in plain_text(text).split("### Timeline")[0], "no split brain, and no word of two leaders")
    yield from timeline_errors(text, metrics.cluster, until_us or metrics.now_us)


def timeline_errors(text, cluster, until_us):
    for begin, end, sketch in re.findall(r"(?:Close-up: ([\d.]+) s to ([\d.]+) s\n\n)?```diff\n(.*?)```", text, flags=re.S):
        span_us = (window(begin)[0], window(end)[0]) if begin else (0, until_us * 1.01)
        yield from ascii_timeline_errors(sketch, *span_us, cluster)


def html_errors(text, markdown, metrics):
    for title in set(re.findall(r"<title>([^<]*, from [^<]*)</title>", text)):
        yield from band_errors(html.unescape(title), metrics)

    yield from row_errors(text, markdown, r"(?:\d|[A-Z]\w+ ?\w* \| \*\*)")


def row_errors(text, markdown, beginning=""):
    """Both formats come from one document, so these rows must have the same text in both."""
    words = re.sub(r"\W", "", html.unescape(re.sub(r"<[^>]*>", "", text)))
    for row in re.findall(rf"^\| {beginning}.*", markdown, flags=re.M):
        for cell in row.split(" | "):
            yield from require(re.sub(r"\W", "", html.unescape(cell)) in words, cell, "is not in the HTML")


def check(run, cluster):
    options = ["--report", "report.md", "--report", "report.html"]
    if run.words and run.random.random() < 0.7:
        run.rerun("-q", *options)
        metrics = Metrics(cluster, run.result["t_us"])
    else:
        runs.ringleader("explain", run.trace, *options, cwd=run.directory)
        metrics = Metrics(cluster, cluster.length_us)

    markdown = (run.directory / "report.md").read_text("utf-8")
    yield from markdown_errors(markdown, metrics)
    yield from html_errors((run.directory / "report.html").read_text("utf-8"), markdown, metrics)
