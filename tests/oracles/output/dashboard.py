"""Checks the dashboard's main page at random times: status line, panels, headline, log, metrics and bottom line."""
import html
import re

import runs
from events import event_errors
from metrics import WRITE_LAG_US, Metrics, supporters, may_commit, metric_errors, must_commit
from sentences import TRUE, Sentences, among, names_exactly, matches_duration, nodes_in, number, require
from cluster import FOREVER, offset_us

MOMENTS_PER_RUN = 3
WRAPPED_COLUMNS = 80  # a line of the log that is this long may go on in the next row
SIZES = ["200x64", "120x40", "80x24"]


def shown_leaders(now):
    """For programs, a paused leader is shown only if no other leads."""
    return now.leaders() if now.cluster.subject == "built-in" else now.acting() or now.leaders()


def age_us(now, test):
    """Returns how long `test` has been true."""
    since_us = None
    for snapshot in now.cluster.during(0, now.t_us):
        since_us = None if not test(snapshot) else snapshot.t_us if since_us is None else since_us
    return None if since_us is None else now.t_us - since_us


def has_term(now, name, term):
    """A leader may be shown with the term of its lease."""
    node = now.node[name]
    return term in (None, str(node.term)) or node.role == "leader" and term == str(node.lease_term)


def group(now, name):
    return now.side(name, now.running())


def votes(now, nodes):
    return len(nodes & now.voters())


def most_votes(now):
    return max((votes(now, group(now, name)) for name in now.running()), default=0)


def counts(now, some, all_of_them, nodes):
    return (int(some), int(all_of_them)) == (votes(now, nodes), len(now.voters()))


def votes_for(now, name):
    term = now.node[name].term
    return now.where(lambda node: node.voted_for == name and node.term == term) | {name}


def candidates(now):
    return now.where(lambda node: node.role == "candidate") & now.running()


def lease_left_us(now, name):
    return (now.node[name].lease_until_us or 0) - now.t_us


def violations(now):
    return now.cluster.of("violation", until_us=now.t_us)


def is_split(now, names):
    if now.cluster.has_clients:
        return among(names, now.acting()) and Metrics(now.cluster, now.t_us).split_brain()[1] > 0
    return among(names, may_commit(now)) and len(may_commit(now)) > 1


def all_follow(now, leader):
    return all(now.names(name) == leader for name in now.running())


def is_first_violation(now, title, printed, more):
    found = violations(now)
    first = min(found, key=lambda event: event.get("began_us", event["t_us"]), default=None)
    return (first and matches_duration(printed, first.get("began_us", first["t_us"])) and any(title in event["detail"] for event in found) and
            len({event["property"] for event in found}) == 1 + int(more or 0))


def last_write_us(now):
    events = now.cluster.of("acknowledged", until_us=now.t_us)
    if now.cluster.header.get("external_client"):
        events = [event for event in now.cluster.of("served", until_us=now.t_us) if event["node"] is None and not event.get("lost")]
    return max((event["until_us"] for event in events), default=0)


def writes_have_stopped(now, span=None):
    stopped_us = now.t_us - last_write_us(now)
    return now.cluster.has_clients and stopped_us > WRITE_LAG_US and (not span or matches_duration(span, stopped_us))


def are_reported(now, settings):
    return set(re.findall(r"[^\s,]+=[^\s,]*", settings)) <= {event["setting"] for event in now.cluster.of("setting")}


def counts_down(now, timeout_s, setting, left):
    """The timer starts with the last command, which may take a moment to have its effect."""
    timeout_us = round(float(timeout_s) * 1_000_000)
    starts_us = [event["t_us"] for event in now.cluster.of("command", "stop", "pause", until_us=now.t_us)]
    lefts_us = [start_us + timeout_us - now.t_us for start_us in starts_us[-2:]]
    return are_reported(now, f"{setting}={timeout_us // 1000}") and any(
        matches_duration(left, left_us) if left else 0 < left_us < 1_000_000 for left_us in lefts_us)


