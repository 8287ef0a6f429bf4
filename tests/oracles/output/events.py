"""Checks the sentences for single events, shared by the narration, the dashboard's log and reports.

A sentence is true if it matches an event at its time and the cluster state at that time.
"""
import re
from collections import namedtuple

from metrics import Metrics, may_commit, must_commit
from sentences import Sentences, names_exactly, is_at, matches_duration, nodes_in, number, span_range
from cluster import FOREVER, LEADER_WORDS, window


class ReportedEvent(namedtuple("ReportedEvent", "cluster event")):
    @property
    def now(self):
        return self.cluster.after(self.event["seq"])

    @property
    def before(self):
        return self.cluster.before(self.event["seq"])

    def __repr__(self):
        return f"{self.event} {self.now}"

    def is_a(self, kind, node=None, **fields):
        """A field that is given as None is not compared."""
        return self.event["event"] == kind and all(
            value is None or str(self.event.get(name)) == str(value) for name, value in {"node": node, **fields}.items())

    def left_us(self, field):
        return self.event[field] - self.event["t_us"]

    def has_lasted(self, span, test):
        """Returns true if `test` has been true for just longer than the limit."""
        return any(from_us < self.event["t_us"] <= until_us + 1 and matches_duration(span, self.event["t_us"] - 1 - from_us)
                   for from_us, until_us in self.cluster.intervals(test))

    def is_after_a_change(self, span):
        """Returns true if the given time has just passed since an event that can start a timeout."""
        now_us = self.event["t_us"] - 1
        return any(matches_duration(span, now_us - snapshot.t_us) for snapshot in self.cluster.instants)

    def was_throughout(self, span, test):
        now_us = self.event["t_us"] - 1
        return all(map(test, list(self.cluster.during(now_us - span_range(span)[0] * 9 // 10, now_us))[1:] + [self.before]))


def has_led(reported, node, term=None):
    return any(event["node"] == node and term in (None, str(event["term"])) and event["seq"] <= reported.event["seq"]
               for event in reported.cluster.of("lease", "role") if event["event"] == "lease" or event["role"] in LEADER_WORDS)


def outage_began(metrics, printed, name, cause):
    """Returns true if an outage began at the given time for the given reason."""
    cluster = metrics.cluster
    if cause == "no write succeeded":
        return any(is_at(printed, from_us) for from_us, _ in metrics.write_outages())
    tests = {
        " went down": lambda m: m.is_down(name),
        " was paused": lambda m: m.node[name].cause == "pause",
        " waited for its disk": lambda m: m.node[name].status == "paused" and m.node[name].disk != "works",
        " stepped down": lambda m: m.node[name].role != "leader",
        " stopped answering": lambda m: m.node[name].role != "leader",
        "'s lease expired": lambda m: name in m.claimants() - m.leaders(),
        " lost its majority": lambda m: name in m.acting(),
        " became leader without a majority": lambda m: name in m.acting() - must_commit(m) and m.t_us == metrics.first_us,
    }
    return cause in tests and cluster.ever(printed, lambda m: name in m.acting() or name in m.claimants()) and \
        cluster.ever(printed, tests[cause])


def outage_is_too_long(reported, span, printed, name, cause):
    began_us = reported.event.get("began_us", reported.event["t_us"])
    limit_us = reported.cluster.header["max_downtime_us"]
    return (matches_duration(span, limit_us) and is_at(printed, began_us - 1 - limit_us) and
            outage_began(Metrics(reported.cluster, reported.event["t_us"]), printed, name, cause))


def leases_overlap(reported, holder, other, span):
    now = reported.now
    return {holder, other} <= now.leaders() and matches_duration(span, now.node[other].lease_until_us - now.t_us)


def overlaps_add_up(reported, one, other, span):
    now_us = reported.event["t_us"]
    total_us = sum(min(until_us, now_us) - from_us for from_us, until_us in reported.cluster.overlaps() if from_us < now_us)
    return {one, other} <= reported.before.acting() and total_us >= span_range(span)[0]


def has_lingered(reported, old, old_term, span, new, new_term):
    node = reported.before.node
    return (node[old].lease_term == int(old_term) < int(new_term) == node[new].lease_term and
            matches_duration(span, reported.cluster.header["recover_us"]) and reported.is_after_a_change(span) and
            reported.was_throughout(span, lambda m: {old, new} <= m.acting()))


def nobody_recovers(reported, but, span, after):
    now_us = reported.event["t_us"] - 1
    faults_us = [event["t_us"] for event in reported.cluster.of("command", "start", "stop", "hang", until_us=now_us)
                 if not event.get("text", "").startswith(("note", "read"))]
    return (names_exactly(but or "", reported.now.acting()) and reported.is_after_a_change(span) and
            matches_duration(span, now_us - faults_us[-1]) == (after != "the loss of the leader") and
            (after != "the last fault" or faults_us[-1] > 0))


OUTAGE = r"from <time> on: (?:<node>(?=[ ']))?(.*)"

VIOLATIONS = Sentences(
    (r"election safety: <node> (?:leads in|was granted) term <term>, (?:in )?which <node> ha[sd] led",
     lambda s, one, term, other: has_led(s, one, term) and has_led(s, other, term)),
    (r"single leader: <node> holds a lease(?: of term \d+)? while <node>'s(?: lease)? runs for another <span>", leases_overlap),
    (r"single leader: <nodes> acknowledge writes at the same time for more than <span>",
     lambda s, _, span: Metrics(s.cluster, s.event["t_us"]).split_brain()[1] > span_range(span)[0]),
    (r"single leader: <node> and <node> lead at once for more than <span>",
     lambda s, one, other, span: s.has_lasted(span, lambda m: {one, other} <= m.acting())),
    (r"single leader: <node> and <node> lead at once for more than <span>, and do not reach each other",
     lambda s, one, other, span: s.has_lasted(span, lambda m: {one, other} <= m.acting() and m.apart({one, other}))),
    (r"single leader: <node> and <node> lead at once, and with no fault between them the overlaps add up to more than <span>"
     r"(?:, and do not reach each other)?", overlaps_add_up),
    (r"recovery: <node> still leads in term <term>, for more than <span> beside <node> in term <term>", has_lingered),
    (r"vote and term: <node> fell from term <term> to <term>(: it was revived.*)?",
     lambda s, name, old, new, revived: int(old) > int(new) == s.cluster.event(s.event["cause_seq"]).get("term", s.now.node[name].term) and
     (not revived or s.now.node[name].incarnation > 1)),
    (r"vote and term: <node> votes for <node> in term <term>, in which it had voted for <node>",
     lambda s, name, one, term, other: all(name in s.cluster.voters(whom, int(term), s.now.t_us) for whom in (one, other))),
    (r"vote and term: <node> was granted term <term> after <node> was granted term <term>",
     lambda s, one, low, other, high: has_led(s, one, low) and has_led(s, other, high) and int(low) <= int(high)),
    (r"quorum certificate: <node>'s lease of term <term> counts a vote that <node> never gave for it",
     lambda s, name, term, voter: voter in s.now.node[name].lease_votes),
    (r"quorum certificate: <node>'s lease of term \d+ rests on <count> vote<s> \(.*\); a quorum takes <count>",
     lambda s, name, votes, needed: int(votes) == len(s.now.node[name].lease_votes & s.now.members) < int(needed) ==
     s.now.quorum()),
    (r"quorum certificate: <node>'s lease was counted by membership version .*", lambda s, name: name in s.now.claimants()),
    (r"lease within votes: <node>'s lease runs for another <span>, but only the votes of .* last as long",
     lambda s, name, span: matches_duration(span, s.now.node[name].lease_until_us - s.now.t_us)),
    (r"known leader: <node> follows <node>(?: in term <term>)?, which never had the role `leader`(?: in that term)?",
     lambda s, name, leader, term: not has_led(s, leader, term if "that term" in s.event["detail"] else None) and
     s.now.names(name) == leader),
    (r"known leader: <node> follows <node> in term <term>, in which <node> has led and \2 has not",
     lambda s, name, leader, term, other: s.now.names(name) == leader and has_led(s, other, term) and not has_led(s, leader, term)),
    (r"known leader: <node> followed <node> in term <term>, in which \2 never had the role `leader`",
     lambda s, name, leader, term: not has_led(s, leader, term) and
     any(ReportedEvent(s.cluster, event).is_a("follow", name, leader=leader, term=term) for event in s.cluster.of("follow"))),
    (r"fencing: a write with fencing token <term> was accepted after one with <term>.*",
     lambda s, low, high: {int(low), int(high)} <= {write["term"] for write in s.cluster.of("write") if write["accepted"]}),
    (r"fencing: <node> writes with fencing token .*", lambda s, name: s.cluster.events_at("%.6f" % (s.now.t_us / 1e6), "leader_write", node=name)),
    (r"recovery: <nodes> have had a quorum and no fault for <span>, but do not agree on a leader",
     lambda s, names, span: s.is_after_a_change(span) and nodes_in(names) <= s.now.running() and
     not any(all(s.now.names(name) == leader for name in nodes_in(names)) for leader in s.now.acting() & nodes_in(names))),
    (r"recovery: some nodes have had a quorum and no fault for <span> and reach each other both ways, but nobody leads",
     lambda s, span: s.is_after_a_change(span) and not s.now.leaders()),
    (r"recovery: nobody leads(?: but <nodes>, which lacks a two-way link with most nodes,)? <span> after "
     r"(the last fault|the loss of the leader|the start)", nobody_recovers),
    (r"first election: nobody leads <span> after the common start", lambda s, span: matches_duration(span, s.now.t_us - 1) and not s.now.leaders()),
    (r"(?:recovery|stability): <node>'s lease expired although .*",
     lambda s, name: s.before.node[name].lease_until_us == s.now.t_us - 1),
    (r"(?:recovery|stability): <node> was deposed although .*", lambda s, name: has_led(s, name) and name not in s.now.claimants()),
    (r"(?:recovery|stability): <node> leads instead of <node> although .*", lambda s, name, old: name in s.now.claimants() and has_led(s, old)),
    (r"node protocol: (.*)", lambda s, detail: any(error["detail"][:150] == detail[:150] for error in s.cluster.of("error"))),
    (r"downtime limit: the cluster was down for more than <span> " + OUTAGE, outage_is_too_long),
    (r"downtime limit: no first leader was elected within <span>",
     lambda s, span: matches_duration(span, s.now.t_us - 1) and not any(may_commit(m) for m in s.cluster.during(0, s.now.t_us - 1))),
    (r"fresh reads: stale reads by (?:<node>'s|the external) client(?: from <node>)?, from <span> to <span>",
     lambda s, name, server, first, last: any(
         (event["node"], event["server"]) == (name, server) and matches_duration(first, event["from_us"]) and matches_duration(last, event["until_us"]) and
         event["until_us"] - event["from_us"] > s.cluster.header["max_stale_us"] for event in s.cluster.of("stale"))),
    (r"durability: <count> acknowledged write<s> found lost, .*",
     lambda s, count: number(count) == s.cluster.writes("lost", until_us=s.now.t_us)),
)


def violation_errors(cluster):
    """Checks the text of the violations, which every output quotes."""
    for event in cluster.violations:
        yield from VIOLATIONS.errors(event["detail"], ReportedEvent(cluster, event))


def is_command(reported, text):
    """`revive all` may be described by the nodes that it affects, and vice versa."""
    if not reported.is_a("command"):
        return False
    command = next(command for command in reported.cluster.commands if command.seq == reported.event["seq"])
    word, _, rest = text.partition(" ")
    if text == command.text or word != command.word:
        return text == command.text
    affected = {"revive": reported.before.down(), "resume": reported.before.paused()}.get(word, command.nodes) & command.nodes
    if rest.startswith("all"):
        return command.nodes == set(reported.cluster.names) and rest.split()[1:] == command.rest
    return nodes_in(rest) <= command.nodes and nodes_in(rest) >= affected - reported.before.where(lambda node: node.cause == "disk")


def described_by(event):
    """Returns the sentence for an event of an action, a manager, a server or fencing."""
    if event["event"] == "fence":
        whom = "itself" if event["by"] == event["node"] else event["node"]
        return f"{event['by']} " + (f"powers on {whom}" if event["action"] == "on" else f"fences {whom} ({event['action']})")
    if event["event"] == "action":
        stage = {"began": "begins", "done": "is done", "failed": f"fails with status {event.get('status')}", "timed_out": "times out",
                 "interrupted": "is interrupted", "not_run": "cannot run"}[event["stage"]]
        description = f"`{event['name']}` on {event['node']} {stage}"
    else:
        count = f" ({event['processes']} processes)" if event.get("processes", 0) > 1 else ""
        change = {"killed": "is killed" + count, "missed": "cannot be killed", "started": "restarts",
                  "paused": "is paused" + count, "not_paused": "cannot be paused", "resumed": "resumes",
                  "stopped": "shuts down" + count, "not_stopped": "cannot be shut down",
                  "exited": f"exits unexpectedly with status {event.get('status', 0)}"}[event["change"]]
        description = f"{event['node']}'s {event['event']} {change}"
    return f"{description}: {event['line']}" if "line" in event else description


def says_what_was_lost(text, event):
    """The size is right at its printed precision, and the file is right if the text has one."""
    size, unit, rest = re.fullmatch(r"[A-J] lost ([\d.]+) (bytes?|[KMG]B)(.*)", text).groups()
    scale = 1000 ** ("bKMG".index(unit[0]))
    return abs(float(size) * scale - event["lost_bytes"]) <= scale / 10 ** len(size.partition(".")[2]) / 2 and \
        (", in " not in rest or f", in {event['file']}" in rest)


# Each impact's text, and the commands of which one must precede it.
IMPACTS = {
    "packets-dropped": (r"packets? dropped", "partition isolate cut unplug loss block"),
    "connections-reset": (r"connections? reset", "reset"),
    "clocks-moved": (r"process clocks? moved", "clock"),
    "carriers-lost": (r"carriers? lost", "unplug"),
    "processes-killed": (r"process(?:es)? killed", "crash crash-manager crash-server"),
    "processes-paused": (r"process(?:es)? paused", "pause-manager pause-server"),
    "actions-done": (r"actions? done", "call resign"),
    "calls-held": (r"disk operations? held", "disk"),
    "io-urings-missed": (r"servers? able to write through io_uring", "disk"),
    "mappings-missed": (r"servers? able to write through mmap", "disk"),
    "calls-failed": (r"disk operations? failed", "disk"),
}


def has_impact(reported, name, count, words):
    pattern, causes = IMPACTS.get(reported.event.get("impact"), ("", ""))
    return reported.is_a("impact", name, count=number(count)) and re.fullmatch(pattern, words) and any(
        command.word in causes.split() and command.seq < reported.event["seq"] for command in reported.cluster.commands)


def is_expectation(reported, text, met):
    return reported.is_a("expect", met=met) and text.split()[:2] == reported.event["text"].split()[:2]


def leads(reported, name, term=None):
    return reported.is_a("role", name, term=term) and reported.event["role"] in LEADER_WORDS


def is_message(reported, copy, sender, receiver, outcome):
    kind = "send" if not outcome else "deliver" if outcome == " arrives" else "drop"
    return reported.is_a(kind, to=receiver, **{"from": sender})


TERM = r"(?:, term <term>)?(?:: .*)?"

EVENTS = Sentences(
    (r"(?:VIOLATION|expected violation): (.*)", lambda s, detail: s.is_a("violation", detail=detail)),
    (r"(warning|gave up): (.*)", lambda s, kind, text: s.is_a("command", note=kind.replace(" ", "_"), text=f"note {text}")),
    (r"(.*): (met|not met)", lambda s, text, met: is_expectation(s, text, met == "met")),
    (r"((?:kill|revive|pause|resume|resign|tell|partition|isolate|heal|cut|hold|delay|loss|duplicate|reorder|drift|disk|"
     r"shutdown|read|note|crash|reset|wipe|unplug|plug|block|unblock|clock|call|check-members)\b.*)", is_command),
    (r"<node> (starts|is revived)(?:, term <term>)?(?:; it had voted for <node>, and (?:is free to vote immediately|votes for nobody else for <span>))?",
     lambda s, name, how, term, voted, span: s.is_a("start", name, term=term, voted=voted, revived=how != "starts") and
     (not span or matches_duration(span, s.left_us("vote_until_us")))),
    (r"([A-J] (?:fences|powers on) .*)", lambda s, text: s.event["event"] == "fence" and text == described_by(s.event)),
    (r"([A-J] lost [\d.]+ (?:bytes?|[KMG]B) .*)", lambda s, text: s.is_a("power_loss", text[0]) and says_what_was_lost(text, s.event)),
    (r"<node> kept .*, synced or not, .*", lambda s, name: s.is_a("power_loss", name) and "untested" in s.event),
    (r"<node> is down", lambda s, name: s.is_a("stop", name)),
    (r"<node> is paused", lambda s, name: s.is_a("pause", name)),
    (r"<node> resumes", lambda s, name: s.is_a("resume", name)),
    (r"<node> waits for its disk", lambda s, name: s.is_a("hang", name)),
    (r"<node> starts a pre-vote", lambda s, name: s.is_a("pre_vote", name)),
    (r"<node> does not answer", lambda s, name: s.is_a("role", name, role="unknown")),
    (r"<node> leads until it reports otherwise", lambda s, name: s.is_a("lease", name) and s.now.node[name].lease_until_us == FOREVER),
    (r"<node> leads" + TERM, leads),
    (r"<node> requests votes" + TERM, lambda s, name, term: s.is_a("role", name, role="candidate", term=term)),
    (r"<node> is free to vote: <node> has resigned", lambda s, name, leader: s.is_a("release", name, leader=leader)),
    (r"<node> is (?:an? )?([\w-]+)(?: again)?" + TERM, lambda s, name, role, term: s.is_a("role", name, role=role, term=term)),
    (r"<node> votes for (itself|[A-J]) in term <term> \((?:valid for <span>|the vote expires immediately)\)",
     lambda s, name, whom, term, span: s.is_a("vote", name, leader=name if whom == "itself" else whom, term=term) and
     (matches_duration(span, s.left_us("vote_until_us")) if span else s.left_us("vote_until_us") <= 0)),
    (r"<node> holds the lease of term <term> for (-?)<span>, by the votes of <nodes>",
     lambda s, name, term, sign, span, voters: s.is_a("lease", name, term=term) and
     matches_duration(span, abs(s.left_us("until_us"))) and names_exactly(voters, s.event["votes"])),
    (r"<node> holds no lease(?:, term <term>)?", lambda s, name, term: s.is_a("lease", name, term=term) and s.left_us("until_us") <= 0),
    (r"<node> holds a lease for <span>(?:, term <term>)?",
     lambda s, name, span, term: s.is_a("lease", name, term=term) and matches_duration(span, s.left_us("until_us"))),
    (r"<node> follows (nobody|[A-J])(?: in term <term>)?(?:: .*)?",
     lambda s, name, leader, term: s.is_a("follow", name, term=term) and (s.event["leader"] or "nobody") == leader),
    (r"<node> sends write <count> of term <term>", lambda s, name, count, term: s.is_a("leader_write", name, count=count, term=term)),
    (r"resource (accepts|REFUSES) <node>'s write <count>, fencing token <term>(?: \(it has seen <term>\))?",
     lambda s, outcome, name, count, term, seen: s.is_a("write", name, count=count, term=term, highest=seen, accepted=outcome == "accepts")),
    (r"<node> skips <node>: no answer", lambda s, name, skipped: s.is_a("skip", name, skipped=skipped)),
    (r"<node> ignores (its own|[A-J]'s) [^:]*: .*",
     lambda s, name, whose: s.is_a("drop", name, origin=name if whose == "its own" else whose[0])),
    (r"<node> asks the others directly: .*", lambda s, name: s.is_a("send", direct=True, origin=name, **{"from": name})),
    (r"<node> sends (.*) to (.*)", lambda s, name, word, whom: s.is_a("send", message=word, **{"from": name}) and
     nodes_in(" ".join(set(s.cluster.names) - {name}) if whom == "all others" else whom) <=
     {send["to"] for send in s.cluster.between(s.now.t_us, s.now.t_us + 999) if send["event"] == "send" and send["from"] == name}),
    (r"(copy )?<node> > <node> .*?( arrives| dropped: .*|)", is_message),
    (r"the membership is (empty|[A-J ]+)(?:; waiting to .*)?", lambda s, names: s.is_a("membership") and names_exactly(names, s.event["members"])),
    (r"<node>'s timer fires", lambda s, name: s.is_a("alarm", name)),
    (r"<node> stores (.*)", lambda s, name, value: s.is_a("store", name, value=value)),
    (r"the cluster has started", lambda s: s.is_a("ready")),
    (r"the run waited up to <span> for a core", lambda s, span: s.is_a("busy") and matches_duration(span, s.event["waited_us"])),
    (r"<count> acknowledged write<s>( is LOST, written| are LOST, written|) (?:to|through) <node> .*",
     lambda s, count, lost, name: s.is_a("lost" if lost else "acknowledged", name, count=number(count))),
    (r"(?:<node>'s|the external) client has <count> (acknowledged|lost) write<s> .*",
     lambda s, name, count, outcome: s.is_a("served", name, count=number(count)) and s.event["node"] == name and
     s.event.get("lost", False) == (outcome == "lost")),
    (r"<count> STALE read<s> by (?:<node>'s|the external) client(?: from <node>)?, .*",
     lambda s, count, name, server: s.is_a("stale", name, count=number(count), server=server)),
    (r"<node>: <count> ([a-z ]+)", has_impact),
    (r"<node>'s lag is (unknown|below 1\.00 s)", lambda s, name, text: s.is_a("lag", name, status="unknown" if text == "unknown" else "small")),
    (r"<node>'s lag is <span>",
     lambda s, name, span: s.is_a("lag", name, status="behind") and matches_duration(span, s.event["t_us"] - s.event["since_us"])),
    (r"(`[^`]*` on [A-J] .*|[A-J]'s (?:manager|server) .*)",
     lambda s, text: s.event["event"] in ("action", "manager", "server") and text == described_by(s.event)),
    (r"<node> counts the votes of <nodes>", lambda s, name, names: s.is_a("voters", name) and names_exactly(names, s.event["voters"])),
    (r"the writes up to <span> are read back, through <nodes>",
     lambda s, span, names: s.is_a("read") and matches_duration(span, s.event["until_us"]) and names_exactly(names, s.event["readers"])),
)


def event_errors(cluster, printed, text, table=EVENTS):
    """The sentence must be true of some event with this printed time."""
    verdicts = set()
    for event in cluster.between(*window(printed)):
        verdicts.add(text == event.get("detail") or table.verdict(text, ReportedEvent(cluster, event)))
        if True in verdicts:
            return
    yield f"{'unknown' if verdicts == {None} else 'false'}: `{printed} s  {text}` {cluster.at(window(printed)[1])}"
