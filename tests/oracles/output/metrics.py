"""The four numbers by their definitions in include/core/trace/summary.h, and the words for them.

Where a definition leaves room, a number is a range (least, most)."""
import functools
import itertools

from failovers import failovers
from sentences import Sentences, lasts, number
from cluster import FOR_EVER

GOES_ON = r" \(still going on when the run ended\)"
WRITE_GAP_US = 500_000  # a gap between writes up to this is no downtime
WRITE_LAG_US = 1_500_000  # by then an acknowledged write is in the trace


def backers(moment, leader):
    """The running nodes that have a working link with the leader, and know no later term."""
    term = moment.node[leader].term
    return frozenset(name for name in moment.neighbours(leader) & moment.running()
                     if (moment.node[name].term or 0) <= (term or 0))


def needs_majority(moment, leader):
    node = moment.node[leader]
    shares_term = any(other != leader and moment.node[other].term == node.term for other in moment.claimants())
    return (moment.world.subject == "program" and node.term is not None and node.lease_until_us == FOR_EVER and
            not shares_term)


def surely_commit(moment):
    return frozenset(leader for leader in moment.acting() if not needs_majority(moment, leader) or
                     len(backers(moment, leader) & moment.voters()) >= moment.quorum())


@functools.lru_cache(1)
def doubted_from_us(world):
    """From when on a program may be taken to need no majority: a minority has elected a leader."""
    for event in world.elections():
        moment = world.after(event["seq"])
        if len(moment.side(event["node"], moment.running()) & moment.voters()) < moment.quorum():
            return event["t_us"]
    return FOR_EVER


def may_commit(moment):
    return moment.acting() if moment.t_us >= doubted_from_us(moment.world) else surely_commit(moment)


def joined(spans, gap_us=0):
    whole = []
    for from_us, until_us in sorted(spans):
        if whole and from_us - whole[-1][1] <= gap_us:
            whole[-1][1] = max(whole[-1][1], until_us)
        else:
            whole.append([from_us, until_us])
    return whole


def without(spans, losses):
    """The parts of these spans that none of these events has found lost."""
    for event in losses:
        spans = [part for from_us, until_us in spans
                 for part in ((from_us, min(until_us, event["from_us"] - 1)),
                              (max(from_us, event["until_us"] + 1), until_us)) if part[0] <= part[1]]
    return list(map(tuple, spans))


