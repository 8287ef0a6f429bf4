"""Checks incident summaries against the trace: from `explain` in each format, from a failed run, and on the
dashboard.

Parses the printed sentences, with one function per sentence.  Also checks that each line is based on events of the
right kind, and that every cause and election has a line.
"""
import json
import re

from events import described_by, says_what_was_lost
from metrics import Metrics
from runs import ringleader, screen
from cluster import FOREVER, offset_us, window

TOGETHER_US = 100_000  # maximum time between the events that one line merges
WHO = r"all|\d+ nodes|\d+|[A-J](?:,[A-J])+|[A-J](?:(?:, | and )[A-J])*"
LINKS = r"[A-J][->][A-J](?:(?:, |,| and )[A-J][->][A-J])*"
PARTS = {
    "WHO": f"(?P<who>{WHO})", "LIST": f"(?P<listed>{WHO})", "NODE": "(?P<node>[A-J])", "OTHER": "(?P<other>[A-J])",
    "TERM": r"term (?P<term>\d+(?:/[A-J])?)", "LINKS": f"(?P<links>{LINKS})",
    "VOTES": r"(?: with (?P<votes>\d+) of (?P<voters>\d+) votes|(?P<alone> as the only voter))?",
    "LED": r"(?:: it led term (?P<term>\d+(?:/[A-J])?)|(?P<led>: it was the leader))?",
    "AFTER": r'(?: after "(?P<message>.*)" from (?P<other>[A-J])|(?P<timer> when its timer fires)|; it says "(?P<says>.*)")?',
}
SENTENCES = []


def sentence(*patterns, based_on):
    """Registers a function that returns whether a Line matching these patterns is true."""
    def register(test):
        for pattern in patterns:
            for name, part in PARTS.items():
                pattern = re.sub(rf"\b{name}\b|<{name}>", lambda _: part, pattern)
            SENTENCES.append((re.compile(pattern), test, set(based_on.split())))
        return test
    return register


def printed_term(term):
    return f"{term[0]}/{term[1]}" if isinstance(term, (tuple, list)) and term[1] else \
        str(term[0] if isinstance(term, (tuple, list)) else term)


def quotes(quoted, whole):
    return whole.startswith(quoted[:-1]) if quoted.endswith("…") else quoted == whole


def matches_printed(printed, us):
    """Returns true if a text such as "20 ms" or "1.50 s" equals `us` at its printed precision."""
    number, unit = printed.split()
    scale = {"us": 1, "ms": 1000, "s": 1_000_000}[unit]
    return abs(float(number) * scale - us) < scale / 10 ** len(number.partition(".")[2])


def microseconds(written):
    number, unit = re.fullmatch(r"([\d.]+)(us|ms|s)?", written).groups()
    return round(float(number) * {"us": 1, "ms": 1000}.get(unit, 1_000_000))


class Line:
    """A sentence whose time is from first_us to last_us.  The parts of its pattern are attributes."""

    def __init__(self, cluster, first_us, last_us, match):
        self.cluster, self.first_us, self.last_us, self.text = cluster, first_us, last_us, match[0]
        self.parts = match.groupdict()

    def __getattr__(self, name):
        return self.parts.get(name)

    def snapshots(self):
        return self.cluster.during(self.first_us, self.last_us)

    def ever(self, test):
        return any(map(test, self.snapshots()))

    def events(self, *kinds, node=None, since_us=0):
        """Returns the events at the line's time, or up to since_us earlier."""
        return self.cluster.of(*kinds, node=node, from_us=self.first_us - since_us, until_us=self.last_us)

    def commands(self, *words, since_us=0):
        return [command for command in self.cluster.commands
                if command.word in words and self.first_us - since_us <= command.t_us <= self.last_us]

    def names(self, nodes, who=None):
        """Returns true if these nodes include all that the sentence names, or as many as it counts."""
        who = who or self.who
        if who[0].isdigit():
            return len(nodes) >= int(who.split()[0])
        return set(self.cluster.names if who == "all" else re.findall(r"\b[A-J]\b", who)) <= set(nodes)

    def became(self, kind, test, since_us=TOGETHER_US):
        """Returns true if each node has a recent event that passes `test`, the last one at the line's time."""
        def holds(snapshot):
            recent = {event["node"] for event in self.events(kind, since_us=since_us) if event["seq"] <= snapshot.seq}
            return self.names({name for name in recent if test(snapshot.node[name])})
        return any(holds(self.cluster.after(event["seq"])) for event in self.events(kind))

    def was_issued(self, word, test=lambda command: True):
        given = [command for command in self.commands(word, since_us=TOGETHER_US) if test(command)]
        return any(command.t_us >= self.first_us for command in given) and \
            self.names({name for command in given for name in command.nodes})

    def has_term(self, term):
        return self.term is None or self.term == printed_term(term)

    def led_before(self, seqs):
        """The part ": it led term 3" is true before one of these events.  The term is that of its lease, for a leader
        may have asked for a later one since."""
        def lease_term(snapshot):
            return [lease for lease in self.cluster.of("lease", node=self.who) if lease["seq"] <= snapshot.seq][-1]["term"]
        return (self.term is None and self.led is None) or any(
            self.who in snapshot.leaders() and self.has_term(lease_term(snapshot))
            for snapshot in map(self.cluster.before, seqs))

    def has_reason(self, event):
        """The part AFTER is true of this program event."""
        if self.says is not None:
            return quotes(self.says, event.get("why", ""))
        if self.message is None and self.timer is None:
            return True
        inputs = [each for each in self.cluster.of("deliver", "alarm", node=event["node"], until_us=event["t_us"],
                                                 from_us=event["t_us"] - TOGETHER_US) if each["seq"] < event["seq"]]
        expected = ("alarm", None, None) if self.timer else ("deliver", self.message, self.other)
        return bool(inputs) and (inputs[-1]["event"], inputs[-1].get("message"), inputs[-1].get("from")) == expected

    def directions(self):
        """Returns the directed links that the part LINKS names."""
        found = re.findall(r"([A-J])([->])([A-J])", self.links)
        return {(a, b) for a, _, b in found} | {(b, a) for a, kind, b in found if kind == "-"}

    def counts_votes(self, snapshot):
        votes, voters = snapshot.node[self.node].lease_votes & snapshot.members, snapshot.members
        if self.alone:
            return voters == {self.node}
        return self.votes is None or (int(self.votes), int(self.voters)) == (len(votes), len(voters))


