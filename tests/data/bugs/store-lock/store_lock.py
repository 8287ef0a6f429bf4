"""A leader election that is a lock in a store: python3 store_lock.py [MISTAKE]

Every node is a replica of a store with one key, and a client that competes for that key. The value of the key is
[owner, token], and it expires after TTL_MS. A client leads while it knows that a majority holds its value.

Each attempt has a token of its own, and a replica grants only rising tokens. So the token of a winner is a fencing
token, and it is reported as the term. README.md describes the mistakes.
"""

import json
import sys

TTL_MS = 500
DRIFT_MS = 17  # Two clocks that are each off by 1% diverge by 10 ms within a TTL, and both round to milliseconds.
RENEW_MS = 100
ATTEMPT_MS = 200
REFUSED_MS = 20  # The wait for other replies after a rejection. Without it, two clients would block each other.
BACKOFF_MS = (20, 220)

MISTAKES = (
    "release-any-owner", "drift-added", "restart-forgets-lock", "quorum-of-connected",
    "counts-stale-grant", "watchdog-outlives-release", "never-rejoins", "release-raises",
)
MISTAKE = sys.argv[1] if len(sys.argv) > 1 else None


def write(dest, **body):
    print(json.dumps({"dest": dest, "body": body}), flush=True)


class Node:
    """All attributes but those in PASSING are the node's memory."""

    PASSING = ("name", "names", "now", "seed", "inbox")

    def start(self, stored):
        # The replica stores its lock and the highest token that it has granted. The client stores its term.
        self.lock, self.fence, self.term = stored or (None, 0, 0)
        if MISTAKE == "restart-forgets-lock":
            self.lock = None

        # The downtime is unknown, so a lock loaded from disk gets a full TTL.
        self.expires = self.now + TTL_MS

        self.role = "follower"
        self.leader = None
        self.leader_until = 0
        self.highest = 0       # The highest token that any replica has reported.
        self.token = None      # The token of the current attempt or leadership.
        self.started = 0
        self.answers = {}      # Maps each replica to the request time if it granted, or None if it rejected.
        self.lease_until = 0
        self.connected = {self.name: 1}
        self.watchdog = None   # The token that is renewed periodically.
        self.competes = True

        self.back_off(extra=50)
        self.broadcast(type="read")

    def memory(self):
        return {key: value for key, value in vars(self).items() if key not in self.PASSING}

    def store(self):
        write("ringleader", type="store", value=[self.lock, self.fence, self.term])

    def send(self, dest, **body):
        if dest == self.name:
            self.inbox.append(body)
        else:
            write(dest, **body)

    def broadcast(self, **body):
        """The node's own replica comes first, so that it has stored a new token before anybody else hears of it."""
        self.receive(self.name, body)
        for name in self.names:
            if name != self.name:
                write(name, **body)

    def receive(self, src, body):
        if src in self.names:
            self.connected[src] = 1
        handler = getattr(self, "on_" + body["type"], None)
        if handler:
            handler(src, body)

    # ---- replica ----

    def holder(self):
        return self.lock if self.now < self.expires else None

    def put(self, value):
        self.expires = self.now + TTL_MS
        if value != self.lock:
            self.lock = value
            self.fence = max(self.fence, value[1])
            self.store()

    def on_read(self, src, body):
        self.send(src, type="record", fence=self.fence)

    def on_acquire(self, src, body):
        value = [src, body["token"]]
        repeated = self.holder() == value
        ok = repeated or (self.holder() is None and body["token"] > self.fence)
        if ok:
            self.put(value)
        self.send(src, type="acquired", token=body["token"], ok=ok, fence=self.fence)

    def on_extend(self, src, body):
        """Only a winner extends. It may also take a free key, so that it spreads to replicas that it had missed."""
        if body["token"] < self.term:
            return
        if src != self.name:
            self.follow(src, body["token"])

        value = [src, body["token"]]
        if self.holder() in (None, value):
            self.put(value)
            self.send(src, type="extended", token=body["token"], sent=body["sent"])

    def on_release(self, src, body):
        if self.leader == src and self.term == body["token"]:
            self.leader = None

        owned = self.holder() == [src, body["token"]]
        if MISTAKE == "release-raises" and src == self.name and not owned:
            raise RuntimeError("this client does not hold the lock that it releases")
        if owned or (MISTAKE == "release-any-owner" and self.holder()):
            self.lock = None
            self.store()

    # ---- client ----

    def quorum(self):
        replicas = self.connected if MISTAKE == "quorum-of-connected" else self.names
        return len(replicas) // 2 + 1

    def back_off(self, extra=0):
        low, high = BACKOFF_MS
        self.due = self.now + extra + low + self.seed % (high - low)

    def valid_until(self):
        """A replica starts its TTL after we have asked, so the lock is safe for a TTL from then, less the drift."""
        asked = sorted((time for time in self.answers.values() if time is not None), reverse=True)
        if len(asked) < self.quorum():
            return 0
        drift = -DRIFT_MS if MISTAKE == "drift-added" else DRIFT_MS
        return asked[self.quorum() - 1] + TTL_MS - drift

    def attempt(self):
        self.role = "candidate"
        self.leader = None
        self.token = max(self.fence, self.term, self.highest) + 1
        self.started = self.now
        self.answers = {}
        self.due = self.now + ATTEMPT_MS
        self.broadcast(type="acquire", token=self.token)

    def renew(self):
        self.due = self.now + RENEW_MS
        self.broadcast(type="extend", token=self.watchdog, sent=self.now)

    def give_up(self, extra=0):
        """The release goes to all replicas, because one whose answer was lost may hold the value as well."""
        token = self.token
        self.role = "follower"
        self.leader = self.token = self.watchdog = None
        self.answers = {}
        self.back_off(extra)
        self.broadcast(type="release", token=token)

    def follow(self, owner, token):
        if self.role != "follower":
            self.give_up()
        if token > self.term:
            self.term = token
            self.store()
        self.leader = owner
        self.leader_until = self.now + TTL_MS

    def on_record(self, src, body):
        self.highest = max(self.highest, body["fence"])

    def on_acquired(self, src, body):
        self.on_record(src, body)
        current = body["token"] == self.token or (MISTAKE == "counts-stale-grant" and body["ok"])
        if self.role != "candidate" or not current:
            return

        if body["ok"]:
            self.answers[src] = self.started
        else:
            self.answers.setdefault(src, None)
            self.due = min(self.due, self.now + REFUSED_MS)

        refusals = sum(time is None for time in self.answers.values())
        if self.valid_until() > self.now:
            self.win()
        elif refusals > len(self.names) - self.quorum():
            self.give_up()

    def win(self):
        self.role = "leader"
        self.leader = self.name
        self.term = self.watchdog = self.token
        self.lease_until = self.valid_until()
        self.store()
        self.renew()

    def on_extended(self, src, body):
        if self.role == "leader" and body["token"] == self.token:
            self.answers[src] = max(self.answers.get(src) or 0, body["sent"])
            self.lease_until = max(self.lease_until, self.valid_until())

    def on_resign(self, src, body):
        if self.role == "leader":
            token = self.token
            self.give_up(extra=TTL_MS)
            if MISTAKE == "watchdog-outlives-release":
                self.watchdog = token
                self.due = self.now + RENEW_MS

    def on_wake(self, src, body):
        if self.now < self.due:
            return
        if self.watchdog is not None and self.watchdog == self.term:
            self.renew()
        elif self.role == "candidate":
            self.give_up()
        elif self.holder() is None and self.leader is None and self.competes:
            self.attempt()
        else:
            self.back_off()

    def notice_time(self):
        """This comes before every message, because the node may have been paused for any time."""
        if self.role == "leader" and self.now >= self.lease_until:
            self.give_up()
            if MISTAKE == "never-rejoins":
                self.competes = False
        if self.role == "follower" and self.now >= self.leader_until:
            self.leader = None

    def report(self):
        leads = self.role == "leader"
        wake_at = min(self.due, self.lease_until) if leads else self.due
        write("ringleader", type="state", role=self.role, term=self.term, leader=self.leader,
              lease_ms=self.lease_until - self.now if leads else None,
              wake_in_ms=max(1, wake_at - self.now), memory=self.memory())


def main():
    if MISTAKE is not None and MISTAKE not in MISTAKES:
        sys.exit("The mistakes are: " + ", ".join(MISTAKES))

    node = Node()
    for line in sys.stdin:
        message = json.loads(line)
        body = message["body"]
        vars(node).update(message.get("memory") or {})
        node.now, node.seed, node.inbox = message["now_ms"], message["seed"], []

        if body["type"] == "init":
            node.name, node.names = body["node_id"], body["node_ids"]
            write("ringleader", type="init_ok", in_reply_to=body["msg_id"], survives=["clock-step"])
            node.start(body["stored"])
        else:
            node.notice_time()
            node.receive(message["src"], body)

        while node.inbox:
            node.receive(node.name, node.inbox.pop(0))
        node.report()


if __name__ == "__main__":
    main()