class Measures:
    """The numbers from the start of a run until now_us."""

    def __init__(self, world, now_us):
        self.world, self.now_us = world, now_us
        ready = world.of("ready", until_us=now_us)
        self.ready_us = ready[0]["t_us"] if ready else FOR_EVER if world.subject == "system" else 0
        changes = world.during(self.ready_us, now_us) if self.ready_us <= now_us else []
        self.moments = list(changes)
        self.first_us = next((moment.t_us for moment in self.moments if moment.acting()), None)
        self.acknowledged = world.writes("acknowledged", until_us=now_us)
        self.lost = world.writes("lost", until_us=now_us)

    def __repr__(self):
        return f"<at {self.now_us} us: downtime {self.downtime()}, split brain {self.split_brain()}>"

    def stretches(self, test):
        """After the first election."""
        ends_us = [moment.t_us for moment in self.moments[1:]] + [self.now_us]
        return joined((moment.t_us, end_us) for moment, end_us in zip(self.moments, ends_us)
                      if self.first_us is not None and self.first_us <= moment.t_us < end_us and test(moment))

    def total_us(self, test):
        return sum(until_us - from_us for from_us, until_us in self.stretches(test))

    def longest_us(self, test):
        """The longest time without any break, even one of no length."""
        longest_us, since_us = 0, None
        for moment, end_us in zip(self.moments, [moment.t_us for moment in self.moments[1:]] + [self.now_us]):
            holds = self.first_us is not None and moment.t_us >= self.first_us and test(moment)
            since_us = None if not holds else moment.t_us if since_us is None else since_us
            longest_us = max(longest_us, end_us - since_us if holds else 0)
        return longest_us

    def writing(self, kind, node):
        return joined([(event["from_us"], event["until_us"])
                       for event in self.world.of(kind, node=node, until_us=self.now_us)], WRITE_GAP_US)

    def leading(self, node, since_us=0):
        """Its writing, with the pauses in which neither a command nor a change of leaders can have deposed it."""
        changes_us = [command.t_us for command in self.world.commands if command.word not in ("note", "read")]
        changes_us += [now.t_us for before, now in zip(self.moments, self.moments[1:]) if before.acting() != now.acting()]
        spans, pauses = self.writing("acknowledged", node), []
        for index, (from_us, _) in enumerate(spans):
            earlier = index - (1 if node in self.world.at(from_us).acting() else 2)
            if earlier >= 0 and spans[earlier][1] > max([since_us] + [t_us for t_us in changes_us if t_us <= from_us]):
                pauses.append([spans[earlier][1], from_us])
        return joined(spans + pauses)

    def kept_by_client(self, client):
        """When the client beside this node, or the one that is "outside", had writes that last."""
        events = [event for event in self.world.of("served", until_us=self.now_us) if (event["node"] or "outside") == client]
        spans = joined([(event["from_us"], event["until_us"]) for event in events if not event.get("lost")], WRITE_GAP_US)
        return without(spans, [event for event in events if event.get("lost")])

    def write_outages(self, client=None):
        """The gaps between the writes that last; the one at the end may be no more than a lag."""
        if client or self.world.header.get("outside_client"):
            kept = self.kept_by_client(client or "outside")
        else:
            kept = [span for name in self.world.names for span in
                    without(self.writing("acknowledged", name), self.world.of("lost", node=name, until_us=self.now_us))]
        kept = joined(kept + [(0, self.ready_us), (self.now_us, self.now_us)], WRITE_GAP_US)
        return [(before[1], after[0]) for before, after in zip(kept, kept[1:])]

    def stale_reads(self):
        """How many there were, and the event with the longest stretch of them."""
        events = self.world.of("stale", until_us=self.now_us)
        longest = max(events, key=lambda event: event["until_us"] - event["from_us"], default=None)
        return sum(event["count"] for event in events), longest

    def has_lookups(self):
        return any(event.get("lookups") for event in self.world.of("read", until_us=self.now_us))

    def downtime(self, client=None):
        if self.world.has_clients:
            outages = self.write_outages(client)
            most_us = sum(until_us - from_us for from_us, until_us in outages)
            is_open = bool(outages) and outages[-1][1] == self.now_us
            return most_us - WRITE_LAG_US * is_open - 100, most_us + 100
        return self.total_us(lambda m: not may_commit(m)), self.total_us(lambda m: not surely_commit(m))

    def claimed_us(self):
        return self.total_us(lambda moment: moment.are_rivals(moment.acting()))

    def primaries_split(self):
        """The stretches in which two primaries that are apart both write, but for the first moments after a fault."""
        faults_us = [command.t_us for command in self.world.commands if command.word not in ("note", "read")]
        found = []
        for one, other in itertools.combinations(self.world.names, 2):
            for from_us, until_us in self.stretches(lambda m: {one, other} <= m.acting() and m.apart({one, other})):
                from_us = max([from_us] + [t_us + WRITE_GAP_US for t_us in faults_us if t_us <= from_us])
                found += [(max(from_us, a[0], b[0]), min(until_us, a[1], b[1]))
                          for a in self.leading(one, from_us) for b in self.leading(other, from_us)]
        return joined(span for span in found if span[0] <= span[1])

    def split_brain(self):
        if self.world.has_many_leaders and self.world.has_clients:
            stretches = self.primaries_split()
            total_us = sum(until_us - from_us for from_us, until_us in stretches)
            return total_us, total_us + len(stretches)
        if not self.world.has_clients:
            return self.total_us(lambda m: len(surely_commit(m)) > 1), self.total_us(lambda m: len(may_commit(m)) > 1)
        if not all(event["by_leader"] for event in self.world.of("acknowledged")):
            return 0, self.claimed_us()
        spans = [span for name in self.world.names for span in self.leading(name)]
        both = joined((max(a[0], b[0]), min(a[1], b[1])) for i, a in enumerate(spans) for b in spans[:i]
                      if max(a[0], b[0]) <= min(a[1], b[1]))
        total_us = sum(until_us - max(from_us, self.ready_us) for from_us, until_us in both if until_us > self.ready_us)
        return total_us, total_us + len(both)

    def leaders(self):
        """All who have led."""
        return frozenset(name for moment in self.moments for name in moment.acting())

    @functools.cached_property
    def failovers(self):
        """The list of them, for each of the two readings of who can commit."""
        return [failovers(self.moments, can_commit) for can_commit in (surely_commit, may_commit)]

    def failovers_us(self):
        """The failover time by each reading, or None: the longest, and one after a fault before any other."""
        return {max(found).length_us if found else None for found in self.failovers}

    def is_failover(self, text):
        return any(lasts(text, us) if text != "0 s" else us == 0 for us in self.failovers_us())

    def is_split(self, can_commit=may_commit):
        """Right now.  With clients, the writes decide."""
        now = self.world.at(self.now_us)
        return now.are_rivals(can_commit(now))

    def is_surely_split(self):
        return self.world.subject != "system" and self.is_split(surely_commit)

    def violates_s2(self, before_us):
        """The present instant may count or not: a screen may show a moment between two of its events."""
        return any(event["property"] == "S2" and event["t_us"] < before_us for event in self.world.violations)

    def claimants(self):
        """All who have said that they lead, if only for an instant."""
        return {event["node"] for event in self.world.of("role", until_us=self.now_us) if event["role"] == "leader"}

    def is_surely_down(self):
        return not self.world.has_clients and self.first_us is not None and not may_commit(self.world.at(self.now_us))

    def leader_stayed(self):
        first = next((moment.acting() for moment in self.moments if moment.acting()), frozenset())
        now = self.world.at(self.now_us).acting()
        return bool(now if self.world.has_many_leaders else first & now)

    def leader_is_lost(self):
        now = self.world.at(self.now_us)
        return self.first_us is not None and not surely_commit(now)

    def has_waited(self, text):
        """The leader is lost, and that or a fault happened so long ago."""
        times_us = {moment.t_us for moment in self.moments} | {command.t_us for command in self.world.commands}
        return self.leader_is_lost() and any(lasts(text, self.now_us - t_us) for t_us in times_us)

    def is_read_back(self):
        return bool(self.world.of("read", until_us=self.now_us))