def pairs(directions):
    return {frozenset(direction) for direction in directions}


# ---- nodes ----


@sentence("WHO starts?", based_on="start")
def starts(line):
    return line.became("start", lambda node: node.incarnation == 1)


@sentence("WHO (?:is|are) killed<LED>", based_on="stop")
def is_killed(line):
    return line.became("stop", lambda node: node.cause == "kill") and \
        line.led_before(event["seq"] for event in line.events("stop"))


@sentence("WHO (?:crashes|crash)<LED>", based_on="stop")
def crashes(line):
    return line.became("stop", lambda node: node.cause == "crash") and \
        line.led_before(event["seq"] for event in line.events("stop"))


@sentence("WHO starts? empty", "WHO (?:starts with an empty disk|start with empty disks)", based_on="start")
def starts_empty(line):
    emptied = {event["node"] for event in line.events("start", since_us=TOGETHER_US)
               if line.cluster.before(event["seq"]).is_wiped(event["node"])}
    return starts_again(line) and line.names(emptied)


@sentence("shutdown of WHO", "WHO (?:is|are) asked to shut down<LED>", based_on="command")
def is_asked_to_shut_down(line):
    return line.was_issued("shutdown") and line.led_before(command.seq for command in line.commands("shutdown"))


@sentence("WHO (?:has|have) shut down", based_on="stop")
def has_shut_down(line):
    return line.became("stop", lambda node: node.cause == "shutdown")


@sentence("WHO (?:has|have) ended", "WHO ended by (?:itself|themselves)", based_on="stop")
def has_ended(line):
    return line.became("stop", lambda node: node.cause == "error" or (node.status == "down" and node.disk == "fails"))


@sentence("WHO (?:misbehaves|misbehave)", "WHO breaks? the protocol", based_on="error")
def breaks_the_protocol(line):
    return line.became("error", lambda node: True)


@sentence("WHO starts? again", based_on="start")
def starts_again(line):
    return line.became("start", lambda node: node.incarnation > 1 and node.status != "down")


@sentence("WHO (?:is|are) back", based_on="start role")
def is_back(line):
    """A real system is back when it reports a role."""
    if line.cluster.subject != "system":
        return starts_again(line)
    return line.became("role", lambda node: node.incarnation > 1 and node.status != "down" and
                       node.word not in ("starting", "unknown"))


@sentence("WHO (?:is|are) paused<LED>", based_on="pause")
def is_paused(line):
    return line.became("pause", lambda node: node.cause == "pause") and \
        line.led_before(event["seq"] for event in line.events("pause"))


@sentence("WHO waits? for (?:its disk|their disks|disk)", based_on="hang")
def waits_for_its_disk(line):
    return line.became("hang", lambda node: node.status == "paused")


@sentence("WHO resumes?", based_on="resume")
def resumes(line):
    return line.became("resume", lambda node: node.cause != "pause")


@sentence("WHO resigns?", based_on="role")
def resigns(line):
    return line.was_issued("resign") and line.became("role", lambda node: node.role == "follower")


@sentence("WHO (?:is |are )?asked to resign", based_on="command")
def is_asked_to_resign(line):
    return line.was_issued("resign")


@sentence(r"WHO (?:is|are) told (?P<what>.*?)(?: (?P<times>\d+) times)?", "tell WHO (?P<what>.*)", based_on="command")
def is_sent(line):
    def has_body(command):
        body = command.text[command.text.index("{"):]
        return line.what == body or quotes(line.what, json.loads(body)["type"])
    given = [command for command in line.commands("tell", since_us=TOGETHER_US) if has_body(command)]
    return line.was_issued("tell", has_body) and len(given) >= int(line.times or 1)


@sentence("exec on NODE(?:: (?P<what>.*))?", based_on="exec")
def runs_a_command(line):
    return any(quotes(line.what or "…", event["command"]) for event in line.events("exec", node=line.node))


def describes(line, kind):
    """The sentence matches such an event, possibly truncated."""
    return any(quotes(line.text, described_by(event)) for event in line.events(kind))


@sentence("`[^`]*` on NODE .*", based_on="action")
def has_an_action(line):
    return describes(line, "action")


@sentence("NODE (?:fences|powers on) .*", based_on="fence")
def switches_the_power(line):
    return describes(line, "fence") or any(line.text == described_by(event).replace("itself", event["node"]).partition(" (")[0]
                                          for event in line.events("fence"))


@sentence("NODE lost [\\d.]+ (?:bytes?|[KMG]B).*", based_on="power_loss")
def loses_unsynced_data(line):
    return any(says_what_was_lost(line.text, event) for event in line.events("power_loss", node=line.node))


@sentence("NODE kept .*", based_on="power_loss")
def keeps_untested_data(line):
    return any("untested" in event and ("because" not in line.text or event.get("kept_file", "all its files") in line.text)
               for event in line.events("power_loss", node=line.node))


def describes_component(line, which):
    briefly = {"killed": "down", "exited": "down", "stopped": "down", "started": "starts", "paused": "hangs", "resumed": "resumes"}
    return describes(line, which) or any(quotes(line.text, f"{line.node}'s {which} {briefly.get(event['change'])}")
                                        for event in line.events(which, node=line.node))


@sentence("NODE's manager .*", based_on="manager")
def reports_manager_event(line):
    return describes_component(line, "manager")


@sentence("NODE's server .*", based_on="server")
def reports_server_event(line):
    return describes_component(line, "server")


@sentence("a fault misses", based_on="manager server")
def misses_a_component(line):
    return any(event["change"] in ("missed", "not_paused", "not_stopped") for which in ("manager", "server") for event in line.events(which))