def are_the_writes(now, acknowledged, lost, name=None):
    return [number(acknowledged), number(lost or "0")] == [now.cluster.writes(kind, name, now.t_us) for kind in ("acknowledged", "lost")]


def is_quorum(now, needed, members):
    return (int(needed), int(members)) == (now.quorum(), len(now.members))


def is_starting(now):
    return now.cluster.subject == "system" and not now.cluster.of("ready", until_us=now.t_us)


def are_the_primaries(now, names, apart):
    return now.cluster.has_many_leaders and names_exactly(names, shown_leaders(now)) and bool(apart) == now.apart(now.acting())


PRIMARIES = r"<nodes> (?:is the only primary|are primaries)"
WRITES = r"<count> acknowledged(?:, <count> (?:lost|LOST))?"

STATUS = Sentences(
    (r"no leader for <span>", lambda now, span: not now.leaders() and (
        matches_duration(span, age_us(now, lambda m: not m.leaders())) or
        matches_duration(span, age_us(now, lambda m: not m.acting())) or now.cluster.subject == "system")),
    (r"starting", is_starting),
    (r"★ <node> leads(?: term <term>)?", lambda now, name, term: shown_leaders(now) == {name} and has_term(now, name, term)),
    (r"★ <nodes> claim to lead", lambda now, names: names_exactly(names, shown_leaders(now)) and now.is_leader_conflict(shown_leaders(now))),
    (r"★ <nodes> lead", lambda now, names: are_the_primaries(now, names, False)),
    (r"voter<s> <nodes>", lambda now, names: names_exactly(names, now.voters())),
    (r"SPLIT BRAIN: <nodes>", is_split),
    (r"quorum <count> of <count>", lambda now, *count: is_quorum(now, *count) and now.cluster.header["quorum"] == "active"),
    (r"quorum <count> of <count> nodes", lambda now, needed, nodes: is_quorum(now, needed, nodes) and int(nodes) == len(now.node)),
    (r"quorum <count> of <count> live node<s>", lambda now, *count: is_quorum(now, *count) and now.members == now.running() | now.paused()),
    (r"no votes needed", lambda now: now.cluster.header["quorum"] == "none"),
    (r"membership is changing", lambda now: now.members != now.running() | now.paused()),
    (r"quorum <count> of <count>, not yet counting <nodes>", lambda now, needed, members, names:
     is_quorum(now, needed, members) and names_exactly(names, now.running() - now.members | now.paused() - now.members)),
    (r"quorum <count> of <count>, still counting <nodes>", lambda now, needed, members, names:
     is_quorum(now, needed, members) and among(names, now.down() & now.members)),
    (r"<count> live", lambda now, count: int(count) == len(now.running() | now.paused())),
    (r"all nodes are down", lambda now: now.down() == set(now.node)),
    (r"safe ✓|no violation(?: yet)?|[a-z, ]+ not checked", lambda now: not violations(now)),
    (r"at risk", lambda now: now.is_leader_conflict(now.leaders())),
    (r"UNSAFE ✗", lambda now: any(event["property"][0] in "SW" for event in violations(now))),
    (r"FAILED ✗", violations),
    (r"([a-z ]+) violated at <span>(?: \+<count>)?", is_first_violation),
    (r"write outage for <span>", writes_have_stopped),
    (WRITES, are_the_writes),
    (r"<count> stale read<s>", lambda now, count: number(count) == sum(e["count"] for e in now.cluster.of("stale", until_us=now.t_us))),
)

