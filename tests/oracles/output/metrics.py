"""Computes the metrics defined in include/core/trace/summary.h, and checks their text.

Where a definition is ambiguous, a metric is a range (minimum, maximum).
"""
import functools
import itertools

from failovers import failovers
from sentences import Sentences, matches_duration, number
from cluster import FOREVER

GOES_ON = r" \(ongoing when the run ended\)"
WRITE_GAP_US = 500_000  # a gap between writes up to this is no downtime
WRITE_LAG_US = 1_500_000  # by then an acknowledged write is in the trace


def supporters(snapshot, leader):
    """Returns the running nodes that have a working link with the leader, and know no later term."""
    term = snapshot.node[leader].term
    return frozenset(name for name in snapshot.neighbours(leader) & snapshot.running()
                     if (snapshot.node[name].term or 0) <= (term or 0))


def needs_majority(snapshot, leader):
    node = snapshot.node[leader]
    shares_term = any(other != leader and snapshot.node[other].term == node.term for other in snapshot.claimants())
    return (snapshot.cluster.subject == "program" and node.term is not None and node.lease_until_us == FOREVER and
            not shares_term)


def must_commit(snapshot):
    return frozenset(leader for leader in snapshot.acting() if not needs_majority(snapshot, leader) or
                     len(supporters(snapshot, leader) & snapshot.voters()) >= snapshot.quorum())


@functools.lru_cache(1)
def no_majority_from_us(cluster):
    """Returns the time from which a program is assumed to need no majority, because a minority elected a leader."""
    for event in cluster.elections():
        snapshot = cluster.after(event["seq"])
        if len(snapshot.side(event["node"], snapshot.running()) & snapshot.voters()) < snapshot.quorum():
            return event["t_us"]
    return FOREVER


def may_commit(snapshot):
    return snapshot.acting() if snapshot.t_us >= no_majority_from_us(snapshot.cluster) else must_commit(snapshot)


def joined(spans, gap_us=0):
    whole = []
    for from_us, until_us in sorted(spans):
        if whole and from_us - whole[-1][1] <= gap_us:
            whole[-1][1] = max(whole[-1][1], until_us)
        else:
            whole.append([from_us, until_us])
    return whole


def without(spans, losses):
    """Returns the parts of the spans that none of the events reports as lost."""
    for event in losses:
        spans = [part for from_us, until_us in spans
                 for part in ((from_us, min(until_us, event["from_us"] - 1)),
                              (max(from_us, event["until_us"] + 1), until_us)) if part[0] <= part[1]]
    return list(map(tuple, spans))