@sentence(r"(?P<name>[a-z][\w-]*) (?:on NODE|is (?P<done>done)|(?P<fails>fails))", based_on="action")
def has_an_action_briefly(line):
    stages = {"done"} if line.done else {"failed", "timed_out", "interrupted", "not_run"} if line.fails else {"began"}
    return any(event["name"] == line.name and event["stage"] in stages for event in line.events("action", node=line.node))


@sentence(r"WHO's clock jumps (?P<way>forward|back) by (?P<step>\S+)", r"the clocks of WHO jump (?P<way>forward|back) by (?P<step>\S+)",
          r"clock WHO (?P<way>[-+])(?P<step>\S+)", based_on="command")
def clock_jumps(line):
    step_us = offset_us(line.step) * (-1 if line.way in ("back", "-") else 1)
    return line.was_issued("clock", lambda command: offset_us(command.rest[0]) == step_us)


@sentence("WHO's clock jumps to the true time", "the clocks of WHO jump to the true time", "clock WHO resync", based_on="command")
def clock_is_set_right(line):
    return line.names({name for command in line.commands("clock") for name in command.nodes
                       if line.cluster.before(command.seq).clock_us(name) != 0 == line.cluster.after(command.seq).clock_us(name)})


@sentence(r"WHO's clock runs (?P<percent>[\d.]+)% (?P<way>fast|slow)",
          r"the clocks of WHO run (?P<percent>[\d.]+)% (?P<way>fast|slow)", r"drift WHO (?P<way>[-+])(?P<percent>[\d.]+)%",
          "WHO's clock runs right again", "the clocks of WHO run right again", "no drift of WHO", based_on="command")
def drifts(line):
    ppm = round(float(line.percent or 0) * 10_000) * (-1 if line.way in ("slow", "-") else 1)
    return line.was_issued("drift", lambda command: round(float(command.rest[0].rstrip("%")) * 10_000) == ppm)


@sentence("WHO's disk (?:is )?(?P<how>hang|fail|work|slow|full)s?(?:: (?P<delay>.*))?",
          "(?:the disks of|disks) WHO (?:are )?(?P<how>hang|fail|work|slow|full)(?:: (?P<delay>.*))?", based_on="command")
def disk_changes(line):
    return line.was_issued("disk", lambda command: command.rest[0].startswith(line.how) and
                          (line.delay is None or matches_printed(line.delay, microseconds(command.rest[1]))))


# ---- links ----


@sentence(r"partition:? (?P<sides>[A-J]+(?: ?\| ?[A-J]+)+)", "partition in (?P<count>two)", r"(?P<count>\d+)-way partition",
          based_on="command")
def is_partitioned(line):
    """Nothing at all crosses from one side to another."""
    def holds(snapshot):
        sides = snapshot.sides()
        if any(snapshot.reaches(a, b) for side in sides for a in side for b in set(snapshot.node) - side):
            return False
        if line.count:
            return len(sides) == int(line.count.replace("two", "2"))
        return sides == {frozenset(side.strip()) for side in line.sides.split("|")}
    return any(holds(line.cluster.after(command.seq)) for command in line.commands("partition", "isolate", "cut"))


@sentence("WHO (?:is|are) (?:(?P<out>unplugged)<LED>|plugged in)", based_on="command")
def link_plug_changes(line):
    given = line.commands("unplug" if line.out else "plug", since_us=TOGETHER_US)
    changed = {name for command in given for name in line.cluster.before(command.seq).unplugged() ^ line.cluster.after(command.seq).unplugged()}
    return line.names(changed) and given[-1].t_us >= line.first_us and line.led_before(command.seq for command in given)


def packets_of(command):
    """Returns the summary's description of the packets in a command such as `block A port 80 inbound with B`."""
    rule = re.fullmatch(r"\S+(?: [A-J])+(?: (port|vrrp|arp|icmp|multicast)( \d+)?)?(?: (inbound|outbound))?"
                        r"(?: reject)?( with(?: [A-J]| external)+)?", command.text)
    kind, number, direction, peers = (part or "" for part in rule.groups())
    packets = {"": "traffic", "port": f"port{number}", "multicast": "multicast"}.get(kind, kind.upper())
    return f"{direction} {packets}{peers}".strip()


@sentence(r"(?P<packets>.+) is (?P<change>blocked|unblocked) on WHO<LED>",
          r"(?P<packets>.+) (?P<change>blocked|unblocked): WHO", based_on="command")
def firewall_changes(line):
    word = {"blocked": "block", "unblocked": "unblock"}[line.change]
    given = [command for command in line.commands(word, since_us=TOGETHER_US) if packets_of(command) == line.packets]
    return line.names({name for command in given for name in command.nodes}) and \
        given[-1].t_us >= line.first_us and line.led_before(command.seq for command in given)


@sentence(r"(?:(?:in|out)bound|port|traffic|VRRP|ARP|ICMP|multicast)\b.*…", based_on="command")
def firewall_changes_in_brief(line):
    """The sentence is truncated."""
    return any(quotes(line.text, f"{packets_of(command)}{is_}{command.word}ed{on}{','.join(sorted(command.nodes))}")
               for command in line.commands("block", "unblock") for is_, on in ((" is ", " on "), (" ", ": ")))


@sentence(r"(?:TCP reset on|reset) (?:LINKS|(?P<count>\d+) links?)", based_on="command")
def connections_are_reset(line):
    given = {frozenset(command.link) for command in line.commands("reset", since_us=TOGETHER_US)}
    return bool(line.commands("reset")) and (pairs(line.directions()) <= given if line.links else int(line.count) <= len(given))


def changed_links(line, words, old_minus_new):
    """Returns, for each command at the line's time, the directed links changed by it and the commands just before
    it.
    """
    given = line.commands(*words, since_us=TOGETHER_US)
    for last in (command for command in given if command.t_us >= line.first_us):
        for first in (command for command in given if command.seq <= last.seq):
            old, new = line.cluster.before(first.seq), line.cluster.after(last.seq)
            if old_minus_new:
                yield old.cuts - old.held - new.cuts
                continue

            cut = new.cuts - new.held - old.cuts
            yield cut
            yield cut - held_in_instant(line.cluster, last)  # those have a line of their own