HEADLINE = Sentences(
    (r"<node>'s lease ends in <span>", lambda now, name, span: matches_duration(span, lease_left_us(now, name)) and
     votes(now, group(now, name)) < now.quorum()),
    (r"◆ <nodes> (?:is a candidate|are candidates)", lambda now, names: names_exactly(names, candidates(now))),
    (r"in term <term>", lambda now, term: any(has_term(now, name, term) for name in candidates(now))),
    (r"◆ <node> (?:requests votes|announces itself)", lambda now, name: name in candidates(now)),
    (r"<count> of <count> votes, <count> needed", lambda now, some, members, needed: int(needed) == now.quorum() and
     any(counts(now, some, members, votes_for(now, name)) for name in candidates(now))),
    (r"◇ <node> starts a pre-vote", lambda now, name: now.node[name].polling),
    (r"no votes yet|an election begins soon|no node may vote", lambda now: not now.leaders()),
    (r"no quorum: <count> of <count> votes", lambda now, some, members: int(some) == most_votes(now) < now.quorum() and
     int(members) == len(now.members)),
    (r"the votes for <node> expire", lambda now, name: now.where(lambda node: node.voted_for == name and node.vote_until_us > now.t_us)),
    (r"(?:in|for another) <span>", lambda now, span: now.where(lambda node: matches_duration(span, node.vote_until_us - now.t_us))),
)

DO = r"(?:does|do|is|are|has|have)"

