"""The verdict of `run` and `explain`, as text, JSON and JUnit."""
import itertools
import json
import re
import xml.etree.ElementTree as xml

import runs
from events import OUTAGE, outage_began, told_by
from metrics import NUMBERS, Measures, may_commit, number_complaints, surely_commit
from sentences import TRUE, Sentences, among, is_at, lasts, number, require

BREACHES = {
    "two nodes led in the same term": "S1",
    "two nodes were leader at the same time": "S2",
    "a node voted twice, or a term went backwards": "S3",
    "a node led without the votes of a quorum": "S4",
    "a lease outlasted the votes for it": "S5",
    "a node followed one that was not the leader": "S6",
    "fencing did not stop a stale write": "S8",
    "the cluster did not recover in time": "L1",
    "the first election took too long": "L2",
    "a healthy leader was disturbed": "L3",
    "reads were stale for longer than the limit": "R1",
    "the cluster did not elect its first leader in time": "O1",
}


def expectations(measures, met):
    return [event for event in measures.world.of("expect") if event["met"] == met]


def unmet_lines(world):
    """A fault that finds no node has such an event, too, but fails nothing."""
    return [event["line"] for event in world.of("expect") if not event["met"] and not event.get("unplayed")]


def violates(measures, name):
    return any(event["property"] == name for event in measures.world.violations)


def is_longest_outage(measures, span):
    if measures.world.has_clients:
        return any(lasts(span, until_us - from_us) for from_us, until_us in measures.write_outages())
    return lasts(span, measures.longest_us(lambda m: not may_commit(m)), measures.longest_us(lambda m: not surely_commit(m)))


def were_split(measures, names):
    if measures.world.has_clients:
        return among(names, measures.leaders()) and measures.split_brain()[1] > 0
    return any(among(names, moment.acting()) for moment in measures.moments if len(may_commit(moment)) > 1)


def writes_are_lost(measures, lost, acknowledged):
    return ((0 if lost == "none" else number(lost)) == measures.lost and number(acknowledged) == measures.acknowledged and
            measures.is_read_back())


def are_the_downtimes(measures, listed):
    parts = [re.fullmatch(r"(.+) (?:on ([A-J])|outside the cluster)", part).groups() for part in listed.split(", ")]
    outside = [None] * bool(measures.world.header.get("outside_client"))
    return ([name for _, name in parts] == measures.world.with_client() + outside and
            any(span != "0 s" for span, _ in parts) and
            all(lasts(span, *(measures.downtime(name) if name else measures.downtime())) for span, name in parts))


def are_the_stale_reads(measures, count, span, client, server, began):
    total, longest = measures.stale_reads()
    return (number(count) == total and (client, server) == (longest["node"], longest["server"]) and
            lasts(began, longest["from_us"]) and (not span or lasts(span, longest["until_us"] - longest["from_us"])))


# What verdicts and reports say about each client.  A report begins the sentence with a capital, and adds another.
OF_CLIENTS = (
    (r"[Dd]owntime of each client: (.*?)(?:\. A .*)?",
     are_the_downtimes),
    (r"<count> (?:scattered )?stale read<s>(?:, for up to <span>)? \((?:one )?by (?:<node>'s|the outside) client(?: from <node>)?, at <span>\)(?:\. A .*)?",
     are_the_stale_reads),
    (r"[Nn]o stale reads(?:\. A .*)?", lambda m: m.has_lookups() and m.is_read_back() and m.stale_reads()[0] == 0),
    (r"[Ss]tale reads not measured(?:\. A .*)?", lambda m: m.stale_reads()[0] == 0 and not (m.has_lookups() and m.is_read_back())),
)


def all_are_met(measures, count):
    return number(count or "0") == len(expectations(measures, True)) and not expectations(measures, False)


REASONS = Sentences(
    (r"(?:<count> expectation<s> met, )?no violation", lambda m, count: all_are_met(m, count) and not m.world.violations),
    (r"(?:<count> expectation<s> met, )?(none|[\d,]+) of <count> acknowledged write<s> lost",
     lambda m, count, lost, acknowledged: (not count or all_are_met(m, count)) and writes_are_lost(m, lost, acknowledged)),
    (r"the expectation (?:in line |at .*:)<count>(?: and <count> more were| was) not met",
     lambda m, line, more: unmet_lines(m.world)[:1] == [int(line)] and
     len(expectations(m, False)) == 1 + int(more or 0)),
    (r"no violation, but no expectations were given",
     lambda m: all_are_met(m, None) and not m.world.violations and m.leader_is_lost()),
    (r"no node ever led, and no expectations were given", lambda m: all_are_met(m, None) and m.first_us is None),
    (r"a fault found no node to strike", lambda m: expectations(m, False) and not has_failed(m.world)),
    (r"split brain of <nodes>", lambda m, names: violates(m, "S2") and were_split(m, names)),
    (r"an outage lasted longer than the limit of <span>",
     lambda m, limit: violates(m, "O1") and is_longest_outage(m, limit) and lasts(limit, m.world.header["max_downtime_us"])),
    (r"an outage of <span> exceeded the limit of <span>",
     lambda m, span, limit: is_longest_outage(m, span) and lasts(limit, m.world.header["max_downtime_us"])),
    (r"no first leader was elected within <span>", lambda m, span: any(
        event["property"] == "O1" and lasts(span, event["t_us"] - 1) and (m.first_us is None or m.first_us >= event["t_us"])
        for event in m.world.violations)),
    (r"the cluster never elected its first leader", lambda m: m.first_us is None),
    (r"the program of node <node> (crashed or exited|broke the protocol)",
     lambda m, name, how: any(error.get("ended", False) == how.startswith("crashed") for error in m.world.of("error", node=name))),
    *((reason, lambda m, name=name: violates(m, name)) for reason, name in BREACHES.items()),
)


