"""Reconstructs the cluster state at each point of a trace.

This is an independent implementation, written from the manual and the headers.  Never make it agree with ringleader
by copying from ringleader's sources.

    cluster = Cluster("run.jsonl")
    cluster.at(1_500_000).leaders()                      after all events up to that time
    cluster.after(seq).node["B"].term                    just after one event; see also before(seq)
    cluster.ever("0.419", lambda s: s.is_down("A"))      at some time that prints as 0.419 s
    cluster.intervals(lambda s: len(s.leaders()) > 1)    [(from_us, until_us), ...]
    cluster.of("command", "violation")                   the raw events of these kinds

Times are microseconds, nodes are names, and sets of nodes are frozensets.
"""
import bisect
import gzip
import json
import re
from collections import namedtuple
from functools import cached_property, reduce

FOREVER = 1 << 62
MESSAGES = ("send", "deliver", "drop")
LEADER_WORDS = ("leader", "master", "primary")

Node = namedtuple(
    "Node",
    [
        "status",  # "unborn", "up", "paused" or "down"
        "cause",  # if paused: "pause" or "disk"; if down: "kill", "crash", "shutdown" or "error"
        "status_since_us",
        "incarnation",  # how often it has started
        "role",  # "follower", "candidate" or "leader"; a node that is down is a follower
        "word",  # the reported role name, such as "starting"
        "role_since_us",
        "polling",  # built-in election: its last step was a pre-vote
        "term",  # None if it reports none; a pair is a tuple
        "follows",  # the leader it last reported in this incarnation, or None
        "follows_since_us",
        "voted_for",  # built-in election: its last vote, which binds it until vote_until_us
        "vote_until_us",
        "lease_until_us",  # None: it has no lease; FOREVER: it leads without a limit
        "lease_votes",
        "lease_term",  # a leader may be in a later term already
        "disk",  # "works", "slow", "fails", "full" or "hangs"
        "stopping",  # "shutdown" or "crash" if that was commanded, and it is not down yet
        "hung",  # it waits for its disk, whether or not it is paused as well
    ],
    defaults=["unborn", None, 0, 0, "follower", "follower", 0, False, None, None, 0, None, 0, None,
              frozenset(), None, "works", None, False],
)

# word: "kill", "partition", "disk", ...
# nodes: all that it names.  groups: those of a partition, with the unnamed nodes as the last one.
# link: (from, to) or None.  rest: the words that are no names, such as ["mid-answer"] or ["10ms"].
Command = namedtuple("Command", "t_us seq text word nodes groups link one_way rest")


def parse_command(event, names):
    text = event["text"]
    word, *words = text.split("{")[0].split()
    if word == "note":
        return Command(event["t_us"], event["seq"], text, word, frozenset(), [], None, False, words)
    if word in ("call", "resign") and words[-2:-1] == ["to"]:  # nothing is done to a target
        del words[-2:]
    if word in ("block", "unblock") and "with" in words:  # nor to the peers of a rule
        del words[words.index("with"):]
    if word == "call" and words[2:3] == ["on"]:
        del words[1:3]
    if word == "call":
        return Command(event["t_us"], event["seq"], text, word, frozenset(words[1:]), [], None, False, words[:1])

    named = [each for each in words if each in names]
    groups = []
    if word == "partition":
        groups = [frozenset(part.split()) for part in " ".join(words).split("|")]
        groups += [rest for rest in [frozenset(names) - frozenset(named)] if rest]
    is_link = word in ("cut", "hold", "heal", "delay", "loss", "duplicate", "reorder", "reset") and len(named) == 2
    rest = [each for each in words if each not in names and each not in "|>"]
    return Command(event["t_us"], event["seq"], text, word, frozenset(named), groups,
                   tuple(named) if is_link else None, ">" in words, rest)


def cuts_after(command, cuts, names):
    """Returns the directed links (from, to) that are cut after the command."""
    links = {(a, b) for a in names for b in names if a != b}
    both_ways = {command.link, command.link[::-1]} if command.link else links
    if command.word == "partition":
        return frozenset(l for l in links if not any(set(l) <= group for group in command.groups))
    if command.word == "isolate":
        return cuts | {link for link in links if command.nodes & set(link)}
    if command.word in ("cut", "hold"):
        return cuts | ({command.link} if command.one_way else both_ways)
    if command.word == "heal":
        return cuts - ({command.link} if command.one_way else both_ways)
    return cuts