SENTENCE = Sentences(
    (r"every node is down|the run is over", lambda now: now.down() == set(now.node)),
    (r"starting: .*", is_starting),
    (r"(?:all \d+ nodes|both nodes|the \d+ running nodes) agree(?: that|, and each heartbeat \(♥\) (?:renews the lease of|tells them that)) <node>(?: leads)?",
     lambda now, name: name in now.acting() and all_follow(now, name)),
    (PRIMARIES + "(, but are not all connected)?", are_the_primaries),
    (PRIMARIES + ", but paused", lambda now, names: are_the_primaries(now, names, False) and not now.acting()),
    (PRIMARIES + ", but no write is acknowledged", lambda now, names: are_the_primaries(now, names, False) and writes_have_stopped(now)),
    (PRIMARIES + "; <nodes> (?:is|are) partitioned",
     lambda now, names, far: are_the_primaries(now, names, False) and names_exactly(far, now.running() - group(now, min(now.acting())))),
    (r"split brain: partitioned primaries acknowledged writes",
     lambda now: now.apart(now.acting()) and Metrics(now.cluster, now.t_us).primaries_split()),
    (r"<node> leads alone", lambda now, name: now.running() == now.acting() == {name}),
    (r"<node> claims to lead", lambda now, name: name in now.acting()),
    (r"<node> claims to lead, but acknowledges no writes", lambda now, name: name in now.acting() and writes_have_stopped(now)),
    (r"<nodes> " + DO + r" not follow <node> yet",
     lambda now, names, leader: leader in now.leaders() and names_exactly(names, now.running() - now.followers(leader) - {leader})),
    (r"<nodes> " + DO + r" partitioned from <node>(?:: no quorum with <count> of <count> votes|, and will elect .*)?",
     lambda now, names, leader, some, members: names_exactly(names, now.running() - group(now, leader)) and
     (not some or counts(now, some, members, now.running() - group(now, leader)) and int(some) < now.quorum())),
    (r"<nodes> " + DO + r" (down|paused), and <node> leads without (?:it|them)",
     lambda now, names, how, leader: leader in now.acting() and names_exactly(names, now.down() if how == "down" else now.paused())),
    (r"<nodes> " + DO + r" still joining, so .*", lambda now, names: names_exactly(names, (now.running() | now.paused()) - now.members)),
    (r"<node> leads because only live nodes count; .*", lambda now, name: name in now.leaders() and 2 * len(now.down()) >= len(now.node)),
    (r"<node> is paused, but its lease is valid for another <span>",
     lambda now, name, span: name in now.paused() and matches_duration(span, lease_left_us(now, name) - 9999, lease_left_us(now, name))),
    (r"the wait depends on (.*)", are_reported),
    (r".* waits ([\d.]+) s \((\S+)\): (?:about <span> left|almost over)", counts_down),
    (r"<node> was the leader when it was paused", lambda now, name: name in now.leaders() and now.node[name].cause == "pause"),
    (r"<node> (?:is still the leader, but its disk (?:hangs|(is full)))",
     lambda now, name, full: name in now.leaders() and now.node[name].disk != "works" and bool(full) == (now.node[name].disk == "full")),
    (r"<node> (?:has no quorum, but the others must wait .*|cannot renew its lease.*|leads, but reaches too few nodes to commit)",
     lambda now, name: name in now.leaders() and min(votes(now, group(now, name)), votes(now, supporters(now, name))) < now.quorum()),
    (r"<node> still claims to lead(?: term <term>)?, but its lease has expired.*",
     lambda now, name, term: name in now.claimants() - now.leaders() and has_term(now, name, term)),
    (r"<node> still claims to lead, but cannot commit with <count> of <count> nodes",
     lambda now, name, *count: name in now.leaders() - must_commit(now) and counts(now, *count, supporters(now, name))),
    (r"<nodes> still claim to lead, but reach too few nodes to commit", lambda now, names: among(names, now.leaders() - must_commit(now))),
    (r"the old leader <nodes> can still commit: .*", lambda now, names: among(names, may_commit(now))),
    (r"<nodes> can (?:both|all) commit: (.*)", lambda now, names, reason: among(names, may_commit(now)) and {
        "they all hold leases": all(now.node[name].lease_until_us != FOREVER for name in now.acting()),
        "they have no terms": all(now.node[name].term is None for name in now.acting()),
        "they are in the same term": len({now.node[name].term for name in now.acting()}) == 1}.get(reason)),
    (r"<nodes> both lead term <term>", lambda now, names, term: all(has_term(now, name, term) and name in now.acting() for name in nodes_in(names))),
    (r"<nodes> (?:both|all) claim to lead(, and cannot reach each other)?",
     lambda now, names, apart: names_exactly(names, shown_leaders(now)) and (not apart or now.cuts)),
    (r"split brain: <nodes> (?:both|all) acknowledge writes.*", is_split),
    (r"<nodes> " + DO + r" not heard yet that <node> leads term <term>",
     lambda now, names, leader, term: among(names, now.where(lambda node: (node.term or 0) < int(term))) and has_term(now, leader, term)),
    (r"each side has its own leader, because none needs a majority",
     lambda now: len(now.leaders()) > 1 and len({now.side(name) for name in now.leaders()}) == len(now.leaders())),
    (r"(.*\)) (?:hold valid leases concurrently|lead; the resource has refused a write of .)",
     lambda now, names: dict(re.findall(r"(\w) \(term (\d+)\)", names)) == {name: str(now.node[name].lease_term) for name in now.leaders()}),
    (r"<nodes> (?:are candidates|request votes, and each node can vote for only one of them)", lambda now, names: among(names, candidates(now))),
    (r"<node> is a candidate(?: in term <term>)?", lambda now, name, term: name in candidates(now) and has_term(now, name, term)),
    (r"<nodes> still follow<s> <node>, which (does not lead|is down)",
     lambda now, names, leader, how: among(names, now.followers(leader)) and leader not in now.leaders() and
     now.is_down(leader) == (how == "is down")),
    (r"no (running )?node reports that it is the leader or a candidate",
     lambda now, running: not now.where(lambda node: node.role != "follower" and (not running or node.status == "up"))),
    (r"no quorum: only <count> of <count> votes " + DO + r" reachable, and <count> are needed",
     lambda now, some, members, needed: [int(some), int(members), int(needed)] == [most_votes(now), len(now.members), now.quorum()]),
    (r"no majority: <count> of <count> voters can take part in an election",
     lambda now, some, voters: int(some) == most_votes(now) < now.quorum() and int(voters) == len(now.voters())),
    (r"the quorum is being adjusted .*", lambda now: now.members != now.running() | now.paused()),
    (r"the membership is empty .*", lambda now: not now.members),
    (r"<node> has a quorum, and will lead .*", lambda now, name: name in candidates(now) and votes(now, votes_for(now, name)) >= now.quorum()),
    (r"(?:the request \(◉\) of )?<node> (?:will lead when its announcement|is going round the ring).*", lambda now, name: name in candidates(now)),
    (r"the pre-vote \(◇\) of <node> checks .*", lambda now, name: now.node[name].polling),
    (r"electing a leader: .*", lambda now: len(now.where(lambda node: node.polling)) > 1),
    (r"the leader has resigned and releases .*", lambda now: any(command.word == "resign" for command in now.cluster.commands)),
    (r"no running node can start an election", lambda now: not now.leaders()),
    (r"(?:the votes for <node> must expire before .*|.* cannot vote again until (?:its vote|their votes) for <node> expire.*)",
     lambda now, one, other: now.where(lambda node: node.voted_for == (one or other) and node.vote_until_us > now.t_us)),
    (r"<node> (?:is about to start a pre-vote|starts a pre-vote in .*)", lambda now, name: now.node[name].vote_until_us <= now.t_us or now.node[name].voted_for == name),
    (r"<node> may vote again in <span>",
     lambda now, name, span: matches_duration(span, now.node[name].vote_until_us - now.t_us - 9999, now.node[name].vote_until_us - now.t_us)),
)


