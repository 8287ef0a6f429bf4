"""Finds the false claims in an answer of `ringleader explain`, by the trace of the same run.

The trace is no perfect witness, so there are two sets of times for each node: when it surely led,
and when it may have led.  A claim is false if it contradicts them.  README.md lists what is
tolerated.  Complaints give times in seconds since the start of the run.
"""
import itertools
import re

from periods import NEVER, Periods, between, union
from recorded import seconds

GRAIN_S = 0.5  # roles are asked for five times a second, and the answer takes time, too
ANSWER_S = 1  # a role is unknown only after the question has gone unanswered for this long
LONG_S = 5  # whole logs must not hide an outage or a split brain of this length
AFTERMATH_S = 15  # connections and queues may take this long to recover from a fault
# Answers that leave open whether a node holds the office.
UNCLEAR_ROLES = ("unknown", "starting", "refusing", "stuck")
# The rules that read a system's logs, where they have another name.
RULES_OF = {"valkey": "redis", "valkey-cluster": "redis-cluster", "vault": "consul"}
# The groups that are not judged: the truth follows a stream or a queue.
OTHER_ELECTIONS = ("metadata", "RabbitMQ metadata store")
# The faults that can be behind the end of a lead.  A process that waits for its disk is paused.
BEHIND_ENDING = {"died": ("death", "shutdown"), "stopped": ("death", "shutdown"),
                 "paused": ("pause", "disk"), "probably paused": ("pause", "disk")}

# The faults that can be behind a likely cause.  Most other causes only quote a line.
BEHIND_CAUSE = {"crash": ("death", "shutdown", "disk"), "pause": ("pause", "disk"),
                "shutdown": ("shutdown", "request", "death"), "switchover": ("request", "shutdown"),
                "clock-step": ("clock",), "full-disk": ("disk",), "hung-disk": ("disk",),
                "slow-disk": ("disk", "pause"), "link-down": ("network",),
                **dict.fromkeys(("auth", "tls", "bad-config", "config-mismatch", "version-skew",
                                 "out-of-memory", "file-limit", "cluster-mismatch"), ())}


