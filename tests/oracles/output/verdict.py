"""Checks the verdict of `run` and `explain`, as text, JSON and JUnit."""
import itertools
import json
import re
import xml.etree.ElementTree as xml

import runs
from events import OUTAGE, outage_began, described_by
from metrics import METRICS, Metrics, may_commit, metric_errors, must_commit
from sentences import TRUE, Sentences, among, is_at, matches_duration, number, require

BREACHES = {
    "two nodes led in the same term": "S1",
    "two nodes were leader at the same time": "S2",
    "a node voted twice, or a term went backwards": "S3",
    "a node led without the votes of a quorum": "S4",
    "a lease outlasted the votes for it": "S5",
    "a node followed a node that was not the leader": "S6",
    "fencing did not stop a stale write": "S8",
    "the cluster did not recover in time": "L1",
    "the first election took too long": "L2",
    "a healthy leader was deposed": "L3",
    "reads were stale for longer than the limit": "R1",
    "the cluster did not elect its first leader in time": "O1",
}


def expectations(metrics, met):
    return [event for event in metrics.cluster.of("expect") if event["met"] == met]


def unmet_lines(cluster):
    """A fault that matches no node also has such an event, but is not a failure."""
    return [event["line"] for event in cluster.of("expect") if not event["met"] and not event.get("unexecuted")]


def violates(metrics, name):
    return any(event["property"] == name for event in metrics.cluster.violations)


def is_longest_outage(metrics, span):
    if metrics.cluster.has_clients:
        return any(matches_duration(span, until_us - from_us) for from_us, until_us in metrics.write_outages())
    return matches_duration(span, metrics.longest_us(lambda m: not may_commit(m)), metrics.longest_us(lambda m: not must_commit(m)))


def were_split(metrics, names):
    if metrics.cluster.has_clients:
        return among(names, metrics.leaders()) and metrics.split_brain()[1] > 0
    return any(among(names, snapshot.acting()) for snapshot in metrics.snapshots if len(may_commit(snapshot)) > 1)


def writes_are_lost(metrics, lost, acknowledged):
    return ((0 if lost == "none" else number(lost)) == metrics.lost and number(acknowledged) == metrics.acknowledged and
            metrics.is_read_back())


def are_the_downtimes(metrics, listed):
    parts = [re.fullmatch(r"(at least )?(.+) (?:on ([A-J])|outside the cluster)", part).groups() for part in listed.split(", ")]
    external = [None] * bool(metrics.cluster.header.get("external_client"))
    return ([name for _, _, name in parts] == metrics.cluster.with_client() + external and
            any(span != "0 s" for _, span, _ in parts) and
            all(metrics.may_be_down(name) for goes_on, _, name in parts if goes_on) and
            all(matches_duration(span, *(metrics.downtime(name) if name else metrics.downtime())) for _, span, name in parts))


def are_the_stale_reads(metrics, count, span, client, server, began):
    total, longest = metrics.stale_reads()
    return (number(count) == total and (client, server) == (longest["node"], longest["server"]) and
            matches_duration(began, longest["from_us"]) and (not span or matches_duration(span, longest["until_us"] - longest["from_us"])))


# The sentences about each client.  A report begins the sentence with a capital, and adds another.
OF_CLIENTS = (
    (r"[Dd]owntime of each client: (.*?)(?:\. A .*)?",
     are_the_downtimes),
    (r"<count> (?:scattered )?stale read<s>(?:, for up to <span>)? \((?:one )?by (?:<node>'s|the external) client(?: from <node>)?, at <span>\)(?:\. A .*)?",
     are_the_stale_reads),
    (r"[Nn]o stale reads(?:\. A .*)?", lambda m: m.has_lookups() and m.is_read_back() and m.stale_reads()[0] == 0),
    (r"[Ss]tale reads not measured(?:\. A .*)?", lambda m: m.stale_reads()[0] == 0 and not (m.has_lookups() and m.is_read_back())),
)


def all_are_met(metrics, count):
    return number(count or "0") == len(expectations(metrics, True)) and not expectations(metrics, False)