def heartbeat_us(now, name):
    """Returns when the node last received a leader's heartbeat or sent one as the leader, or None."""
    cluster, last_us = now.cluster, None
    rounds, ids = {}, set()  # whether each round of the ring is a leader's; the messages that are a leader's heartbeat
    for event in cluster.of("start", "stop", "vote", "send", "deliver", until_us=now.t_us):
        kind, leads = event["event"], lambda node: cluster.before(event["seq"]).node[node].role == "leader"
        if kind in ("start", "stop"):
            last_us = None if event["node"] == name else last_us
        elif kind == "vote":  # a leader that is alone sends its heartbeat to nobody
            last_us = event["t_us"] if event["node"] == name and event.get("why") == "its heartbeat is due" and leads(name) else last_us
        elif kind == "deliver":
            last_us = event["t_us"] if event["to"] == name and event["id"] in ids else last_us
        elif cluster.subject == "built-in":
            round_id = event["origin"], event["term"], event.get("sent_us")
            if event["message"] == "heartbeat" and rounds.setdefault(round_id, leads(event["origin"])) and event["to"] != event["origin"]:
                ids.add(event["id"])
        elif event["message"] in ("beat", "heartbeat", "append_entries"):
            # A program reports its role after it has sent its messages.
            reports = cluster.of("role", node=event["from"], from_us=event["t_us"], until_us=event["t_us"])
            if leads(event["from"]) or any(report["role"] == "leader" and report["seq"] > event["seq"] for report in reports):
                ids.add(event["id"])
                last_us = event["t_us"] if event["from"] == name else last_us
    return last_us


class Panel:
    def __init__(self, now, name):
        self.now, self.name, self.node = now, name, now.node[name]

    def __repr__(self):
        return f"in the panel of {self.name} {self.now}"

    def age_us(self, test):
        return age_us(self.now, lambda snapshot: test(snapshot.node[self.name]))

    def has_role(self, word):
        node, is_built_in = self.node, self.now.cluster.subject == "built-in"
        if node.status != "up":
            return word == ("paused" if node.status == "paused" else "down")
        if node.role == "leader":
            return word == ("leader" if self.name in self.now.leaders() else "no lease")
        return word == node.word or is_built_in and node.polling and word in ("pre-vote", "pre-candidate")

    def has_heartbeat(self, span):
        heard_us = heartbeat_us(self.now, self.name)
        return heard_us is not None and matches_duration(span, self.now.t_us - heard_us)

    def has_address(self, last_byte, port):
        is_member = self.name not in self.now.cluster.of_kind("witness", "monitor", "arbiter", "proxy")
        expected = self.now.cluster.header.get("port") if is_member else None
        return int(last_byte) == self.now.cluster.names.index(self.name) + 1 and (port and int(port)) == expected

    def lag(self):
        """Returns the node's last lag event."""
        return [{}, *self.now.cluster.of("lag", node=self.name, until_us=self.now.t_us)][-1]

    def is_on_side(self, names, some, members):
        nodes = self.now.side(self.name) & self.now.running() & self.now.voters()
        return names_exactly(names, nodes) and counts(self.now, some, members, nodes)

    def last(self, field):
        """Returns a field of the node's last role report, in any incarnation."""
        return [event[field] for event in self.now.cluster.of("role", node=self.name, until_us=self.now.t_us)][-1:]