def unplugged_after(command, unplugged):
    if command.word == "unplug":
        return unplugged | command.nodes
    if command.word == "plug":
        return unplugged - command.nodes
    return frozenset() if command.word == "heal" and not command.link else unplugged


def offset_us(written):
    """Parses a clock step, such as "+1h" or "-1m30s"."""
    units_us = {"us": 1, "ms": 1000, "s": 10 ** 6, "m": 60 * 10 ** 6, "h": 3600 * 10 ** 6, "d": 86400 * 10 ** 6}
    total_us = sum(round(float(count) * units_us[unit]) for count, unit in re.findall(r"([\d.]+)([a-z]+)", written))
    return -total_us if written.startswith("-") else total_us


class Snapshot:
    """The cluster at the time t_us, after the event `seq`."""

    __slots__ = ("cluster", "t_us", "seq", "node", "cuts", "held", "members")

    def __init__(self, cluster, t_us, seq, node, cuts, held, members):
        self.cluster, self.t_us, self.seq = cluster, t_us, seq
        self.node = node  # name -> Node
        self.cuts = cuts  # the directed links (from, to) that are cut
        self.held = held  # the cut links that hold their messages
        self.members = members  # whose votes count

    def moved(self, t_us, seq):
        return Snapshot(self.cluster, t_us, seq, self.node, self.cuts, self.held, self.members)

    def where(self, test):
        return frozenset(name for name, node in self.node.items() if test(node))

    def running(self):
        return self.where(lambda node: node.status == "up")

    def paused(self):
        return self.where(lambda node: node.status == "paused")

    def down(self):
        return self.where(lambda node: node.status == "down")

    def is_down(self, name):
        return self.node[name].status == "down"

    def claimants(self):
        """Returns the nodes in the leader role, even if paused or with an expired lease."""
        return self.where(lambda node: node.role == "leader")

    def leaders(self):
        """Returns the leaders, paused or not, whose lease (if any) is valid."""
        return self.where(lambda node: node.role == "leader" and self.t_us < (node.lease_until_us or 0))

    def acting(self):
        """Returns the leaders that can act."""
        return self.leaders() & self.running()

    def apart(self, names):
        """Returns true if some of these running nodes have no path between them.  Monitors and proxies do not relay."""
        relays = self.running() - self.cluster.of_kind("monitor", "proxy")
        return any(not names & self.running() <= self.side(name, relays) for name in names & self.running())

    def is_leader_conflict(self, names):
        """Returns true if these are more leaders than allowed."""
        return self.apart(names) if self.cluster.has_many_leaders else len(names) > 1

    def commands(self, name, *words):
        """Returns the commands so far that name the node."""
        return [each for each in self.cluster.commands if each.seq <= self.seq and each.word in words and name in each.nodes]

    def clock_us(self, name):
        """Returns the offset of the node's wall clock."""
        ahead_us = 0
        for command in self.commands(name, "clock"):
            ahead_us = 0 if command.rest == ["resync"] else ahead_us + offset_us(command.rest[0])
        return ahead_us

    def unplugged(self):
        return reduce(lambda nodes, command: unplugged_after(command, nodes),
                      (command for command in self.cluster.commands if command.seq <= self.seq), frozenset())

    def rules(self):
        """Returns the active firewall rules, as pairs of a node and the words that follow the nodes in its command."""
        rules = set()
        if not any(command.word == "block" for command in self.cluster.commands):
            return rules

        for command in (command for command in self.cluster.commands if command.seq <= self.seq):
            words = re.sub(r"^\S+(?: [A-J])+", "", command.text)
            named = {(name, words) for name in command.nodes}
            if command.word == "block":
                rules |= named
            elif command.word == "unblock":
                rules -= named
            elif command.text == "heal":
                rules = set()
        return rules

    def has_rule_between(self, name, other):
        """`other` may be "external", which a rule affects only if it names it."""
        def covers(words, peer):
            return peer in words.partition(" with ")[2].split() if " with " in words else peer != "external"
        return name != other and any(covers(words, other if node == name else name)
                                     for node, words in self.rules() if node in (name, other))

    def is_wiped(self, name):
        """Returns true if the node's next incarnation starts with an empty disk."""
        began = [event["seq"] for event in self.cluster.of("start", node=name) if event["seq"] <= self.seq]
        return any(command.seq > max(began, default=0) for command in self.commands(name, "wipe"))

    def component(self, name, which):
        """Returns the state of a node's "manager" or "server": "is down", "hangs" or None."""
        changes = [event.get("change") for event in self.cluster.of(which, "start", "stop", node=name)
                   if event["seq"] <= self.seq and event.get("change") not in ("missed", "not_paused", "not_stopped")]
        return {"killed": "is down", "exited": "is down", "stopped": "is down", "paused": "hangs"}.get(changes[-1])

    def names(self, name):
        """Returns the node's known leader, or None.  In the built-in election, this expires with its vote."""
        node = self.node[name]
        if node.role == "leader":
            return name
        if self.cluster.subject == "built-in" and self.t_us >= node.vote_until_us:
            return None
        return node.follows

    def follows_winner(self, name, leader):
        """Returns true if the node follows a node that has held a lease (in the built-in election, in the same
        term).
        """
        return self.names(name) == leader and any(
            lease["seq"] <= self.seq and (self.cluster.subject != "built-in" or lease["term"] == self.node[name].term)
            for lease in self.cluster.of("lease", node=leader))

    def followers(self, leader):
        return frozenset(name for name in self.node if name != leader and self.names(name) == leader)

    def reaches(self, sender, receiver):
        return (sender, receiver) not in self.cuts

    def neighbours(self, name):
        """Returns the node, and the running nodes with which it has a link that works in both directions."""
        return frozenset(other for other in self.running() | {name}
                         if self.reaches(name, other) and self.reaches(other, name))

    def side(self, name, among=None):
        """Returns the node, and those that it reaches over any path of two-way links within `among` (default: all)."""
        side, todo = {name}, [name]
        while todo:
            here = todo.pop()
            for other in self.node if among is None else among:
                if other not in side and self.reaches(here, other) and self.reaches(other, here):
                    side.add(other)
                    todo.append(other)
        return frozenset(side)

    def sides(self):
        return {self.side(name) for name in self.node}

    def one_way_cuts(self):
        return frozenset(link for link in self.cuts if link[::-1] not in self.cuts)

    def voters(self):
        """Returns the voters: the list that most nodes have reported, or the setting, or else the members."""
        lists = {event["node"]: frozenset(event["voters"]) for event in self.cluster.of("voters") if event["seq"] <= self.seq}
        reported = [voters for voters in lists.values() if voters]
        if reported:
            return max(reported, key=reported.count)
        return frozenset(self.cluster.header.get("voters") or self.members - self.cluster.of_kind("monitor", "proxy"))

    def quorum(self):
        """Returns how many votes of `members` a leader needs."""
        if self.cluster.subject == "built-in" and self.cluster.header["quorum"] == "none":
            return 1
        return len(self.voters()) // 2 + 1

    def __repr__(self):
        nodes = "; ".join(f"{name} {node.status} {node.word} term {node.term} names {self.names(name)}"
                          for name, node in self.node.items())
        cuts = " ".join(sorted(f"{a}>{b}" for a, b in self.cuts))
        return f"<{self.t_us} us, #{self.seq}: {nodes}; leaders {sorted(self.leaders())}; cut {cuts or '-'}>"