class Metrics:
    """The metrics from the start of a run until now_us."""

    def __init__(self, cluster, now_us):
        self.cluster, self.now_us = cluster, now_us
        ready = cluster.of("ready", until_us=now_us)
        self.ready_us = ready[0]["t_us"] if ready else FOREVER if cluster.subject == "system" else 0
        changes = cluster.during(self.ready_us, now_us) if self.ready_us <= now_us else []
        self.snapshots = list(changes)
        self.first_us = next((snapshot.t_us for snapshot in self.snapshots if snapshot.acting()), None)
        self.acknowledged = cluster.writes("acknowledged", until_us=now_us)
        self.lost = cluster.writes("lost", until_us=now_us)

    def __repr__(self):
        return f"<at {self.now_us} us: downtime {self.downtime()}, split brain {self.split_brain()}>"

    def intervals(self, test):
        """After the first election."""
        ends_us = [snapshot.t_us for snapshot in self.snapshots[1:]] + [self.now_us]
        return joined((snapshot.t_us, end_us) for snapshot, end_us in zip(self.snapshots, ends_us)
                      if self.first_us is not None and self.first_us <= snapshot.t_us < end_us and test(snapshot))

    def total_us(self, test):
        return sum(until_us - from_us for from_us, until_us in self.intervals(test))

    def longest_us(self, test):
        """Returns the longest time without any break, even one of no length."""
        longest_us, since_us = 0, None
        for snapshot, end_us in zip(self.snapshots, [snapshot.t_us for snapshot in self.snapshots[1:]] + [self.now_us]):
            holds = self.first_us is not None and snapshot.t_us >= self.first_us and test(snapshot)
            since_us = None if not holds else snapshot.t_us if since_us is None else since_us
            longest_us = max(longest_us, end_us - since_us if holds else 0)
        return longest_us

    def writing(self, kind, node):
        return joined([(event["from_us"], event["until_us"])
                       for event in self.cluster.of(kind, node=node, until_us=self.now_us)], WRITE_GAP_US)

    def leading(self, node, since_us=0):
        """Returns the node's write intervals, joined across gaps in which no command or leader change can have
        deposed it.
        """
        changes_us = [command.t_us for command in self.cluster.commands if command.word not in ("note", "read")]
        changes_us += [now.t_us for before, now in zip(self.snapshots, self.snapshots[1:]) if before.acting() != now.acting()]
        spans, pauses = self.writing("acknowledged", node), []
        for index, (from_us, _) in enumerate(spans):
            earlier = index - (1 if node in self.cluster.at(from_us).acting() else 2)
            if earlier >= 0 and spans[earlier][1] > max([since_us] + [t_us for t_us in changes_us if t_us <= from_us]):
                pauses.append([spans[earlier][1], from_us])
        return joined(spans + pauses)

    def durable_by_client(self, client):
        """Returns the intervals with durable writes of the node's client, or of the "external" client."""
        events = [event for event in self.cluster.of("served", until_us=self.now_us) if (event["node"] or "external") == client]
        spans = joined([(event["from_us"], event["until_us"]) for event in events if not event.get("lost")], WRITE_GAP_US)
        return without(spans, [event for event in events if event.get("lost")])

    def write_outages(self, client=None):
        """Returns the gaps between durable writes.  The final gap may be mere lag."""
        if client or self.cluster.header.get("external_client"):
            saved = self.durable_by_client(client or "external")
        else:
            saved = [span for name in self.cluster.names for span in
                    without(self.writing("acknowledged", name), self.cluster.of("lost", node=name, until_us=self.now_us))]
        saved = joined(saved + [(0, self.ready_us), (self.now_us, self.now_us)], WRITE_GAP_US)
        return [(before[1], after[0]) for before, after in zip(saved, saved[1:])]

    def stale_reads(self):
        """Returns the number of stale reads, and the event with the longest interval."""
        events = self.cluster.of("stale", until_us=self.now_us)
        longest = max(events, key=lambda event: event["until_us"] - event["from_us"], default=None)
        return sum(event["count"] for event in events), longest

    def has_lookups(self):
        return any(event.get("lookups") for event in self.cluster.of("read", until_us=self.now_us))

    def downtime(self, client=None):
        if self.cluster.has_clients:
            outages = self.write_outages(client)
            most_us = sum(until_us - from_us for from_us, until_us in outages)
            is_open = bool(outages) and outages[-1][1] == self.now_us
            return most_us - WRITE_LAG_US * is_open - 100, most_us + 100
        return self.total_us(lambda m: not may_commit(m)), self.total_us(lambda m: not must_commit(m))

    def claimed_us(self):
        return self.total_us(lambda snapshot: snapshot.is_leader_conflict(snapshot.acting()))

    def primaries_split(self):
        """Returns the intervals in which two disconnected primaries both write, except just after a fault."""
        faults_us = [command.t_us for command in self.cluster.commands if command.word not in ("note", "read")]
        found = []
        for one, other in itertools.combinations(self.cluster.names, 2):
            for from_us, until_us in self.intervals(lambda m: {one, other} <= m.acting() and m.apart({one, other})):
                from_us = max([from_us] + [t_us + WRITE_GAP_US for t_us in faults_us if t_us <= from_us])
                found += [(max(from_us, a[0], b[0]), min(until_us, a[1], b[1]))
                          for a in self.leading(one, from_us) for b in self.leading(other, from_us)]
        return joined(span for span in found if span[0] <= span[1])

    def split_brain(self):
        if self.cluster.has_many_leaders and self.cluster.has_clients:
            intervals = self.primaries_split()
            total_us = sum(until_us - from_us for from_us, until_us in intervals)
            return total_us, total_us + len(intervals)
        if not self.cluster.has_clients:
            return self.total_us(lambda m: len(must_commit(m)) > 1), self.total_us(lambda m: len(may_commit(m)) > 1)
        if not all(event["by_leader"] for event in self.cluster.of("acknowledged")):
            return 0, self.claimed_us()
        spans = [span for name in self.cluster.names for span in self.leading(name)]
        both = joined((max(a[0], b[0]), min(a[1], b[1])) for i, a in enumerate(spans) for b in spans[:i]
                      if max(a[0], b[0]) <= min(a[1], b[1]))
        total_us = sum(until_us - max(from_us, self.ready_us) for from_us, until_us in both if until_us > self.ready_us)
        return total_us, total_us + len(both)

    def leaders(self):
        """Returns the nodes that have led."""
        return frozenset(name for snapshot in self.snapshots for name in snapshot.acting())

    @functools.cached_property
    def failovers(self):
        """Returns the failovers for each of the two interpretations of who can commit."""
        return [failovers(self.snapshots, can_commit) for can_commit in (must_commit, may_commit)]

    def failovers_us(self):
        """Returns the longest failover time for each interpretation, or None.  Failovers after a fault take
        precedence.
        """
        return {max(found).length_us if found else None for found in self.failovers}

    def is_failover(self, text):
        return any(matches_duration(text, us) if text != "0 s" else us == 0 for us in self.failovers_us())

    def is_split(self, can_commit=may_commit):
        """Refers to the current time.  With clients, the writes decide."""
        now = self.cluster.at(self.now_us)
        return now.is_leader_conflict(can_commit(now))

    def is_certainly_split(self):
        return self.cluster.subject != "system" and self.is_split(must_commit)

    def violates_single_leader(self, before_us):
        """The present instant may count or not: a screen may show a moment between two of its events."""
        return any(event["property"] == "S2" and event["t_us"] < before_us for event in self.cluster.violations)

    def claimants(self):
        """Returns the nodes that have reported leadership, even for an instant."""
        return {event["node"] for event in self.cluster.of("role", until_us=self.now_us) if event["role"] == "leader"}

    def is_certainly_down(self):
        return not self.cluster.has_clients and self.first_us is not None and not may_commit(self.cluster.at(self.now_us))

    def may_be_down(self, client=None):
        if not self.cluster.has_clients:
            return self.leader_is_lost()
        return any(until_us == self.now_us for _, until_us in self.write_outages(client))

    def leader_stayed(self):
        first = next((snapshot.acting() for snapshot in self.snapshots if snapshot.acting()), frozenset())
        now = self.cluster.at(self.now_us).acting()
        return bool(now if self.cluster.has_many_leaders else first & now)

    def leader_is_lost(self):
        now = self.cluster.at(self.now_us)
        return self.first_us is not None and not must_commit(now)

    def has_waited(self, text):
        """Returns true if the leader is lost, and the loss or a fault happened the given time ago."""
        times_us = {snapshot.t_us for snapshot in self.snapshots} | {command.t_us for command in self.cluster.commands}
        return self.leader_is_lost() and any(matches_duration(text, self.now_us - t_us) for t_us in times_us)

    def is_read_back(self):
        return bool(self.cluster.of("read", until_us=self.now_us))