PANEL = Sentences(
    (r"(?:term |t)<term>", lambda p, term: has_term(p.now, p.name, term)),
    (r"(?:heartbeat|♥) <span>(?: ago)?", Panel.has_heartbeat),
    (r"no heartbeat yet|no ♥(?: yet)?", lambda p: heartbeat_us(p.now, p.name) is None),
    (r"heartbeat unknown|♥ unknown|♥ \?|r revives it|.*revives it|keys: .*", TRUE),
    (r"(?:down for|down|✖) <span>", lambda p, span: matches_duration(span, p.age_us(lambda node: node.status == "down"))),
    (r"paused for <span>", lambda p, span: matches_duration(span, p.age_us(lambda node: node.status == "paused")) or
     matches_duration(span, p.age_us(lambda node: node.cause == "pause"))),
    (r"for <span>", lambda p, span: any(matches_duration(span, p.age_us(lambda node: all(getattr(node, field) == getattr(p.node, field) for field in fields)))
                                        for fields in (["role", "status"], ["word", "status"], ["follows"]))),
    (r'leads|"I lead!"|"I am the leader!"', lambda p: p.name in p.now.acting()),
    (r'"I am a primary\."', lambda p: p.name in p.now.acting() and p.now.cluster.has_many_leaders),
    (r'(?:"I am )?an? (witness|monitor|arbiter|proxy)(?:\.")?', lambda p, kind: p.name in p.now.cluster.of_kind(kind)),
    (r"(?:clock )?([-+]\d\w+)", lambda p, offset: offset_us(offset) == p.now.clock_us(p.name)),
    (r'"(?:Node )?<node> is the leader\."', lambda p, leader: p.now.follows_winner(p.name, leader)),
    (r'follows <node>|"I follow <node>\."', lambda p, *names: p.now.names(p.name) in set(names) - {None}),
    (r'"I vote for <node>\."', lambda p, name: p.node.voted_for == name and p.node.vote_until_us > p.now.t_us),
    (r'"I know no leader\."|"Who leads\?"', lambda p: p.now.names(p.name) in (None, p.name) and p.name not in p.now.leaders()),
    (r'"I do not lead\."', lambda p: p.node.role != "leader"),
    (r'"Vote for me\."|"Follow me\."|"I want to lead\."|announces itself', lambda p: p.node.role == "candidate"),
    (r'"May I lead\?"|in a pre-vote', lambda p: p.node.polling or p.node.role == "candidate"),
    (r"does not reply", lambda p: p.node.word == "unknown"),
    (r"lease expired", lambda p: p.name in p.now.claimants() - p.now.leaders()),
    (r"lease[ ━╌╸]*<span>?", lambda p, span: p.name in p.now.leaders() and (not span or matches_duration(span, lease_left_us(p.now, p.name)))),
    (r"vote[ ━╌╸]*<span>?", lambda p, span: p.node.voted_for == p.now.names(p.name) and p.node.vote_until_us > p.now.t_us and
     (not span or matches_duration(span, p.node.vote_until_us - p.now.t_us))),
    (r"vote: ([A-J–])[ ━╌╸]*<span>?", lambda p, name, span: (p.node.voted_for or "–") == name and p.node.vote_until_us > p.now.t_us and
     (not span or matches_duration(span, p.node.vote_until_us - p.now.t_us))),
    (r"free to vote", lambda p: p.node.vote_until_us <= p.now.t_us or p.node.voted_for == p.name and p.node.role == "follower"),
    (r"<count> of <count> votes(?: [●○]+)?", lambda p, *count: counts(p.now, *count, votes_for(p.now, p.name))),
    (r"[●○]+|<span>", TRUE),  # the right half of the line above, or of a timer
    (r"joining: no vote yet|still joining", lambda p: p.name not in p.now.members),
    (r"cannot reach <nodes>", lambda p, names: names_exactly(names, {name for name in p.now.node if not p.now.reaches(p.name, name)})),
    (r"cannot hear <nodes>", lambda p, names: names_exactly(names, {name for name in p.now.node if not p.now.reaches(name, p.name)})),
    (r"<nodes> (?:· )?<count>(?: of |/)<count>(?: votes| nodes)?", Panel.is_on_side),
    (r"its (manager|server) (is down|hangs)", lambda p, which, how: p.now.component(p.name, which) == how),
    (r"unplugged", lambda p: p.name in p.now.unplugged()),
    (r"port (\d+) blocked", lambda p, port: [words.split()[:2] for name, words in p.now.rules() if name == p.name] == [["port", port]]),
    (r"packets blocked", lambda p: p.name in dict(p.now.rules())),
    (r"its disk (?:is )?(hangs|full)", lambda p, how: p.node.disk == how),
    (r"stored (.*)", lambda p, value: [event["value"] for event in p.now.cluster.of("store", node=p.name, until_us=p.now.t_us)][-1:] == [value]),
    (r"10\.77\.0\.(\d+)(?::(\d+))?", Panel.has_address),
    (r"lag (< 1 s|unknown)", lambda p, text: p.lag().get("status") == ("unknown" if text == "unknown" else "small")),
    (r"lag <span>", lambda p, span: p.lag().get("status") == "behind" and matches_duration(span, p.now.t_us - p.lag()["since_us"])),
    (r"was (\w+)", lambda p, role: p.last("role") == [role]),
)