def term_of(event):
    term = event.get("term")
    return tuple(term) if isinstance(term, list) else term


def node_after(node, event, built_in):
    """Returns the node after one of its own events."""
    kind, now = event["event"], event["t_us"]
    if kind == "start":
        term = term_of(event) if built_in else node.term  # a program's term is in the trace only when it changes
        return Node(status="up", status_since_us=now, incarnation=node.incarnation + 1, role_since_us=now, term=term,
                    voted_for=event.get("voted"), vote_until_us=event.get("vote_until_us", 0), disk=node.disk)
    if kind == "stop" or (kind == "error" and event.get("ended") and node.status != "down"):
        cause = "error" if kind == "error" else node.stopping or "kill"
        if node.status == "down":
            return node
        return Node(status="down", cause=cause, status_since_us=now, incarnation=node.incarnation, role_since_us=now,
                    term=node.term, voted_for=node.voted_for, disk=node.disk)
    if kind == "fence" and event["action"] != "on" and node.status != "down":
        return node._replace(stopping="fence")
    if kind == "pause":
        return node._replace(status="paused", cause="pause", status_since_us=now)
    if kind == "hang" and node.status == "up":
        return node._replace(status="paused", cause="disk", status_since_us=now, hung=True)
    if kind == "resume" and node.hung:
        return node._replace(cause="disk")
    if kind == "resume" or (kind == "store" and node.cause == "disk"):
        return node._replace(status="up", cause=None, status_since_us=now, hung=False)
    if kind == "store":
        return node._replace(hung=False)
    if kind == "pre_vote":
        return node._replace(polling=True, follows=None)
    if kind == "role":
        word = event["role"]
        role = "leader" if word in LEADER_WORDS else "candidate" if word == "candidate" else "follower"
        return node._replace(
            role=role, word=word, term=term_of(event), polling=False,
            role_since_us=node.role_since_us if word == node.word else now,
            follows=node.follows if role != "leader" and not built_in else None,
            lease_until_us=node.lease_until_us if role == "leader" else None)
    if kind == "vote":
        return node._replace(term=max(node.term, event["term"]), voted_for=event["leader"],
                             vote_until_us=event["vote_until_us"],
                             polling=node.polling and event["leader"] == event["node"])
    if kind == "lease":
        until_us = FOREVER if event["until_us"] is None else event["until_us"]
        return node._replace(lease_until_us=until_us, lease_votes=frozenset(event.get("votes", ())),
                             lease_term=term_of(event))
    if kind == "follow":
        since_us = node.follows_since_us if event["leader"] == node.follows else now
        return node._replace(follows=event["leader"], follows_since_us=since_us, term=term_of(event), polling=False)
    if kind == "release":
        return node._replace(follows=None, vote_until_us=now)
    return node


