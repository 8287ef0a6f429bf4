"""A master lease on Multi-Paxos. Every node is proposer, acceptor and learner.

    python3 paxos_lease.py         is correct.
    python3 paxos_lease.py NAME    has the bug of that name.

A ballot is a pair [number, proposer]. In phase 1, a proposer collects promises from a majority.
An acceptor promises nothing while it has granted the lease to another node. In phase 2, the
proposer asks for the lease, and an acceptor grants it unless it has promised a higher ballot.
The master renews its lease by repeating phase 2. It counts the lease from the moment at which it
asked, and for a shorter time than the acceptors do, so its lease ends before their grants.

The protocol survives crashes, pauses, partitions, slow disks, steps of the wall clock, clock
rates that are off by up to 4%, and messages that are lost, late, reordered or duplicated.
"""

import json
import sys

MISTAKES = [
    "counts-old-promise",
    "restart-forgets-grant",
    "lease-from-reply",
    "accept-leaves-promise",
    "refusal-falls-through",
    "half-is-a-quorum",
    "grant-by-wall-clock",
    "waits-for-refusals",
]
MISTAKE = sys.argv[1] if len(sys.argv) > 1 else None

GRANT_MS = 300  # An acceptor honours a grant for this long.
LEASE_MS = 270  # The master relies on a grant for this long, which allows for clock drift.
RENEW_MS = 75  # The master renews its lease at this interval.
ROUND_MS = 150  # A proposer gives a phase at least this long.
JITTER_MS = 150  # A random wait of up to this long separates duelling proposers.
NO_BALLOT = [0, ""]


class Memory:
    """All of a node's state, apart from the node names."""

    def __init__(self):
        # These three ballots are durable.
        self.promised = NO_BALLOT  # The acceptor accepts nothing below this ballot.
        self.accepted = NO_BALLOT  # The last grant went to the proposer of this ballot.
        self.chosen = NO_BALLOT  # The highest ballot known to have won a lease.

        self.grant_until = 0
        self.master = None

        self.phase = "idle"  # The proposer is idle, or in the phase "prepare" or "propose".
        self.ballot = NO_BALLOT
        self.highest = 0  # The highest ballot number seen.
        self.promises = {}
        self.refusals = {}
        self.grants = {}  # The start of each acceptor's latest grant.
        self.lease_until = 0
        self.deadline = 0