def of_instant(cluster, last):
    """Returns the commands of an instant up to this one, with no arrival of a message between them."""
    arrivals = [event["seq"] for event in cluster.of("deliver", "drop", from_us=last.t_us, until_us=last.t_us) if event["seq"] < last.seq]
    return [command for command in cluster.commands if command.t_us == last.t_us and max(arrivals, default=-1) < command.seq <= last.seq]


def held_in_instant(cluster, last):
    return {link for command in of_instant(cluster, last) for link in cluster.before(command.seq).held}


def names_links(line, changes):
    return any(line.directions() == changed if line.links else len(pairs(changed)) == int(line.count) for changed in changes)


@sentence(r"(?:links? LINKS|(?P<count>\d+) links?)(?: is| are)? cut(?: \(from .*\))?", based_on="command")
def links_are_cut(line):
    return names_links(line, changed_links(line, ("cut", "isolate"), False))


@sentence(r"one-way cuts?: LINKS(?: \(from .*\))?", r"(?P<count>\d+) one-way cuts?", based_on="command")
def links_are_cut_one_way(line):
    return names_links(line, (changed for changed in changed_links(line, ("cut", "isolate"), False)
                              if len(pairs(changed)) == len(changed)))


@sentence(r"(?:links? LINKS|(?P<count>\d+) links?)(?: is| are)? healed", based_on="command")
def links_are_healed(line):
    return names_links(line, changed_links(line, ("heal", "partition", "hold"), True))


ROUTE = (r"(?:(?P<way>to and from|to/from|to|from) NODE|from WHO to LIST|"
         rf"between OTHER and (?:each of )?(?P<peers>{WHO})|(?:on )?(?:LINKS|(?P<count>\d+) links?))")


def names_route(line, test):
    """Returns true if ROUTE matches the links that test(commands) returns, for some consecutive commands of one
    instant.
    """
    def fits(links):
        if line.count:
            return len(pairs(links)) == int(line.count)
        if line.links:
            return line.directions() == links
        if line.way:
            others = set(line.cluster.names) - {line.node}
            return links == ({(line.node, other) for other in others if "from" in line.way} |
                             {(other, line.node) for other in others if "to" in line.way})
        if line.peers:
            return links == {link for peer in re.findall("[A-J]", line.peers) for link in ((line.other, peer), (peer, line.other))}
        return links == {(a, b) for a in re.findall("[A-J]", line.who) for b in re.findall("[A-J]", line.listed)}

    for last in line.commands("hold", "heal", "cut", "isolate", "partition", "unplug"):
        given = of_instant(line.cluster, last)
        if any(fits(test(given[first:])) for first in range(len(given))):
            return True
    return False


@sentence(f"(?:all )?messages {ROUTE} are held(?: back)?", f"held: {ROUTE}", based_on="command")
def messages_are_held(line):
    cluster = line.cluster
    return names_route(line, lambda given: {link for command in given for link in
                                            cluster.after(command.seq).held - cluster.before(command.seq).held})


@sentence(f"the held messages {ROUTE} can arrive now", f"messages {ROUTE} are released", f"released: {ROUTE}", based_on="command")
def held_messages_are_released(line):
    cluster = line.cluster
    return names_route(line, lambda given: {link for command in given for link in cluster.before(command.seq).held} -
                       cluster.after(given[-1].seq).cuts)


@sentence(f"a cut loses the held messages {ROUTE}", f"held messages {ROUTE} are lost", f"lost: {ROUTE}", based_on="command")
def held_messages_are_lost(line):
    def lost_by(command):
        old, new = line.cluster.before(command.seq), line.cluster.after(command.seq)
        return held_in_instant(line.cluster, command) & (new.cuts - new.held) - (old.cuts - old.held)
    return names_route(line, lambda given: {link for command in given for link in lost_by(command)})


@sentence("(?:all )?links are healed", based_on="command")
def all_links_are_healed(line):
    def ends_a_rule(command):
        earlier = [each.word for each in line.cluster.commands if each.seq < command.seq and
                   (each.word == "block" or each.text == "heal")]
        return command.text == "heal" and earlier[-1:] not in ([], ["heal"])

    return any((line.cluster.before(command.seq).cuts or ends_a_rule(command)) and not line.cluster.after(command.seq).cuts
               for command in line.commands("heal", "partition"))


FAULT = "(?P<word>delay|loss|duplicate|reorder)"
WHERE = r"(?:(?: on)? (?:LINKS|(?P<count>\d+) links?))?"


@sentence(rf"{FAULT} (?P<amount>[\d.]+(?:%| [um]?s)){WHERE}", f"no more {FAULT}{WHERE}", f"(?P<vague>some|less) {FAULT}",
          based_on="command")
def links_have_a_fault(line):
    def has_amount(command):
        amount = microseconds(command.rest[0]) if line.word == "delay" else float(command.rest[0].rstrip("%"))
        if line.amount is None:
            return (amount > 0) == (line.vague == "some")
        return matches_printed(line.amount, amount) if line.word == "delay" else float(line.amount[:-1]) == amount

    everywhere = {(a, b) for a in line.cluster.names for b in line.cluster.names if a != b}
    given = [command for command in line.commands(line.word, since_us=TOGETHER_US) if has_amount(command)]
    links = {link for command in given for link in ([command.link] if command.link else everywhere)}
    if not given or given[-1].t_us < line.first_us:
        return False
    if line.links:
        return line.directions() <= links
    return bool(line.vague) or (len(pairs(links)) >= int(line.count) if line.count else links == everywhere)


# ---- quorums ----


def largest_vote(snapshot, voters):
    return max((len(snapshot.side(name, snapshot.running()) & voters) for name in snapshot.running()), default=0)