def is_violation(measures, printed, detail, line):
    return any(event["detail"] == detail and is_at(printed, event.get("began_us", event["t_us"])) and
               (not line or int(line) - 1 in (event["seq"], event["cause_seq"])) for event in measures.world.violations)


def shows_first_failure(measures, amount, unit):
    failures = measures.world.violations + expectations(measures, False)
    late_us = float(amount) * (1000 if unit == "ms" else 1_000_000) - min(event["t_us"] for event in failures)
    return 0 <= late_us <= 1000.5


def are_the_counts(measures, met, all_of_them, violations, events):
    world = measures.world
    return ([int(met), int(violations), int(events)] == [len(expectations(measures, True)), len(world.violations), len(world.events)] and
            int(all_of_them) >= sum(event["text"].startswith("expect") for event in world.of("expect")))


def are_the_claims(measures, many, span, how):
    least_us = measures.split_brain()[0]
    return (lasts(span, measures.claimed_us()) and bool(many) == measures.world.has_many_leaders and
            (not how or (least_us == 0 if how.startswith("but") else least_us < measures.claimed_us())))


def is_the_setup(measures, seed, count, printed):
    world = measures.world
    return seed in (None, world.header["seed"]) and int(count) == len(world.names) and is_at(printed, measures.now_us)


DETAILS = Sentences(
    (r" *\d+\.\d{3} s  .*| *\(.* left out: .*\)", TRUE),  # the story has a check of its own
    (r"trace of .*?(?:, seed (\d+))?: <count> nodes, <time>", is_the_setup),
    (r"(?:\S+:\d+:1: )?violated at <time>: (.*?)(?: \(trace line <count>\))?", is_violation),
    (r"\S+:<count>:\d+: failed at <time>: .*",
     lambda m, line, printed: any(event["line"] == int(line) and is_at(printed, event["t_us"]) for event in expectations(m, False))),
    (r"\S+:<count>:1: failed in the run: .*", lambda m, line: m.world.event(int(line) - 1).get("met") is False),
    (r"Kept in .* --at ([\d.]+)(ms|s)", shows_first_failure),
    (r"to repeat: .*|not checked: .*|\.\.\. and \d+ more", TRUE),
    (r"<count> of <count> expectations met, <count> violation<s>, \d+ election<s>, <count> event<s>, seed \d+", are_the_counts),
    (r"<count> failovers; the longest(?: after a fault)? is shown", lambda m, count: number(count) in map(len, m.failovers)),
    (r"longest outage <span> " + OUTAGE, lambda m, span, *began: is_longest_outage(m, span) and outage_began(m, *began)),
    (r"(?:two nodes claimed to lead|(primaries were apart)) for <span>(?:, (but were not both|longer than both were) seen to acknowledge writes)?",
     are_the_claims),
    (r"warning: (`.*|[A-J]'s (?:manager|server) .*)", lambda m, text: text in map(told_by, m.world.of("action", "manager", "server"))),
    (r"writes: <count> acknowledged(?:, (none|[\d,]+) of them lost.*)?", lambda m, count, lost: writes_are_lost(m, lost or "none", count)),
    (r"(none|[\d,]+) of <count> acknowledged write<s> lost", writes_are_lost),
    *OF_CLIENTS,
    (r"`end` cut the run short: .*", lambda m: bool(m.world.commands)),
    (r"The run ends without a leader\. .*", Measures.leader_is_lost),
    (r"an election without a quorum has two leaders while they cannot reach each other; .*", lambda m: m.claimed_us() > 0),
    (r"<nodes> never ran for leader; .*",
     lambda m, names: among(names, {name for name in m.world.names if all(now.node[name].role == "follower" for now in m.moments)})),
    (r"No client wrote, .*", lambda m: m.acknowledged == 0),
    (r"no node reports its role; .*", lambda m: not m.world.of("role")),
)