METRICS = Sentences(
    (r"(?:longest )?failover <span>", Metrics.is_failover),
    (r"failover ><span>", Metrics.has_waited),
    (r"no failover", lambda m: m.leader_stayed() and None in m.failovers_us()),
    (r"no new leader", Metrics.leader_is_lost),
    (r"failover not measured", lambda m: m.first_us is None or len(m.leaders()) > 1 and None in m.failovers_us()),
    (r"downtime <span>(?: so far)?", lambda m, span: matches_duration(span, *m.downtime())),
    (r"no downtime(?: so far)?", lambda m: m.downtime()[0] <= 0 and not m.is_certainly_down()),
    (r"(?:downtime <span>|no downtime)(?: so far)? \(external\)",
     lambda m, span: m.cluster.header.get("external_client") and matches_duration(span or "0 s", *m.downtime("external"))),
    (r"downtime <span>(?: so far)?" + GOES_ON, lambda m, span: matches_duration(span, *m.downtime()) and m.may_be_down()),
    (r"no leader at the end", lambda m: m.downtime()[0] == 0 and m.leader_is_lost()),
    (r"split brain <span>" + GOES_ON, lambda m, span: matches_duration(span, *m.split_brain()) and m.is_split()),
    (r"split brain <span>(?: so far)?", lambda m, span: matches_duration(span, *m.split_brain())),
    (r"no split brain", lambda m: m.split_brain()[0] == 0 and not m.is_certainly_split() and not m.violates_single_leader(m.now_us)),
    (r"split brain 0 s \(for an instant\)", lambda m: m.split_brain()[0] == 0 and len(m.claimants()) > 1),
    (r"split brain 0 s \(two claimed to lead\)", lambda m: m.split_brain()[0] == 0 and m.violates_single_leader(m.now_us + 1)),
    (r"split brain not measured", lambda m: m.first_us is None or m.cluster.subject == "system"),
    (r"downtime not measured", lambda m: m.first_us is None or m.cluster.subject == "system"),
    (r"<count> lost write<s>", lambda m, count: number(count) == m.lost),
    (r"no lost writes", lambda m: m.lost == 0 and m.is_read_back()),
    (r"lost writes not measured", lambda m: m.lost == 0),
    (r"no leader (?:was elected|yet)", lambda m: m.first_us is None),
)


def metric_errors(line, metrics):
    for part in line.split(" · "):
        yield from METRICS.errors(part, metrics)