def node_after_command(node, command, is_system):
    """Only for a real system does a crash differ from a kill."""
    if command.word in ("shutdown", "crash") and is_system and node.status != "down":
        return node._replace(stopping=command.word)
    if command.word == "kill":
        return node._replace(stopping=None)
    if command.word == "disk":
        return node._replace(disk=command.rest[0])
    return node


def window(printed):
    """Returns the first and last microsecond that truncate to these seconds, such as "0.419"."""
    whole, _, digits = printed.partition(".")
    first_us = int(whole) * 1_000_000 + int(digits.ljust(6, "0"))
    return first_us, first_us + 10 ** (6 - len(digits)) - 1


class Cluster:
    """A whole trace.  `header` and `verdict` are its first and last line; `verdict` is None if it is cut short."""

    def __init__(self, path):
        self.path = str(path)
        with (gzip.open if self.path.endswith(".gz") else open)(path, "rt", encoding="utf-8") as file:
            records = json.loads("[" + ",".join(file) + "]")
        self.header = records[0]
        self.verdict = records[-1] if records[-1]["type"] == "verdict" else None
        self.events = [record for record in records if record["type"] == "event"]
        self.names = self.header["nodes"]
        self.subject = ("system" if "system" in self.header else
                        "program" if "program_of_nodes" in self.header else "built-in")
        self.has_clients = bool(self.header.get("clients"))
        self.has_many_leaders = self.header.get("leaders") == "many"
        self.end_us = self.events[-1]["t_us"] if self.events else 0
        self.length_us = (self.verdict or {}).get("end_us", self.end_us)  # a run may go on after its last event

        self._by_kind = {}
        for event in self.events:
            self._by_kind.setdefault(event["event"], []).append(event)
        self.commands = [parse_command(event, self.names) for event in self.of("command")]
        self.violations = self.of("violation")
        self._changes = self._replay()
        self._seqs = [snapshot.seq for snapshot in self._changes]

    def _replay(self):
        """Computes the snapshot after each event that changes something."""
        now = Snapshot(self, 0, 0, dict.fromkeys(self.names, Node()), frozenset(), frozenset(), frozenset(self.names))
        changes, commands = [now], {command.seq: command for command in self.commands}
        severed = held = unplugged = frozenset()
        for event in self.events:
            kind, name = event["event"], event.get("node")
            if kind in MESSAGES:
                continue
            node, cuts, members = now.node, now.cuts, now.members
            if kind == "command":
                command = commands[event["seq"]]
                severed, unplugged = cuts_after(command, severed, self.names), unplugged_after(command, unplugged)
                held = (held | (severed - cuts if command.word == "hold" else set())) & severed
                cuts = severed | {(a, b) for a in self.names for b in self.names if a != b and {a, b} & unplugged}
                node = {each: node_after_command(old, command, self.subject == "system") if each in command.nodes else old
                        for each, old in node.items()}
            elif kind == "membership":
                members = frozenset(event["members"])
            elif name is not None:
                changed = node_after(node[name], event, self.subject == "built-in")
                if changed == node[name]:
                    continue
                node = {**node, name: changed}
            else:
                continue
            now = Snapshot(self, event["t_us"], event["seq"], node, cuts, held, members)
            changes.append(now)
        return changes

    def of_kind(self, *kinds):
        return frozenset(name for kind in kinds for name in self.header.get("kinds", {}).get(kind, ()))

    def with_client(self):
        return [name for name in self.names if name not in self.of_kind("witness", "monitor", "arbiter")]

    # ---- events ----

    def event(self, seq):
        return self.events[seq - self.events[0]["seq"]]

    def of(self, *kinds, node=None, from_us=0, until_us=FOREVER):
        """Returns the events of these kinds in order; both times are included."""
        found = [event for kind in kinds for event in self._by_kind.get(kind, ())
                 if from_us <= event["t_us"] <= until_us and node in (None, event.get("node"))]
        return sorted(found, key=lambda event: event["seq"]) if len(kinds) > 1 else found

    def events_at(self, printed, *kinds, node=None):
        """Returns the events of these kinds with this printed time."""
        first_us, last_us = window(printed)
        return [event for event in self.between(first_us, last_us)
                if event["event"] in kinds and node in (None, event.get("node"))]

    @cached_property
    def _times(self):
        return [event["t_us"] for event in self.events]

    def between(self, from_us, until_us):
        return self.events[bisect.bisect_left(self._times, from_us):bisect.bisect_right(self._times, until_us)]

    # ---- snapshots ----

    def _snapshot(self, t_us, seq):
        return self._changes[bisect.bisect_right(self._seqs, seq) - 1].moved(t_us, seq)

    def after(self, seq):
        return self._snapshot(self.event(seq)["t_us"], seq)

    def before(self, seq):
        return self._snapshot(self.event(seq)["t_us"], seq - 1)

    def at(self, t_us):
        count = bisect.bisect_right(self._times, t_us)
        return self._snapshot(t_us, self.events[count - 1]["seq"] if count else 0)

    def during(self, from_us, until_us):
        """Returns the snapshots between two times, in order: before the events at from_us, after each state change,
        and at each expiry of a lease or vote.
        """
        now = self.at(from_us - 1)
        now = now.moved(from_us, now.seq)
        yield now
        for index in range(bisect.bisect_right(self._seqs, now.seq), len(self._changes) + 1):
            following = self._changes[index] if index < len(self._changes) else None
            last_us = min(until_us, following.t_us) if following else until_us
            if last_us > now.t_us:
                expiries = {t_us for node in now.node.values() for t_us in (node.lease_until_us, node.vote_until_us)
                            if t_us and now.t_us < t_us <= last_us}
                yield from (now.moved(t_us, now.seq) for t_us in sorted(expiries))
            if following is None or following.t_us > until_us:
                return
            now = following
            yield now

    def ever(self, printed, test):
        """Returns true if `test` holds in some snapshot with this printed time."""
        return any(map(test, self.during(*window(printed))))

    @cached_property
    def instants(self):
        """Returns the last state of each instant at which something changes."""
        return list({snapshot.t_us: snapshot for snapshot in self.during(0, self.end_us)}.values())

    def intervals(self, test):
        """Returns the maximal intervals (from_us, until_us) in which `test` holds.  An open interval ends at end_us.
        States between two events of one instant are ignored.
        """
        found, since_us = [], None
        for snapshot in self.instants:
            holds = test(snapshot)
            if holds and since_us is None:
                since_us = snapshot.t_us
            elif not holds and since_us is not None:
                found.append((since_us, snapshot.t_us))
                since_us = None
        return found if since_us is None else found + [(since_us, self.end_us)]

    def since(self, t_us, test):
        """Returns the time since which `test` has held continuously, or None if it does not hold."""
        return next((begin for begin, end in self.intervals(test)
                     if begin <= t_us and (t_us < end or end == self.end_us)), None)

    # ---- aggregates ----

    def overlaps(self):
        """Returns the intervals in which several nodes lead."""
        return self.intervals(lambda snapshot: len(snapshot.leaders()) > 1)

    def elections(self):
        """Returns the `role` events with which a node begins to lead, or leads in a new term."""
        def is_new(event):
            old = self.before(event["seq"]).node[event["node"]]
            return old.role != "leader" or old.term != term_of(event)
        return [event for event in self.of("role") if event["role"] in LEADER_WORDS and is_new(event)]

    def voters(self, leader, term, until_us=FOREVER):
        """Built-in election: who has voted for this node in this term."""
        return frozenset(vote["node"] for vote in self.of("vote", until_us=until_us)
                         if (vote["leader"], vote["term"]) == (leader, term))

    def writes(self, kind, node=None, until_us=FOREVER):
        """Real systems: how many writes are known to be "acknowledged" or "lost" by that time."""
        return sum(event["count"] for event in self.of(kind, node=node, until_us=until_us))