class Truth:
    """The periods of a run that claims are held against.  Most are by node."""

    def __init__(self, run):
        self.run, self.watched = run, between(run.ready, run.end)
        self.system = run.header["program_of_nodes"]
        self.down, self.paused, self.led, self.may_lead, self.served = {}, {}, {}, {}, {}
        for node in run.nodes:
            self._add(node)

        # Where reigns are about as short as the interval of asking, the trace misses some.
        self.hectic = Periods((one.begin, one.until) for one in run.reigns
                              if one.until - one.begin < GRAIN_S)
        # The voters of a Redis Cluster are the masters of other shards, which no client watches.
        self.unwatched = run.header.get("voters", []) if self.system.endswith("-cluster") else []
        self.leaderless = self.watched - union(self.may_lead.values())
        pairs = itertools.combinations(run.nodes, 2)
        self.has_many_leaders = run.header.get("leaders") == "many"
        self.split = {pair: self.served[pair[0]] & self.served[pair[1]] & self.watched
                      for pair in pairs if not self.has_many_leaders}

    def _add(self, node):
        run = self.run
        self.down[node] = run.when(node, "machine", "stop") | run.when(node, "role", "exited")
        # keepalived's role does not depend on the server.
        hangs = run.when(node, "server", "paused").touching(run.when(node, "role", "unknown"))
        self.paused[node] = run.when(node, "machine", "pause") | hangs
        absent = self.down[node] | self.paused[node]

        # Who is elected but takes no writes yet may still answer that it is a candidate.
        elected = Periods((one.stood, one.begin) for one in run.reigns if one.node == node)
        self.led[node] = run.when(node, "role", "leader") - absent
        unanswered = Periods((begin - ANSWER_S, end) for begin, end in run.when(node, "role", "unknown"))
        self.may_lead[node] = (run.when(node, "role", "leader", *UNCLEAR_ROLES) | elected
                               | unanswered) - absent
        if run.header.get("leaders") == "many":
            # A node is in the Primary component while it catches up, and until its server is ready.
            syncing = run.when(node, "role", "syncing")
            opening = run.when(node, "role", "non-primary").touching(syncing)
            opening = opening.touching(run.when(node, "role", *UNCLEAR_ROLES)) & syncing.widened(LONG_S)
            self.may_lead[node] |= (syncing.widened(1) | opening) - absent
        writes = Periods(run.writes[node]).widened(GRAIN_S / 2).widened(-GRAIN_S / 2)
        self.served[node] = Periods((begin, end) for begin, end in self.led[node] & writes
                                    if end - begin > GRAIN_S)

    def in_office(self, node):
        """A paused leader keeps its office until another one takes it."""
        others = union(led for other, led in self.led.items() if other != node)
        if self.has_many_leaders:  # nobody takes it, but a node that was dropped has to join again
            outside = self.run.when(node, "role", "non-primary", "syncing").widened(LONG_S)
            hiccups = Periods(one for one in self.paused[node] if one[1] - one[0] < LONG_S)
            others -= hiccups - hiccups.touching(outside)
        return self.may_lead[node] | self.paused[node].touching(self.may_lead[node]) - others

    def blind(self, left):
        """When nobody could write a line: each node was paused, or is without a log."""
        logged = {node: left.get(node, self.watched) - self.down[node] for node in self.run.nodes}
        mute = self.paused
        if "manager" in self.run.header:
            mute = {node: self.run.when(node, "machine", "pause") for node in logged}
        return (union(logged[node] & mute[node] for node in logged)
                - union(logged[node] - mute[node] for node in logged))

    def grain_s(self, *times):
        """It grows by as long as the observer had to wait for a processor around these times."""
        return GRAIN_S + max(sum(waited_s for at, waited_s in self.run.busy if abs(at - time) < 1)
                             for time in times)

    def failovers(self):
        reigns = self.run.reigns
        return [new for old, new in zip(reigns, reigns[1:]) if not self.has_many_leaders
                and new.node != old.node and new.until - new.begin > 1]