def has_failed(world):
    return bool(world.violations) or bool(unmet_lines(world))


def line_complaints(lines, measures):
    for line in lines:
        if NUMBERS.verdict(line.split(" · ")[0], measures) is not None:
            yield from number_complaints(line, measures)
        else:
            yield from DETAILS.complaints(line, measures)


def term_complaints(measures):
    """What must fail by the rules for roles and terms, however they were reported."""
    world = measures.world
    if world.subject not in ("program", "system") or world.has_many_leaders:
        return

    limit_us = None if world.header.get("recover_assumed") else world.header.get("recover_us")
    for old, new in itertools.permutations(world.names, 2) if limit_us else ():
        def lingers(moment):
            terms = moment.node[old].lease_term, moment.node[new].lease_term
            return {old, new} <= moment.acting() and None not in terms and terms[0] < terms[1]

        if measures.longest_us(lingers) > limit_us + 1:
            yield from require(violates(measures, "L1") or violates(measures, "S2"), f"{old} lingers beyond --recover")

    may_forget = world.header.get("no_durable_terms") or any(command.word in ("wipe", "disk", "call", "shutdown") for command in world.commands)
    for name in () if may_forget else world.names:
        reports = list(world.of("role", "stop", node=name))
        kept = 0
        for event, following in zip(reports, reports[1:] + reports[-1:]):
            if isinstance(event.get("term"), int) and event.get("role") not in (None, "starting", "unknown"):
                yield from require(event["term"] >= kept or violates(measures, "S3"), f"the term of {name} falls")
                if world.subject == "program" or following["t_us"] > max(event["t_us"] + 500_000, measures.ready_us):
                    kept = event["term"]


def text_complaints(output, measures):
    word, reason, rest = re.search(r"^(PASS|FAIL|OPEN) +\S+: (.*)\n((?:.*\n)*)", output, flags=re.M).groups()
    yield from require((word == "FAIL") == has_failed(measures.world), word)
    yield from REASONS.complaints(reason, measures)
    if measures.claimed_us() - measures.split_brain()[1] >= 1_000_000:
        yield from require(re.match(r".*\n +(two nodes claimed|primaries were apart)", rest), "no word of two leaders below the numbers")
    yield from line_complaints([line.removeprefix(" " * 6) for line in rest.splitlines()], measures)


def json_complaints(result, measures):
    summary = result["summary"]
    yield from REASONS.complaints(result["reason"], measures)
    yield from line_complaints(result["failures"], measures)
    for key, (least_us, most_us) in ("downtime_us", measures.downtime()), ("split_brain_us", measures.split_brain()):
        yield from require(summary[key] is None or least_us <= summary[key] <= most_us, f"{key}: {summary[key]}", measures)
    yield from require(summary["failover_us"] in measures.failovers_us(), f"failover_us: {summary['failover_us']}")
    yield from require(summary.get("split_brain_goes_on") or not measures.is_surely_split(), "no split_brain_goes_on")
    yield from require(summary.get("downtime_goes_on") or not measures.is_surely_down(), "no downtime_goes_on")
    yield from require(summary["lost_writes"] in (None, measures.lost), f"lost_writes: {summary['lost_writes']}")
    if not measures.world.has_clients:
        return

    clients = result["clients"]
    for name, downtime_us in clients["downtime_us"].items():
        least_us, most_us = measures.downtime(name)
        yield from require(least_us <= downtime_us <= most_us, f"downtime_us of {name}: {downtime_us}")
    yield from require(clients["stale_reads"] in (None, measures.stale_reads()[0]), f"stale_reads: {clients['stale_reads']}")


def junit_complaints(output, measures):
    suite = xml.fromstring(output)
    failure = suite.find("testcase/failure")
    yield from require((failure is not None) == has_failed(measures.world) == (suite.get("failures") == "1"), "<failure>")
    yield from require(round(float(suite.get("time")) * 1e6) == measures.now_us, "time=" + suite.get("time"))
    if failure is not None:
        yield from REASONS.complaints(failure.get("message"), measures)
    for element in suite.find("testcase"):
        yield from line_complaints((element.text or "").splitlines(), measures)


def check(run, world):
    recorded = Measures(world, world.length_us)
    yield from term_complaints(recorded)
    yield from text_complaints(runs.ringleader("explain", "-v", run.trace).stdout, recorded)
    if not run.words:
        yield from json_complaints(json.loads(runs.ringleader("explain", "--format", "json", run.trace).stdout)["runs"][0], recorded)
        yield from junit_complaints(runs.ringleader("explain", "--format", "junit", run.trace).stdout, recorded)
        return

    played = Measures(world, run.result["t_us"])
    yield from text_complaints(run.output, played)
    yield from json_complaints(run.result, played)
    yield from junit_complaints(run.again("--format", "junit").stdout, played)