def extract_panels(rows):
    """Yields the name, the role and the texts of each panel, and erases the panel from the rows."""
    for top, row in enumerate(rows):
        for head in re.finditer(r"[╭┏][▸ ]([A-J]) (?:(?:witness|monitor|arbiter|proxy) )?(?:\S )?([a-z -]*[a-z])\b ?([^╮╭┓┏]*)\[\d\][╮┓]", "".join(row)):
            left, right = head.span()
            bottom = next(index for index in range(top, len(rows)) if rows[index][left] in "╰┗")
            inside = ["".join(row[left + 1:right - 1]) for row in rows[top + 1:bottom]]
            edges = re.split("[─╌━]+", head[3] + "─" + "".join(rows[bottom][left + 1:right - 1]))
            for row in rows[top:bottom + 1]:
                row[left:right] = " " * (right - left)

            text = re.sub(r'^( *"[^"\n]*?) *\n *(?=.*")', r"\1 ", "\n".join(inside), flags=re.M)
            text = re.sub(r"(term \d+|follows \w|leads) (?=\S)", r"\1  ", text)
            role, _, term = head[2].partition(" term")
            yield head[1], role, [part.strip() for part in re.split(r"  +|\n", text) + edges if part.strip()]


def is_quoted(now, text):
    """Returns true if the text is a program's own reason, or part of its error."""
    return any(text in str(event.get("why", "")) + event.get("detail", "")
               for event in now.cluster.of("role", "follow", "lease", "error", until_us=now.t_us))


def headline_errors(rows, now):
    """The headline is the first block of centred lines, if any.  incident.py checks the summary below it."""
    has_begun = False
    labels = "|".join(map(re.escape, [*now.cluster.verdict["messages"], "•"]))  # labels of messages in flight
    for row in rows:
        if re.search(r"\+\d[\d.]*h? \S |\d\.\d{3} \S ", row):
            break
        middle = len(row) / 2
        texts = [found[0] for found in re.finditer(r"[^ │─╭╮╰╯]+(?: [^ │─╭╮╰╯]+)*", row)
                 if abs(sum(found.span()) / 2 - middle) <= 1.5 and "─" not in row[found.start() - 3:found.end() + 3]]
        texts = [re.sub(rf"^(?:(?:{labels}) )+|(?: (?:{labels}))+$", "", text) for text in texts]
        if has_begun and (not texts or not re.search(r"\w \S|\S \w", texts[0])):
            return
        has_begun = has_begun or bool(texts) and bool(re.search("[a-zA-Z]{2} [a-zA-Z]{2}", texts[0]))
        if has_begun:
            yield from HEADLINE.errors(texts[0], now, "headline ")
    is_electing = now.cluster.subject == "built-in" and not now.leaders() and now.running() and now.members == now.running()
    yield from require(has_begun or not is_electing, "a headline", "\n".join(rows))