REASONS = Sentences(
    (r"(?:<count> expectation<s> met, )?no violation", lambda m, count: all_are_met(m, count) and not m.cluster.violations),
    (r"(?:<count> expectation<s> met, )?(none|[\d,]+) of <count> acknowledged write<s> lost",
     lambda m, count, lost, acknowledged: (not count or all_are_met(m, count)) and writes_are_lost(m, lost, acknowledged)),
    (r"the expectation (?:on line |at .*:)<count>(?: and <count> more were| was) not met",
     lambda m, line, more: unmet_lines(m.cluster)[:1] == [int(line)] and
     len(expectations(m, False)) == 1 + int(more or 0)),
    (r"no violation, but no expectations were given",
     lambda m: all_are_met(m, None) and not m.cluster.violations and m.may_be_down()),
    (r"no leader was ever elected, and no expectations were given", lambda m: all_are_met(m, None) and m.first_us is None),
    (r"a fault had no target node", lambda m: expectations(m, False) and not has_failed(m.cluster)),
    (r"split brain of <nodes>", lambda m, names: violates(m, "S2") and were_split(m, names)),
    (r"an outage lasted longer than the limit of <span>",
     lambda m, limit: violates(m, "O1") and is_longest_outage(m, limit) and matches_duration(limit, m.cluster.header["max_downtime_us"])),
    (r"an outage of (at least )?<span> exceeded the limit of <span>",
     lambda m, goes_on, span, limit: is_longest_outage(m, span) and (not goes_on or m.may_be_down()) and
     matches_duration(limit, m.cluster.header["max_downtime_us"])),
    (r"no first leader was elected within <span>", lambda m, span: any(
        event["property"] == "O1" and matches_duration(span, event["t_us"] - 1) and (m.first_us is None or m.first_us >= event["t_us"])
        for event in m.cluster.violations)),
    (r"the cluster never elected its first leader", lambda m: m.first_us is None),
    (r"the program of node <node> (crashed or exited|violated the protocol)",
     lambda m, name, how: any(error.get("ended", False) == how.startswith("crashed") for error in m.cluster.of("error", node=name))),
    *((reason, lambda m, name=name: violates(m, name)) for reason, name in BREACHES.items()),
)


def is_violation(metrics, printed, detail, line):
    return any(event["detail"] == detail and is_at(printed, event.get("began_us", event["t_us"])) and
               (not line or int(line) - 1 in (event["seq"], event["cause_seq"])) for event in metrics.cluster.violations)


def shows_first_failure(metrics, amount, unit):
    failures = metrics.cluster.violations + expectations(metrics, False)
    late_us = float(amount) * (1000 if unit == "ms" else 1_000_000) - min(event["t_us"] for event in failures)
    return 0 <= late_us <= 1000.5


def are_the_counts(metrics, met, all_of_them, violations, events):
    cluster = metrics.cluster
    return ([int(met), int(violations), int(events)] == [len(expectations(metrics, True)), len(cluster.violations), len(cluster.events)] and
            int(all_of_them) >= sum(event["text"].startswith("expect") for event in cluster.of("expect")))


def are_the_claims(metrics, many, span, how):
    least_us = metrics.split_brain()[0]
    return (matches_duration(span, metrics.claimed_us()) and bool(many) == metrics.cluster.has_many_leaders and
            (not how or (least_us == 0 if how.startswith("but") else least_us < metrics.claimed_us())))


def is_the_setup(metrics, seed, count, printed):
    cluster = metrics.cluster
    return seed in (None, cluster.header["seed"]) and int(count) == len(cluster.names) and is_at(printed, metrics.now_us)


DETAILS = Sentences(
    (r" *\d+\.\d{3} s  .*| *\(.* omitted: .*\)", TRUE),  # incident.py checks the summary
    (r"trace of .*?(?:, seed (\d+))?: <count> nodes, <time>", is_the_setup),
    (r"(?:\S+:\d+:1: )?violated at <time>: (.*?)(?: \(trace line <count>\))?", is_violation),
    (r"\S+:<count>:\d+: failed at <time>: .*",
     lambda m, line, printed: any(event["line"] == int(line) and is_at(printed, event["t_us"]) for event in expectations(m, False))),
    (r"\S+:<count>:1: failed in the recorded run: .*", lambda m, line: m.cluster.event(int(line) - 1).get("met") is False),
    (r"Saved in .* --at ([\d.]+)(ms|s)", shows_first_failure),
    (r"to repeat: .*|not checked: .*|\.\.\. and \d+ more", TRUE),
    (r"<count> of <count> expectations met, <count> violation<s>, \d+ election<s>, <count> event<s>, seed \d+", are_the_counts),
    (r"<count> failovers; the longest(?: after a fault)? is shown", lambda m, count: number(count) in map(len, m.failovers)),
    (r"longest outage (at least )?<span> " + OUTAGE,
     lambda m, goes_on, span, *began: is_longest_outage(m, span) and (not goes_on or m.may_be_down()) and outage_began(m, *began)),
    (r"(?:two nodes claimed to lead|(primaries were partitioned)) for <span>(?:, (but were not both|longer than both were) seen to acknowledge writes)?",
     are_the_claims),
    (r"warning: (`.*|[A-J]'s (?:manager|server) .*)", lambda m, text: text in map(described_by, m.cluster.of("action", "manager", "server"))),
    (r"writes: <count> acknowledged(?:, (none|[\d,]+) of them lost.*)?", lambda m, count, lost: writes_are_lost(m, lost or "none", count)),
    (r"(none|[\d,]+) of <count> acknowledged write<s> lost", writes_are_lost),
    *OF_CLIENTS,
    (r"`end` stopped the run early: .*", lambda m: bool(m.cluster.commands)),
    (r"The run ended without a leader\. .*", Metrics.leader_is_lost),
    (r"an election without a quorum has two leaders during a partition; .*", lambda m: m.claimed_us() > 0),
    (r"<nodes> never ran for leader; .*",
     lambda m, names: among(names, {name for name in m.cluster.names if all(now.node[name].role == "follower" for now in m.snapshots)})),
    (r"There were no clients \(--client\), .*", lambda m: m.acknowledged == 0),
    (r"no node reports its role; .*", lambda m: not m.cluster.of("role")),
)