@sentence(r"no quorum(?:: it takes (?P<need>\d+) of (?P<voters>\d+) votes)?", based_on="start stop pause resume command membership")
def has_no_quorum(line):
    return line.ever(lambda snapshot: largest_vote(snapshot, snapshot.members) < snapshot.quorum() and not snapshot.acting() and
                     (line.need is None or (int(line.need), int(line.voters)) == (snapshot.quorum(), len(snapshot.members))))


@sentence("no quorum yet", "no quorum until the members change", based_on="start stop pause resume command membership")
def has_no_quorum_yet(line):
    def would_have(snapshot):
        live = snapshot.running() | snapshot.paused()
        return 2 * largest_vote(snapshot, live) > len(live)
    return has_no_quorum(line) and line.ever(would_have)


@sentence("no node is running", based_on="start stop pause resume hang command membership")
def nothing_runs(line):
    return line.ever(lambda snapshot: not snapshot.running())


@sentence("NODE joins(?:, so the quorum is larger)?", based_on="membership")
def joins(line):
    def holds(old, new):
        return new.members - old.members == {line.node} and (new.quorum() > old.quorum() or "," not in line.text)
    return any(holds(line.cluster.before(event["seq"]), line.cluster.after(event["seq"])) for event in line.events("membership"))


def is_list(line, nodes):
    return line.names(nodes, line.listed) and len(nodes) == (
        int(line.listed.split()[0]) if line.listed[0].isdigit() else len(re.findall(r"\b[A-J]\b", line.listed)))


@sentence("(?:the )?voters: LIST", based_on="")
def are_the_voters(line):
    """Some node must have reported the list.  Other tests check whose list counts."""
    cluster = line.cluster
    lists = [cluster.header.get("voters")] + [event["voters"] for event in cluster.of("voters", until_us=line.last_us)]
    return any(is_list(line, nodes) for nodes in lists if nodes) or line.ever(
        lambda snapshot: is_list(line, snapshot.where(lambda node: node.word in ("leader", "follower", "candidate", "witness"))))


@sentence("WHO sees? LIST as the voters", "WHO: new voters", based_on="voters")
def has_own_voters(line):
    return bool(line.events("voters")) and line.names({event["node"] for event in line.events("voters", since_us=TOGETHER_US)
                                                       if line.listed is None or is_list(line, event["voters"])})


# ---- elections ----


def dropped_heartbeats(line):
    return [event for event in line.events("drop") if event["message"] == "heartbeat" and
            line.node in (None, event["origin"]) and event["origin"] in line.cluster.before(event["seq"]).leaders()]


@sentence("heartbeat lost", "NODE's heartbeat is lost", based_on="drop")
def heartbeat_is_lost(line):
    return any(event["reason"] in ("partition", "down", "loss", "full", "unanswered") for event in dropped_heartbeats(line))


@sentence("heartbeat fails", "NODE's heartbeat finds no majority", based_on="drop")
def heartbeat_finds_no_majority(line):
    return any(event["reason"] == "no-quorum" for event in dropped_heartbeats(line))


def changes(line, test):
    """Returns true if `test` changes from false to true at the line's time."""
    was = line.cluster.at(line.first_us - 1)
    truths = [test(was)] + [test(snapshot) for snapshot in line.snapshots()]
    return any(new and not old for old, new in zip(truths, truths[1:]))


@sentence("NODE's lease expires", based_on="lease role")
def lease_expires(line):
    by_own_clock = any(event.get("why") == "lease-ended" for event in line.events("role", node=line.node))
    return changes(line, lambda snapshot: line.node not in snapshot.leaders()) and (by_own_clock or line.ever(
        lambda snapshot: snapshot.node[line.node].lease_until_us == snapshot.t_us))


@sentence("NODE has no lease", "NODE is the leader without a lease", based_on="lease")
def has_no_lease(line):
    return any(line.node in snapshot.claimants() - snapshot.leaders()
               for snapshot in (line.cluster.after(event["seq"]) for event in line.events("lease", node=line.node)))


def new_leases(line):
    """Returns the snapshots just after the node gets its first valid lease of a term."""
    for event in line.events("lease", node=line.node):
        old, new = line.cluster.before(event["seq"]), line.cluster.after(event["seq"])
        earlier = [each for each in line.cluster.of("lease", node=line.node) if each["seq"] < event["seq"]]
        if line.node in new.leaders() and (line.node not in old.leaders() or earlier[-1]["term"] != event["term"]):
            yield new


@sentence("NODE has a new lease", based_on="lease")
def has_a_new_lease(line):
    return any(new_leases(line))


@sentence("vote for NODE expires", "OTHER's vote for NODE expires", based_on="vote start")
def vote_expires(line):
    return line.ever(lambda snapshot: any(node.voted_for == line.node and node.vote_until_us == snapshot.t_us and
                                        line.other in (None, name) for name, node in snapshot.node.items()))


@sentence("pre-vote by WHO", "WHO (?:starts a pre-vote|have begun pre-votes)", r"(?P<who>\d+) pre-votes", based_on="pre_vote")
def starts_a_pre_vote(line):
    """Since the last election, or since the last fault."""
    since_us = max((event["t_us"] for event in line.cluster.of("lease", "start", "stop", until_us=line.first_us - 1)
                    if event["event"] != "lease" or line.who == "all"), default=0)
    return bool(line.events("pre_vote")) and \
        line.names({event["node"] for event in line.cluster.of("pre_vote", from_us=since_us, until_us=line.last_us)})


@sentence(r"NODE requests votes(?:: it needs (?P<need>\d+) of (?P<voters>\d+))?", "NODE (?P<need_one>announces) itself(?: as the leader)?",
          based_on="role")
def requests_votes(line):
    def holds(snapshot):
        is_enough = line.cluster.header["quorum"] == "none" or snapshot.members == {line.node}
        return is_enough == bool(line.need_one) and \
            (line.need is None or (int(line.need), int(line.voters)) == (snapshot.quorum(), len(snapshot.members)))
    return any(event["role"] == "candidate" and holds(line.cluster.after(event["seq"]))
               for event in line.events("role", node=line.node))