class Node:
    def __init__(self):
        self.name = None
        self.names = []
        self.m = Memory()
        self.now = self.wall = self.seed = 0

    def send(self, dest, **body):
        print(json.dumps({"dest": dest, "body": body}))

    def store(self):
        m = self.m
        self.send("ringleader", type="store", value=[m.promised, m.accepted, m.chosen])

    def send_to(self, dest, **body):
        """A message between the roles of one node does not cross the network."""
        if dest == self.name:
            self.dispatch(dest, body)
        else:
            self.send(dest, **body)

    def broadcast(self, **body):
        """The local acceptor comes first, so that a ballot is durable before others see it."""
        self.send_to(self.name, **body)
        for peer in self.names:
            if peer != self.name:
                self.send_to(peer, **body)

    def quorum(self):
        if MISTAKE == "half-is-a-quorum":
            return (len(self.names) + 1) // 2
        return len(self.names) // 2 + 1

    def leads(self):
        return self.m.master == self.name

    def wait(self, at_least):
        self.m.deadline = self.now + at_least + self.seed % JITTER_MS

    # ---- acceptor ----

    def grant_clock(self):
        if MISTAKE == "grant-by-wall-clock":
            return self.wall
        return self.now

    def bound_to_other_than(self, proposer):
        return self.m.accepted[1] != proposer and self.grant_clock() < self.m.grant_until

    def refuse(self, proposer, ballot):
        self.send_to(proposer, type="refuse", ballot=ballot, promised=self.m.promised)

    def on_prepare(self, src, body):
        m, ballot = self.m, body["ballot"]
        if ballot < m.promised or self.bound_to_other_than(src):
            self.refuse(src, ballot)
            return
        if ballot > m.promised:
            m.promised = ballot
            self.store()
        self.send_to(src, type="promise", ballot=ballot)

    def on_propose(self, src, body):
        m, ballot = self.m, body["ballot"]
        outdated = ballot < m.promised
        if outdated:
            self.refuse(src, ballot)
        if MISTAKE == "refusal-falls-through":
            outdated = False
        if outdated:
            return

        # The acceptor may have missed phase 1 of this ballot, so to accept is also to promise.
        promised = max(m.promised, ballot)
        if MISTAKE == "accept-leaves-promise":
            promised = m.promised
        if [promised, ballot] != [m.promised, m.accepted]:
            m.promised, m.accepted = promised, ballot
            self.store()
        m.grant_until = self.grant_clock() + GRANT_MS
        if src != self.name:
            self.stand_back()
            if body["chosen"] >= m.chosen and body["chosen"][1] == src:
                self.learn(body["chosen"], src if body["renewal"] else None)
        self.send_to(src, type="accept", ballot=ballot, asked=body["asked"])

    # ---- learner ----

    def learn(self, ballot, master):
        if ballot > self.m.chosen:
            self.m.chosen = ballot
            self.store()
        self.m.master = master

    # ---- proposer ----

    def stand_back(self):
        """The proposer gives up its round and its lease, and waits until a grant has expired."""
        m = self.m
        m.phase, m.master, m.lease_until = "idle", None, 0
        m.promises, m.refusals, m.grants = {}, {}, {}
        self.wait(GRANT_MS)

    def time_phase(self):
        if self.leads():
            self.m.deadline = min(self.now + RENEW_MS, self.m.lease_until)
        else:
            self.wait(ROUND_MS)

    def prepare(self):
        m = self.m
        m.highest += 1
        m.phase, m.ballot = "prepare", [m.highest, self.name]
        m.promises, m.refusals, m.grants = {}, {}, {}
        self.time_phase()
        self.broadcast(type="prepare", ballot=m.ballot)

    def propose(self):
        m = self.m
        m.phase, m.promises = "propose", {}
        self.time_phase()
        self.broadcast(
            type="propose", ballot=m.ballot, asked=self.now, chosen=m.chosen, renewal=self.leads()
        )

    def on_promise(self, src, body):
        m = self.m
        current = body["ballot"] == m.ballot
        if MISTAKE == "counts-old-promise":
            current = True
        if m.phase != "prepare" or not current:
            return
        m.promises[src] = 1
        if len(m.promises) >= self.quorum():
            self.propose()

    def on_accept(self, src, body):
        m = self.m
        if m.phase != "propose" or body["ballot"] != m.ballot:
            return
        start = body["asked"]
        if MISTAKE == "lease-from-reply":
            start = self.now
        m.grants[src] = max(start, m.grants.get(src, start))
        if len(m.grants) < self.quorum():
            return

        # The lease lasts as long as the grants of a whole quorum do.
        until = sorted(m.grants.values())[-self.quorum()] + LEASE_MS
        if until <= self.now:
            return
        m.lease_until = max(m.lease_until, until)
        elected = not self.leads()
        self.learn(m.ballot, self.name)
        if elected:
            # The first renewal tells the learners who the master is.
            self.propose()

    def on_refuse(self, src, body):
        m = self.m
        m.highest = max(m.highest, body["promised"][0])
        if m.phase != "idle" and body["ballot"] == m.ballot:
            m.refusals[src] = 1

    def on_wake(self, src, body):
        m = self.m
        if self.now < m.deadline:
            return
        if self.leads():
            # A master that was refused moves to a higher ballot, and keeps its lease meanwhile.
            if m.phase == "propose" and not m.refusals:
                self.propose()
            else:
                self.prepare()
            return
        if self.bound_to_other_than(self.name):
            self.wait(RENEW_MS)
            return
        m.master = None
        if MISTAKE == "waits-for-refusals":
            if m.phase == "prepare" and len(m.refusals) < self.quorum():
                self.time_phase()
                for peer in self.names:
                    if peer not in m.promises and peer not in m.refusals:
                        self.send_to(peer, type="prepare", ballot=m.ballot)
                return
        self.prepare()

    def on_resign(self, src, body):
        if self.leads():
            self.stand_back()
            self.wait(GRANT_MS + JITTER_MS)

    # ---- startup and event loop ----

    def on_init(self, src, body):
        self.name, self.names = body["node_id"], body["node_ids"]
        self.m = m = Memory()
        self.send("ringleader", type="init_ok", in_reply_to=body["msg_id"], survives=["clock-step"])
        if body.get("stored"):
            m.promised, m.accepted, m.chosen = body["stored"]
        m.highest = max(m.promised, m.accepted)[0]

        # Renewals are not stored, so the last grant may have begun just before the crash.
        if m.accepted != NO_BALLOT:
            m.grant_until = self.grant_clock() + GRANT_MS
        if MISTAKE == "restart-forgets-grant":
            m.grant_until = 0
        self.wait(ROUND_MS)

    def dispatch(self, src, body):
        if "ballot" in body:
            self.m.highest = max(self.m.highest, body["ballot"][0])
        handler = getattr(self, "on_" + body["type"], None)
        if handler:
            handler(src, body)

    def report(self):
        m = self.m
        state = {"role": "follower" if m.phase == "idle" else "candidate", "leader": m.master}
        if self.leads():
            state.update(role="leader", lease_ms=m.lease_until - self.now)
        state["term"] = [m.chosen[0], m.chosen[1] or min(self.names)]
        state["wake_in_ms"] = max(1, m.deadline - self.now)
        self.send("ringleader", type="state", memory=vars(m), **state)
        sys.stdout.flush()

    def handle(self, message):
        self.now, self.wall = message["now_ms"], message.get("wall_ms", 0)
        self.seed = message["seed"]
        if message.get("memory"):
            vars(self.m).update(message["memory"])
        if self.name and self.leads() and self.now >= self.m.lease_until:
            self.stand_back()
            self.wait(0)
        self.dispatch(message["src"], message["body"])
        self.report()


def main():
    if MISTAKE and MISTAKE not in MISTAKES:
        sys.exit("The known mistakes are: " + ", ".join(MISTAKES))
    node = Node()
    for line in sys.stdin:
        node.handle(json.loads(line))


if __name__ == "__main__":
    main()