NUMBERS = Sentences(
    (r"(?:longest )?failover <span>", Measures.is_failover),
    (r"failover ><span>", Measures.has_waited),
    (r"no failover", lambda m: m.leader_stayed() and None in m.failovers_us()),
    (r"no new leader", Measures.leader_is_lost),
    (r"failover not measured", lambda m: m.first_us is None or len(m.leaders()) > 1 and None in m.failovers_us()),
    (r"downtime <span>(?: so far)?", lambda m, span: lasts(span, *m.downtime())),
    (r"no downtime(?: so far)?", lambda m: m.downtime()[0] <= 0 and not m.is_surely_down()),
    (r"(?:downtime <span>|no downtime)(?: so far)? \(outside\)",
     lambda m, span: m.world.header.get("outside_client") and lasts(span or "0 s", *m.downtime("outside"))),
    (r"downtime <span>" + GOES_ON, lambda m, span: lasts(span, *m.downtime()) and m.leader_is_lost()),
    (r"no leader at the end", lambda m: m.downtime()[0] == 0 and m.leader_is_lost()),
    (r"split brain <span>" + GOES_ON, lambda m, span: lasts(span, *m.split_brain()) and m.is_split()),
    (r"split brain <span>(?: so far)?", lambda m, span: lasts(span, *m.split_brain())),
    (r"no split brain", lambda m: m.split_brain()[0] == 0 and not m.is_surely_split() and not m.violates_s2(m.now_us)),
    (r"split brain 0 s \(for an instant\)", lambda m: m.split_brain()[0] == 0 and len(m.claimants()) > 1),
    (r"split brain 0 s \(two claimed to lead\)", lambda m: m.split_brain()[0] == 0 and m.violates_s2(m.now_us + 1)),
    (r"split brain not measured", lambda m: m.first_us is None or m.world.subject == "system"),
    (r"downtime not measured", lambda m: m.first_us is None or m.world.subject == "system"),
    (r"<count> lost write<s>", lambda m, count: number(count) == m.lost),
    (r"no lost writes", lambda m: m.lost == 0 and m.is_read_back()),
    (r"lost writes not measured", lambda m: m.lost == 0),
    (r"no leader (?:was elected|yet)", lambda m: m.first_us is None),
)


def number_complaints(line, measures):
    for part in line.split(" · "):
        yield from NUMBERS.complaints(part, measures)