def has_failed(cluster):
    return bool(cluster.violations) or bool(unmet_lines(cluster))


def line_errors(lines, metrics):
    for line in lines:
        if METRICS.verdict(line.split(" · ")[0], metrics) is not None:
            yield from metric_errors(line, metrics)
        else:
            yield from DETAILS.errors(line, metrics)


def term_errors(metrics):
    """Checks that violations of the rules for roles and terms are reported."""
    cluster = metrics.cluster
    if cluster.subject not in ("program", "system") or cluster.has_many_leaders:
        return

    limit_us = None if cluster.header.get("recover_assumed") else cluster.header.get("recover_us")
    for old, new in itertools.permutations(cluster.names, 2) if limit_us else ():
        def lingers(snapshot):
            terms = snapshot.node[old].lease_term, snapshot.node[new].lease_term
            return {old, new} <= snapshot.acting() and None not in terms and terms[0] < terms[1]

        if metrics.longest_us(lingers) > limit_us + 1:
            yield from require(violates(metrics, "L1") or violates(metrics, "S2"), f"{old} lingers beyond --recover")

    may_forget = cluster.header.get("no_durable_terms") or any(command.word in ("wipe", "disk", "call", "shutdown") for command in cluster.commands)
    for name in () if may_forget else cluster.names:
        reports = list(cluster.of("role", "stop", node=name))
        saved = 0
        for event, following in zip(reports, reports[1:] + reports[-1:]):
            if isinstance(event.get("term"), int) and event.get("role") not in (None, "starting", "unknown"):
                yield from require(event["term"] >= saved or violates(metrics, "S3"), f"the term of {name} falls")
                if cluster.subject == "program" or following["t_us"] > max(event["t_us"] + 500_000, metrics.ready_us):
                    saved = event["term"]


def text_errors(output, metrics):
    word, reason, rest = re.search(r"^(PASS|FAIL|INCONCLUSIVE) +\S+: (.*)\n((?:.*\n)*)", output, flags=re.M).groups()
    yield from require((word == "FAIL") == has_failed(metrics.cluster), word)
    yield from REASONS.errors(reason, metrics)
    if metrics.claimed_us() - metrics.split_brain()[1] >= 1_000_000:
        yield from require(re.match(r".*\n +(two nodes claimed|primaries were partitioned)", rest), "no word of two leaders below the numbers")
    yield from line_errors([line.removeprefix(" " * 6) for line in rest.splitlines()], metrics)


def json_errors(result, metrics):
    summary = result["summary"]
    yield from REASONS.errors(result["reason"], metrics)
    yield from line_errors(result["failures"], metrics)
    for key, (least_us, most_us) in ("downtime_us", metrics.downtime()), ("split_brain_us", metrics.split_brain()):
        yield from require(summary[key] is None or least_us <= summary[key] <= most_us, f"{key}: {summary[key]}", metrics)
    yield from require(summary["failover_us"] in metrics.failovers_us(), f"failover_us: {summary['failover_us']}")
    yield from require(summary.get("split_brain_goes_on") or not metrics.is_certainly_split(), "no split_brain_goes_on")
    yield from require(summary.get("downtime_goes_on") or not metrics.is_certainly_down(), "no downtime_goes_on")
    yield from require(summary["lost_writes"] in (None, metrics.lost), f"lost_writes: {summary['lost_writes']}")
    if not metrics.cluster.has_clients:
        return

    clients = result["clients"]
    for name, downtime_us in clients["downtime_us"].items():
        least_us, most_us = metrics.downtime(name)
        yield from require(least_us <= downtime_us <= most_us, f"downtime_us of {name}: {downtime_us}")
    yield from require(clients["stale_reads"] in (None, metrics.stale_reads()[0]), f"stale_reads: {clients['stale_reads']}")


def junit_errors(output, metrics):
    suite = xml.fromstring(output)
    failure = suite.find("testcase/failure")
    yield from require((failure is not None) == has_failed(metrics.cluster) == (suite.get("failures") == "1"), "<failure>")
    yield from require(round(float(suite.get("time")) * 1e6) == metrics.now_us, "time=" + suite.get("time"))
    if failure is not None:
        yield from REASONS.errors(failure.get("message"), metrics)
    for element in suite.find("testcase"):
        yield from line_errors((element.text or "").splitlines(), metrics)


def check(run, cluster):
    recorded = Metrics(cluster, cluster.length_us)
    yield from term_errors(recorded)
    yield from text_errors(runs.ringleader("explain", "-v", run.trace).stdout, recorded)
    if not run.words:
        yield from json_errors(json.loads(runs.ringleader("explain", "--format", "json", run.trace).stdout)["runs"][0], recorded)
        yield from junit_errors(runs.ringleader("explain", "--format", "junit", run.trace).stdout, recorded)
        return

    run_metrics = Metrics(cluster, run.result["t_us"])
    yield from text_errors(run.output, run_metrics)
    yield from json_errors(run.result, run_metrics)
    yield from junit_errors(run.rerun("--format", "junit").stdout, run_metrics)