@sentence("WHO (?:is a candidate|are candidates)(?: in TERM)?<AFTER>", r"(?P<who>\d+) candidates", based_on="role deliver")
def is_a_candidate(line):
    return line.became("role", lambda node: node.role == "candidate" and line.has_term(node.term)) and \
        any(line.has_reason(event) for event in line.events("role") if event["role"] == "candidate")


@sentence(r"NODE's (?P<times>\d+)(?:st|nd|rd|th) try",
          r"NODE is a candidate for the (?P<times>\d+)(?:st|nd|rd|th) time(?: since (?P<since>[\d.]+) s(?:, now in TERM)?"
          rf'(?:; (?P<mute>{WHO}) got its "(?P<message>[^"]*)" and sent no vote or other answer)?'
          rf'(?:; its "(?P<lost>[^"]*)" has not reached (?P<unreached>{WHO}))?)?', based_on="role")
def is_a_candidate_again(line):
    cluster, times = line.cluster, int(line.times)
    stood = [event for event in cluster.of("role", node=line.node, until_us=line.last_us) if event["role"] == "candidate"]

    def holds(first, last):
        between = [event for event in cluster.between(first["t_us"], last["t_us"]) if first["seq"] < event["seq"] < last["seq"]]
        got = [event for event in between if event["event"] == "deliver" and event["from"] == line.node != event["to"]]
        answered = {event["from"] for event in between if event["event"] == "send" and event["to"] == line.node}
        request = line.message or line.lost
        reached = {event["to"] for event in got if event["message"] == request}
        asked = {event["to"] for event in cluster.of("send", node=line.node, from_us=first["t_us"] - TOGETHER_US, until_us=last["t_us"])
                 if event["message"] == request}
        return (line.has_term(last["term"]) and
                (line.since is None or window(line.since)[0] <= first["t_us"] <= window(line.since)[1]) and
                (line.mute is None or line.names(reached - answered, line.mute)) and
                (line.unreached is None or line.names(asked - reached, line.unreached)))

    return any(holds(stood[at - times + 1], last) for at, last in enumerate(stood)
               if last["t_us"] >= line.first_us and at + 1 >= times)


@sentence("no candidate", "no node leads or is a candidate", based_on="expect violation")
def has_no_candidate(line):
    return line.ever(lambda snapshot: not snapshot.where(lambda node: node.role != "follower"))


@sentence("WHO reports? the role (?P<word>.*)", "WHO: (?P<word>(?!new voters).*)", based_on="role")
def has_its_own_role(line):
    return line.became("role", lambda node: quotes(line.word, node.word))


REFUSAL = r'(?:: (?:its vote|their votes) for (?:OTHER|(?P<itself>itself)) (?:is|are) still valid|(?P<low>: .\'s term is not high enough))?'


@sentence("WHO refuses? NODE", "WHO refuses? (?P<vote>to vote) for NODE" + REFUSAL,
          "WHO refuses? NODE's (?P<pre_vote>pre-vote)" + REFUSAL, based_on="send drop")
def refuses(line):
    def is_refusal(event):
        voter = line.cluster.before(event["seq"]).node[event["from" if event["event"] == "send" else "to"]]
        bound_to = line.who if line.itself else line.other
        if event["origin"] != line.node or (bound_to and (voter.voted_for != bound_to or voter.vote_until_us < event["t_us"])):
            return False
        if event["event"] == "drop":
            return event["message"] == "pre-vote" and event["reason"] == "not-free" and not line.vote
        return (event["message"] == "heartbeat" and event["from"] not in event["votes"] and not line.pre_vote and
                (not line.low or event["term"] <= voter.term))

    refusals = [event for event in line.events("send", "drop", since_us=TOGETHER_US) if is_refusal(event)]
    return any(event["t_us"] >= line.first_us for event in refusals) and \
        line.names({event["from" if event["event"] == "send" else "to"] for event in refusals})


@sentence("NODE gets no majority", "NODE gives up: no majority in time", based_on="role")
def gives_up(line):
    return any(event["role"] == "follower" and line.cluster.before(event["seq"]).node[line.node].role == "candidate"
               for event in line.events("role", node=line.node))


@sentence("NODE leads(?: TERM)?<VOTES><AFTER>", based_on="lease deliver")
def leads(line):
    return any(line.has_term(snapshot.node[line.node].term) and line.counts_votes(snapshot) and
               line.has_reason(line.cluster.event(snapshot.seq)) for snapshot in new_leases(line))


@sentence("NODE still leads<VOTES>", based_on="lease")
def still_leads(line):
    return line.ever(lambda snapshot: snapshot.leaders() == {line.node} and line.counts_votes(snapshot))


@sentence("WHO (?:is the only primary|are primaries)", "primar(?:y|ies): WHO", based_on="lease")
def are_the_primaries(line):
    count = len(line.cluster.names) if line.who == "all" else int(line.who.split()[0]) if line.who[0].isdigit() else \
        len(re.findall(r"\b[A-J]\b", line.who))
    return line.cluster.has_many_leaders and line.ever(lambda snapshot: line.names(snapshot.acting()) and len(snapshot.acting()) == count)


@sentence("primaries apart", "the primaries are not all connected", based_on="lease")
def primaries_are_apart(line):
    return line.cluster.has_many_leaders and line.ever(lambda snapshot: snapshot.apart(snapshot.acting()))


@sentence("WHO follows? NODE", based_on="follow vote")
def follows(line):
    def followers(snapshot):
        """In the built-in election the vote comes one event before the report."""
        just_now = {event["node"] for event in line.events("vote") if event["leader"] == line.node}
        return snapshot.followers(line.node) | just_now | snapshot.where(
            lambda node: node.voted_for == line.node and node.vote_until_us > snapshot.t_us)
    return any(event["leader"] == line.node and line.names(followers(line.cluster.after(event["seq"])))
               for event in line.events("follow", "vote"))


def ends_of_leadership(line):
    return [event for event in line.events("role", node=line.node)
            if line.node in line.cluster.before(event["seq"]).claimants() - line.cluster.after(event["seq"]).claimants()]