class Verdict:
    """`wrong` has the complaints, and `blind` those about a time of which no log can tell.
    `ahead_s` is how far the answer's clock is ahead."""

    def __init__(self, truth, said, left, ahead_s):
        self.left = left
        self.truth, self.run, self.said, self.ahead_s = truth, truth.run, said, ahead_s
        self.logged = between(self.time(said["from"]), self.time(said["until"])) & truth.watched
        # Times are by one node's clock, and the answer says how well it knows the others.
        self.margin_s = max((min(abs(one["ahead_s"]), one["within_s"]) for one in said["clocks"]),
                            default=0)
        self.margin_s = min(self.margin_s, 1)

        checks = {"leaders": self.wrong_lead, "outages": self.wrong_outage,
                  "failovers": self.wrong_failover, "two_leaders": self.wrong_split_brain,
                  "clocks": self.wrong_clock, "causes": self.wrong_cause}
        complaints = [complaint for field, check in checks.items()
                      for claim in said.get(field, []) for complaint in self.apply(check, claim)]
        if not self.names_right_system():
            complaints.append((f"system: it is not {said['system']}", Periods()))
        writers = [one["node"] for one in said["clocks"]] + said["clocks_unknown"]
        if len(writers) > len(truth.run.nodes):
            complaints.append((f"members: there are no logs of {', '.join(writers)}", Periods()))
        if not left:
            complaints += self.false_all_clear()

        self.wrong, self.blind = [], []
        blind = (truth.blind(left) | self.wrongly_stamped()).widened(2 * GRAIN_S)
        for text, when in complaints:
            is_blind = (when & blind).total_s() > when.total_s() / 2
            (self.blind if is_blind else self.wrong).append(f"{text} {self.show(when)}".strip())

    def apply(self, check, claim):
        """After a step that no log can measure, a claim may be off by the size of that step."""
        ahead_s, results = self.ahead_s, []
        steps_s = [sign * step.by_s for step, _ in self.unseen_steps() for sign in (1, -1)]
        for off_s in [0] + steps_s:
            self.ahead_s = ahead_s + off_s
            results.append(list(check(claim)))
        self.ahead_s = ahead_s
        return min(results, key=len)

    # ---- reading the answer

    def time(self, stamp):
        """Logs without a year are taken to be of the last one, so the date does not count."""
        time = seconds(stamp) - self.ahead_s
        return time - round((time - self.run.zero) / 86400) * 86400

    def period(self, claim, first, last, grains=0):
        """From one of a claim's times to another, widened by so many grains."""
        begin, end = self.time(claim[first]), self.time(claim[last])
        return between(begin - grains * self.grain_s(begin), end + grains * self.grain_s(end))

    def surely(self, claim):
        return self.period(claim, "from_latest", "until_earliest", -1) & self.truth.watched

    def possibly(self, claim):
        return self.period(claim, "from_earliest", "until_latest", 1)

    def moment(self, claim, key):
        return self.period(claim, key + "_earliest", key + "_latest", 1)

    def grain_s(self, *times):
        return self.truth.grain_s(*times) + self.margin_s

    def nodes(self, name):
        """Whom a name can mean.  An id that only the system knows can be any node."""
        address = re.search(r"10\.77\.0\.(\d+)", name or "")
        if address:
            return self.run.nodes[int(address[1]) - 1:][:1] or self.run.nodes
        words = re.split(r"[\W_]", (name or "").upper())
        return [node for node in self.run.nodes if node in words] or self.run.nodes

    def unseen_steps(self):
        """The steps, each with its fault, of clocks that the answer could not compare with one
        that stayed right."""
        compared = {node for one in self.said["clocks"] for node in self.nodes(one["node"])}
        return [(step, fault) for step in self.run.steps for fault in self.run.faults
                if fault.kind == "clock" and step.time == fault.begin
                and self.left.get(step.node, True)
                and (step.node not in compared or compared <= fault.nodes)]

    def wrongly_stamped(self):
        return union(between(fault.begin, fault.until).widened(abs(step.by_s))
                     for step, fault in self.unseen_steps())

    def show(self, periods):
        return ", ".join(f"{begin - self.run.zero:.1f} to {end - self.run.zero:.1f}"
                         for begin, end in periods)

    # ---- false claims, each with the time that it is about

    def names_right_system(self):
        """An excerpt may have only the lines that any Redis or PostgreSQL writes."""
        system = self.truth.system
        if self.said["title"] in ("Redis", "Valkey"):
            return system.startswith(("redis", "valkey"))
        if self.said["system"] == "postgresql" and self.said["lines"]["read"] < 10:
            return system in ("patroni", "repmgr")
        return self.said["system"] in (system, RULES_OF.get(system))

    def wrong_lead(self, lead):
        return min((list(self.wrong_lead_of(node, lead)) for node in self.nodes(lead["node"])),
                   key=len)

    def wrong_lead_of(self, node, lead):
        truth, begin, end = self.truth, self.moment(lead, "from"), self.moment(lead, "until")
        if node in truth.unwatched:
            return

        office, steady = truth.in_office(node), truth.served[node] - truth.hectic
        if node in self.left:  # followers need not log that the same leader is elected again
            office |= office.widened(1).widened(-1) - self.left[node]
        for invented in self.surely(lead) - office.widened(GRAIN_S):
            yield f"leader: {node} did not lead from", between(*invented)
        if not (lead["led_before"] or lead["went_on"] or begin - steady):
            yield f"beginning: {node} led before", begin

        after_the_run = between(self.run.end, NEVER)
        if lead["ended"] in ("open", "unknown") or not end & truth.watched or end & after_the_run:
            return

        # "Silent" and "replaced" leave open that it leads on unheard.  If only the manager is
        # struck, its log cannot show whether the server goes on.
        rivals = union(led for other, led in truth.led.items() if other != node)
        unheard = self.run.suffered(["network"]) | rivals
        unmanaged = self.run.when(node, "manager", "killed", "paused", "stopped")
        # The trace tells when a manager is gone.  It has begun to stop with the signal.
        unmanaged |= Periods((fault.begin, fault.until) for fault in self.run.faults
                             if fault.text.startswith("stop-manager") and node in fault.nodes)
        if "manager" in self.run.header:
            unmanaged |= self.run.suffered(["disk"], [node])
        may_go_on = lead["ended"] in ("silent", "replaced") and unheard & end or unmanaged & end
        if not (end - steady or may_go_on):
            yield f"end: {node} led beyond", end
        elif not self.can_have_ended(node, lead["ended"], end):
            yield f"fate: {node} is not {lead['ended']} within", end

    def can_have_ended(self, node, how, when):
        if how == "partitioned":  # who has lost all the others cannot tell why
            others = [other for other in self.run.nodes if other != node]
            lost = self.run.suffered(["death", "shutdown", "pause", "disk"], others)
            pauses = self.run.suffered(["pause"], [node])
            hiccups = Periods((begin, end) for begin, end in pauses if end - begin < 1)
            return when & (with_aftermath(self.run.suffered(["network"]) | lost) | hiccups)
        if how not in BEHIND_ENDING:
            return True
        by_itself = self.truth.down[node] if "death" in BEHIND_ENDING[how] else Periods()
        # The trace may only know that a server with a manager does not answer, when a switchover
        # has shut it down or a failed disk has crashed it.
        if "manager" in self.run.header and how in ("stopped", "died"):
            struck = self.run.suffered(["request" if how == "stopped" else "disk"], [node])
            by_itself = by_itself | struck & self.run.when(node, "role", "unknown")
        return when & (self.run.suffered(BEHIND_ENDING[how], [node]) | by_itself)

    def wrong_outage(self, outage):
        if any(lead["node"] in self.truth.unwatched and self.possibly(lead) & self.possibly(outage)
               for lead in self.said["leaders"]):
            return

        served, when = union(self.truth.served.values()), self.possibly(outage)
        invented = Periods() if outage["one_side"] else self.surely(outage) & served
        if invented:
            yield f"outage: a leader took writes from", invented
        elif outage["least_s"] > (when - served).total_s() + 2 * GRAIN_S:
            yield f"outage: there was none of {outage['least_s']} s within", when
        if not outage["open"]:
            yield from self.too_short("outage", outage, self.said["outages"], self.truth.leaderless)

    def too_short(self, what, claim, claims, real):
        """One real period may be told in several parts."""
        claimed = self.period(claim, "from_earliest", "until_latest")
        for begin, end in (real & self.logged).touching(claimed.widened(-GRAIN_S) or claimed):
            parts = [one for one in claims if self.possibly(one) & between(begin, end)]
            most_s = sum(NEVER if one["most_s"] is None or one.get("open") else one["most_s"]
                         for one in parts)
            if end - begin > most_s + self.grain_s(begin) + self.grain_s(end):
                yield f"short {what}: {most_s:.1f} s are less than", between(begin, end)

    def wrong_failover(self, failover):
        """Only a fault that stops a leader at once says when a failover began."""
        when, most_s = self.moment(failover, "from"), failover["most_s"] or NEVER
        old, new = failover["old_leader"], failover["new_leader"]
        if old not in self.run.nodes:
            return

        absent = (self.truth.down[old] | self.truth.paused[old]).touching(self.truth.led[old])
        lengths = []
        for fault, back in absent.touching(when):
            after = next((one for one in self.run.reigns if one.begin > fault), None)
            if not after or self.truth.served[old] & between(back, after.begin):
                continue
            if after.node == new and when & between(-NEVER, after.begin):
                won = self.truth.may_lead[new].touching(between(after.begin, after.begin))
                grain_s = self.grain_s(fault) + self.grain_s(after.begin)
                lengths += [(begin - fault - grain_s, after.begin - fault + grain_s)
                            for begin, _ in won]
        if lengths and not Periods(lengths) & between(failover["least_s"], most_s):
            yield f"failover: it did not take {failover['least_s']} to {most_s} s from", when

    def wrong_split_brain(self, two):
        if not two["can_have_acted"]:
            return

        first, second = (union(self.truth.may_lead[node] for node in self.nodes(name))
                         for name in two["nodes"])
        when = self.possibly(two)
        both = when & first.widened(GRAIN_S) & second.widened(GRAIN_S) | when - self.truth.watched
        if two["least_s"] > max(both.total_s(), GRAIN_S):
            yield f"split brain: there was none of {two['least_s']} s within", when
        real = self.truth.split.get(tuple(sorted(two["nodes"])), Periods())
        yield from self.too_short("split brain", two, self.said["two_leaders"], real)

    def wrong_clock(self, clock):
        run, nodes = self.run, self.nodes(clock["node"])
        steps = [step.by_s for step in run.steps if step.node in nodes]
        if "jumped_s" in clock and not any(by_s * clock["jumped_s"] > 0 for by_s in steps):
            yield f"step: {clock['node']}'s clock did not jump by {clock['jumped_s']} s", Periods()

        bases = [node for one in self.said["clocks"] if one["within_s"] == 0
                 for node in self.nodes(one["node"])]
        times = [run.zero] + [step.time for step in run.steps]
        offsets = [run.ahead_s(node, time) - base_s for node in nodes for time in times
                   for base_s in [self.ahead_s] + [run.ahead_s(base, time) for base in bases]]
        if all(abs(offset - clock["ahead_s"]) > clock["within_s"] + 0.01 for offset in offsets):
            yield (f"offset: {clock['node']}'s clock was never {clock['ahead_s']} s ahead, "
                   f"within {clock['within_s']} s"), Periods()

    def wrong_cause(self, cause):
        if not cause["likely"] or cause["name"] not in BEHIND_CAUSE:
            return

        # The time of an inferred cause is a guess within the range in which a lead ended.
        when = self.period(cause, "from", "until", 1)
        when |= union(self.moment(lead, "until") for lead in self.said["leaders"]).touching(when)
        kinds = BEHIND_CAUSE[cause["name"]]
        faults = self.run.suffered(kinds)
        if "death" in kinds:
            faults |= union(self.truth.down.values())
        if not (when & with_aftermath(faults) or when - self.truth.watched):
            yield f"cause: there was no {cause['name']} within", when

    def false_all_clear(self):
        said, truth = self.said, self.truth
        led = union(self.surely(lead) for lead in said["leaders"]
                    if not set(self.nodes(lead["node"])) & set(truth.unwatched))
        for what, real, claims in (("nobody", truth.leaderless, said["outages"]),
                                   ("two", union(truth.split.values()), said["two_leaders"])):
            hidden = (real & led) - union(map(self.possibly, claims))
            if hidden.widened(-LONG_S / 2):
                yield f"all-clear: {what} led from", hidden

    # ---- true claims

    def failovers_found(self):
        return sum(any(reign.node in self.nodes(lead["node"])
                       and self.moment(lead, "from") & between(reign.stood - LONG_S, reign.begin)
                       for lead in self.said["leaders"]) for reign in self.truth.failovers())

    def outages_found(self):
        told = union(map(self.possibly, self.said["outages"]))
        return len(outages(self.truth).touching(told).pairs)


def with_aftermath(faults):
    return Periods((begin, end + AFTERMATH_S) for begin, end in faults)


def outages(truth):
    return truth.leaderless.widened(-GRAIN_S)


def judge(truth, said, left):
    """`left` has, for each node whose log is not whole, the time that is left of it.  An answer may
    go by any clock that a node had, but by one clock throughout."""
    run = truth.run
    clocks = {0} | {run.ahead_s(step.node, step.time) for step in run.steps}
    return min((Verdict(truth, said, left, ahead_s) for ahead_s in sorted(clocks, key=abs)),
               key=lambda verdict: len(verdict.wrong))