def log_errors(screen, cluster):
    """Checks the events page."""
    lines = re.findall(r"^\W*(\d+\.\d{3}) +\S (.*?)(?:  .*| ?│)?$", screen, flags=re.M)
    yield from require(lines, "a log", screen)
    for printed, text in lines:
        if len(text) < WRAPPED_COLUMNS:
            yield from event_errors(cluster, printed, text)


def screen_errors(screen, columns, now):
    _, status, *body, _, sentence, _ = screen.splitlines()
    for item in re.split(r" · |  +", status.strip().removeprefix("‖ REPLAY · ")):
        yield from STATUS.errors(item, now, "status ")
    sentence = sentence.strip().removesuffix("; y explains why")
    if "…" not in sentence and not is_quoted(now, sentence):
        yield from SENTENCE.errors(sentence, now)

    rows = [list(row.ljust(columns)) for row in body]
    panels = list(extract_panels(rows))
    yield from require(sorted(name for name, *_ in panels) == now.cluster.names, "a panel for each node", screen)
    for name, role, texts in panels:
        panel = Panel(now, name)
        yield from require(panel.has_role(role), role, panel)
        for text in texts:
            if "…" not in text and not is_quoted(now, text):
                yield from PANEL.errors(text, panel)

    for row in map("".join, rows):
        bar = re.fullmatch(r" ([A-J]) [·━✗ ]* (\d[\d,]*) acknowledged(?:, ([\d,]+) (?:lost|LOST))? *", row)
        if row[3:].startswith("no client "):
            yield from require(row[1] not in now.cluster.with_client(), row.strip())
        elif bar:
            yield from require(are_the_writes(now, bar[2], bar[3], bar[1]), row.strip())
        elif re.match(r" (longest |no )?(failover|new leader)", row):
            if " down " not in row:
                yield from metric_errors(row.strip(), Metrics(now.cluster, now.t_us))
    yield from headline_errors(["".join(row) for row in rows], now)


def format_errors(run, t_us):
    """A screen has the same text in ANSI and SVG as in text."""
    form = run.random.choice(["ans", "svg"])
    text, other = runs.screen(run, t_us), runs.screen(run, t_us, name=f"screen.{form}")
    other = re.sub(r"\x1b\[[\d;]*m", "", other) if form == "ans" else html.unescape("".join(re.findall(r"<text.*?</text>", other, flags=re.S)))
    letters = [re.sub(r"[^A-Za-z\d]", "", re.sub(r"</?t(ext|span)[^>]*>", "", each)) for each in (text, other)]
    yield from require(letters[0] == letters[1], f"the screen as {form}", letters)


def check(run, cluster):
    """Half of the sampled times follow a change, since a run is mostly steady."""
    changes_us = [event["t_us"] for event in cluster.of("command", "role", "violation")] or [0]
    for _ in range(MOMENTS_PER_RUN * (1 if run.words else 3)):
        t_us = run.random.choice([run.random.randint(0, cluster.end_us),
                                  run.random.choice(changes_us) + run.random.choice([0, 2500, 60_000, 350_000])])
        now = cluster.at(max(1, min(t_us, cluster.end_us)))
        size = run.random.choice(SIZES[:2 + (len(cluster.names) <= 5)])
        screen = runs.screen(run, now.t_us, size)
        yield from (f"{size}: {text}" for text in screen_errors(screen, int(size.split("x")[0]), now))

    keys = [run.trace, "--at", f"{now.t_us}us", "--no-terminal", "--size", "250x60", "--keys", "-"]
    yield from log_errors(runs.ringleader(*keys, stdin="key e\nscreen -\nquit\n").stdout, cluster)
    yield from format_errors(run, now.t_us)