@sentence("NODE steps down<AFTER>", based_on="role deliver alarm")
def steps_down(line):
    return any(event["role"] != "unknown" and line.has_reason(event) for event in ends_of_leadership(line))


@sentence("NODE stops answering", based_on="role")
def stops_answering(line):
    return any(event["role"] == "unknown" for event in ends_of_leadership(line))


# ---- two leaders and data loss ----


@sentence("WHO claim to lead(?: at the same time)?", based_on="lease")
def claim_to_lead(line):
    """The line's time is when the overlap began, or when it stopped being a split brain."""
    is_change = line.events("lease", "resume", "command", "role", "stop", "pause", "start", "hang", "store", "voters")
    return bool(is_change) and line.ever(lambda snapshot: len(snapshot.leaders()) > 1 and line.names(snapshot.leaders()))


@sentence("split brain(?:: WHO lead(?: at the same time(?P<writes>, and acknowledge writes)?)?)?",
          based_on="lease acknowledged violation")
def is_a_split_brain(line):
    cluster = line.cluster
    if any(event["property"] == "S2" for event in line.events("violation")) and line.who is None:
        return True
    if not cluster.has_clients:
        return not line.writes and bool(cluster.between(line.first_us, line.last_us)) and line.ever(
            lambda snapshot: len(snapshot.leaders()) > 1 and (line.who is None or line.names(snapshot.leaders())))

    if cluster.has_many_leaders:
        return any(line.first_us <= from_us <= line.last_us for from_us, _ in Metrics(cluster, cluster.end_us).primaries_split()) and \
            line.ever(lambda snapshot: line.who is None or line.names(snapshot.acting()))

    # One leader has acknowledged a write just then, and the other does so before and after.
    batches = [event for event in cluster.of("acknowledged") if event["by_leader"]]
    begins = {event["node"] for event in batches if line.first_us <= event["from_us"] <= line.last_us}
    writers = begins | ({event["node"] for event in batches if event["from_us"] <= line.last_us} &
                        {event["node"] for event in batches if event["until_us"] >= line.first_us})
    return bool(begins) and len(writers) > 1 and (line.who is None or line.names(writers))


@sentence("NODE leads: split brain", based_on="lease")
def leads_in_a_split_brain(line):
    return any(new_leases(line)) and is_a_split_brain(line)


@sentence("NODE leads, as does OTHER", based_on="lease")
def leads_too(line):
    return any(line.other in snapshot.leaders() for snapshot in new_leases(line))


@sentence("resource refuses NODE", "the resource refuses NODE's old term", based_on="write")
def write_is_refused(line):
    return any(not event["accepted"] and event["term"] <= event["highest"] for event in line.events("write", node=line.node))


@sentence(r"(?P<count>[\d,]+) (?:acknowledged )?writes? lost", based_on="lost")
def writes_are_lost(line):
    """It counts those that were found missing since some earlier time."""
    counts = [event["count"] for event in line.cluster.of("lost", until_us=line.last_us)]
    return bool(line.events("lost")) and int(line.count.replace(",", "")) in {sum(counts[at:]) for at in range(len(counts))}


@sentence(r"NODE (?:is missing|lacks) (?P<count>[\d,]+) (?:acknowledged )?writes?", based_on="missing_writes")
def is_missing_writes(line):
    return any(event["count"] == int(line.count.replace(",", "")) for event in line.events("missing_writes", node=line.node))


@sentence(r"(?P<count>[\d,]+) (?:scattered )?stale reads?(?: from NODE)?(?:, for up to (?P<span>[\d.]+) s)?", based_on="stale")
def reads_are_stale(line):
    """It counts those of one server since some earlier time."""
    servers = {line.node} if line.node else {event["server"] for event in line.events("stale")}
    lists = [[event for event in line.cluster.of("stale", until_us=line.last_us) if event["server"] == server] for server in servers]
    return any(int(line.count.replace(",", "")) == sum(event["count"] for event in events[at:]) and
               (not line.span or abs(float(line.span) * 1e6 - max(event["until_us"] - event["from_us"] for event in events[at:])) <= 5e4)
               for events in lists for at in range(len(events)))


BREACHES = {
    "term has 2 leaders": "S1", "overlap too long": "S2", "wrong vote or term": "S3", "too few votes": "S4",
    "lease is too long": "S5", "follows non-leader": "S6", "impossible message": "S7", "fencing failed": "S8",
    "recovery too slow": "L1", "first leader late": "L2", "leader disturbed": "L3", "outage is too long": "O1",
    "reads are stale": "R1", "two nodes have led in one term": "S1",
}


@sentence(f"(?P<breach>{'|'.join(BREACHES)})(?:: several nodes have led concurrently for longer than is allowed)?", based_on="violation")
def is_violated(line):
    return any(event["property"] == BREACHES[line.breach] and line.first_us <= event.get("began_us", event["t_us"]) <= line.last_us
               for event in line.cluster.violations)


# ---- outputs that contain a summary ----


def sentence_error(cluster, text, first_us, last_us, events=()):
    """Returns the error in a sentence, or None."""
    known = [(match, test, kinds) for pattern, test, kinds in SENTENCES if (match := pattern.fullmatch(text))]
    true = [kinds for match, test, kinds in known if test(Line(cluster, first_us, last_us, match))]
    if not true:
        return f"{'false' if known else 'unknown'} at {first_us} us: {text}"

    for event in map(cluster.event, events):
        is_late = event["t_us"] > last_us and event["event"] not in ("acknowledged", "violation")
        if is_late or (true[0] and event["event"] not in true[0]):
            return f"{text} at {first_us} us does not rest on {event}"
    return None


def unreported_events(cluster, incident, until_us):
    """Finds the causes and elections that no line is based on."""
    covered = {seq for step in incident for seq in step["events"]}
    must = cluster.of("start", "stop", "pause", "resume", "hang", "exec", "fence")
    fenced = {(event["node"], event["t_us"]) for event in cluster.of("fence")}
    must = [event for event in must if event["event"] != "stop" or (event["node"], event["t_us"]) not in fenced]
    must += [event for event in cluster.of("action", "manager", "server") if cluster.of("ready", until_us=event["t_us"] - 1)]
    must += [event for event in cluster.of("lease") if event["node"] in
             cluster.after(event["seq"]).leaders() - cluster.before(event["seq"]).leaders()]
    for command in cluster.commands:
        old, new = cluster.before(command.seq), cluster.after(command.seq)
        same = [each for each in cluster.commands if each.word == command.word and each.seq < command.seq]
        is_first_fault = command.word in ("delay", "loss", "duplicate", "reorder", "drift") and not same and \
            float(command.rest[0].rstrip("mus%")) != 0
        is_heard = command.word in ("tell", "shutdown") and command.nodes & old.running()
        is_jump = command.word == "clock" and any(old.clock_us(name) != new.clock_us(name) for name in command.nodes)
        if (old.cuts, old.held) != (new.cuts, new.held) or is_first_fault or is_heard or is_jump or command.word == "reset" or \
                any(old.node[n].disk != new.node[n].disk for n in old.node):
            must.append(cluster.event(command.seq))

    # A line that joins very many events names only some of them.
    full = [step["t_us"] for step in incident if len(step["events"]) >= 12]
    return [event for event in must if event["seq"] not in covered and event["t_us"] < until_us and
            not any(0 <= t_us - event["t_us"] <= TOGETHER_US for t_us in full) and
            (event["event"] != "start" or event["revived"] or until_us == FOREVER)]


def check_whole(cluster, incident):
    for step in incident:
        for text in {step["text"], step["short"], step["brief"]}:
            yield sentence_error(cluster, text, step["t_us"], step["t_us"], step["events"])
        if not step["events"] or len(step["short"]) > 35 or len(step["brief"]) > 18:
            yield f"has no events, or is too wide: {step}"

    if [step["t_us"] for step in incident] != sorted(step["t_us"] for step in incident):
        yield "the lines are not in the order of time"
    yield from (f"no line reports {event}" for event in unreported_events(cluster, incident, FOREVER))


def check_overlaps(cluster, incident):
    """Each overlap of two leaders needs a line at its start.  Polled roles must overlap for a while, and a split
    brain that clients prove in the meantime is reported instead.
    """
    is_polled = cluster.subject == "system"
    grace_us = 600_000 if is_polled else 0
    for from_us, until_us in cluster.intervals(lambda snapshot: snapshot.is_leader_conflict(snapshot.acting() if is_polled else snapshot.leaders())):
        earlier = [step for step in incident if step["t_us"] <= from_us and step["claim"] in ("leads", "claim-to-lead", "primaries-apart", "split-brain")]
        is_reported = earlier and earlier[-1]["claim"] != "leads"
        is_proven = any(step["claim"] == "split-brain" and from_us < step["t_us"] <= from_us + grace_us for step in incident)
        if until_us - from_us > grace_us and not is_reported and not is_proven:
            yield f"no line reports that several nodes lead from {from_us} us on"


def check_failure(run, cluster):
    """The summary of a failed run must be true and include the causes of the first failure."""
    for printed, text in re.findall(r"(?m)^ {6} *(\d+\.\d{3}) s  (.*)$", run.output.partition("\nFAIL  ")[2] or ""):
        yield sentence_error(cluster, text, *window(printed))

    outcome = json.loads(ringleader("explain", "-q", run.trace, "--format", "json").stdout)["runs"][0]
    failures = [event for event in cluster.of("expect", "violation") if event.get("met") is False or event.get("expected") is False]
    if outcome["exit"] == 1 and failures and outcome["incident_omitted"] == 0:
        yield from (f"the summary of a failure omits {event}" for event in unreported_events(cluster, outcome["incident"], failures[0]["t_us"])
                    if event["event"] != "lease")


def rounded_window(printed):
    """Returns the first and last microsecond that are rounded to this time."""
    first_us, last_us = window(printed)
    half_us = (last_us + 1 - first_us) // 2
    return max(0, first_us - half_us), last_us - half_us


def check_dashboard(run, cluster, incident):
    """The dashboard's times are relative to the start of the incident, which is not shown, so some start time must
    match.
    """
    at_us = run.random.randrange(cluster.end_us + 1)
    size = run.random.choice(["80x24", "120x40", "100x30"])
    shown = screen(run, at_us, size)
    lines = re.findall(r"\+(\d+\.\d|\d\d+) {1,3}(?:[^\w\s] )?(\S.*?)(?=  | [│┃║╭╰┌└]|[│┃║╭╰┌└]|$)",
                       shown.split("\n", 2)[-1], re.M)
    if not lines:
        return

    # The label of a message on its way may stand right beside a line.  One that is held may be of any age.
    sent_us = 0 if any(command.word == "hold" for command in cluster.commands) else at_us - 1_000_000
    labels = "|".join(re.escape(event["message"]) for event in cluster.of("send", from_us=sent_us, until_us=at_us))
    lines = [(offset, re.sub(rf"(?: [^\w\s])? (?:{labels or '$^'})(?: [^\w\s])?$", "", text)
              if not any(pattern.fullmatch(text) for pattern, *_ in SENTENCES) else text) for offset, text in lines]

    def faults(began_us):
        return [fault for offset, text in lines
                if (fault := sentence_error(cluster, text, *(began_us + us for us in rounded_window(offset))))]

    times = {t_us for step in incident for t_us in [step["t_us"]] + [cluster.event(seq)["t_us"] for seq in step["events"]]}
    fewest = None
    for began_us in sorted((t_us for t_us in times if t_us <= at_us), reverse=True):
        found = faults(began_us)
        if not found:
            return
        fewest = min(fewest or found, found, key=len)
    yield f"on the dashboard at {at_us}us, {size}: {fewest}"


def check(run, cluster):
    incident = json.loads(ringleader("explain", run.trace, "--format", "json").stdout)["runs"][0]["incident"]
    found = [*check_whole(cluster, incident), *check_overlaps(cluster, incident), *check_dashboard(run, cluster, incident)]
    if run.output is not None:
        found += check_failure(run, cluster)
    return filter(None, found)
