"""ZooKeeper's leader election: fast leader election, then Zab's establishment of an epoch.

`python3 zab.py` is correct. `python3 zab.py NAME` has one of the bugs in README.md.

The election only nominates a prospective leader. Safety rests on the epoch: a node promises each
epoch to one leader, and a leader needs the promises of a quorum. There is no transaction log, so
votes are ordered by currentEpoch and name. Unlike in ZooKeeper, a node votes only for a peer that
it reaches both ways and that reaches a quorum, so that cut links cannot stall the election.
"""
import json
import sys

MISTAKES = (
    "epoch-from-current", "restart-forgets-accepted", "counts-old-epoch-ack", "ack-before-store",
    "follows-older-epoch", "keeps-silent-followers", "votes-for-departed", "long-backoff",
)
MISTAKE = sys.argv[1] if len(sys.argv) > 1 else None
if MISTAKE is not None and MISTAKE not in MISTAKES:
    sys.exit("The mistakes are: " + ", ".join(MISTAKES))

TICK = 50  # Pings and retransmissions are this many milliseconds apart.
MAX_INTERVAL = 100  # The interval between notifications grows up to this limit.
PEER_TIMEOUT = 250  # A notification counts for this long.
TIMEOUT = 300  # Each step of the establishment, and the silence of a peer, may last this long.

LOOKING, FOLLOWING, LEADING = "looking", "following", "leading"
DISCOVERY, SYNCHRONIZATION, BROADCAST = "discovery", "synchronization", "broadcast"

me, nodes, now = None, [], 0


def send(dest, kind, **fields):
    print(json.dumps({"dest": dest, "body": {"type": kind, **fields}}))


def is_quorum(others):
    """Returns whether these peers and this node are a majority."""
    return 2 * (len(others) + 1) > len(nodes)


class Server:
    """One member of the ensemble. Its attributes are its entire state."""

    def start(self, stored):
        self.accepted, self.promised_to, self.current = stored or (0, None, 0)
        if MISTAKE == "restart-forgets-accepted":
            self.accepted, self.promised_to = self.current, None
        self.refused_for = 0  # The highest acceptedEpoch reported in a rejection.
        self.round = 0
        self.peers = {}  # The latest notification of each peer.
        self.look()

    def store(self):
        send("ringleader", "store", value=[self.accepted, self.promised_to, self.current])

    def enter(self, state, phase):
        self.state, self.phase = state, phase
        self.deadline = now + TIMEOUT
        self.settled = None  # The vote that had a quorum at the last tick.
        self.epoch = None  # The epoch that is established, or being established.
        self.infos, self.learners, self.promises, self.synced = {}, {}, {}, {}

    # ---- fast leader election ----

    def look(self):
        self.enter(LOOKING, None)
        self.round += 1
        self.vote = me
        self.interval = TICK
        self.expire_peers()
        self.notify_all()

    def expire_peers(self):
        if MISTAKE == "votes-for-departed":
            return
        self.peers = {p: n for p, n in self.peers.items() if now - n["at"] < PEER_TIMEOUT}

    def linked(self):
        """Returns the notifications of the peers that this node reaches both ways."""
        return {p: n for p, n in self.peers.items() if n["hears_me"]}

    def can_lead(self):
        return self.state == LEADING or self.state == LOOKING and is_quorum(self.linked())

    def notify(self, peer):
        send(peer, "notification", state=self.state, round=self.round, vote=self.vote,
             current=self.current, can_lead=self.can_lead(), hears_you=peer in self.peers,
             established=self.state == LEADING and self.phase == BROADCAST)

    def notify_all(self):
        self.notify_at = now + self.interval
        for peer in nodes:
            if peer != me:
                self.notify(peer)

    def standing(self):
        return self.round, self.vote, self.can_lead(), sorted(self.peers)

    def choose(self):
        """Votes for an established leader, or else for the highest currentEpoch and name."""
        options = [(n["established"], n["current"], p)
                   for p, n in self.linked().items() if n["can_lead"]]
        if self.can_lead():
            options.append((False, self.current, me))
        self.vote = max(options)[2] if options else me

    def on_notification(self, peer, body):
        before = self.standing()
        self.expire_peers()
        self.peers[peer] = {key: body[key] for key in
                            ("state", "round", "vote", "current", "can_lead", "established")}
        self.peers[peer].update(at=now, hears_me=body["hears_you"])
        if self.state != LOOKING:
            if body["state"] == LOOKING:
                self.notify(peer)
            return
        self.interval = TICK
        self.notify_at = min(self.notify_at, now + TICK)
        if body["state"] == LOOKING and body["round"] > self.round:
            self.round = body["round"]
        self.choose()
        if self.vote == peer and body["state"] == LEADING:
            self.follow()
        elif self.standing() != before:
            self.notify_all()

    def tick_looking(self):
        self.expire_peers()
        self.choose()
        agreeing = [p for p, n in self.linked().items()
                    if n["round"] == self.round and n["vote"] == self.vote]
        if not is_quorum(agreeing):
            self.settled = None
        elif self.settled != self.vote:
            # The node waits for one more tick, in case a better vote is on its way.
            self.settled = self.vote
        elif self.vote == me:
            self.enter(LEADING, DISCOVERY)
            self.notify_all()
            return
        else:
            self.follow()
            return
        if now >= self.notify_at:
            self.notify_all()
            limit = MAX_INTERVAL
            if MISTAKE == "long-backoff":
                limit = 60000
            self.interval = min(2 * self.interval, limit)

    # ---- Zab: follower ----

    def follow(self):
        self.enter(FOLLOWING, DISCOVERY)
        self.answer_leader()

    def answer_leader(self):
        """Sends the message of the present step, for the first time or again."""
        if self.phase == DISCOVERY:
            send(self.vote, "followerinfo", accepted=self.accepted, current=self.current)
        elif self.current != self.epoch:
            send(self.vote, "ackepoch", epoch=self.epoch, promised=self.promised_to == self.vote)
        else:
            send(self.vote, "ack", epoch=self.epoch)

    def on_leaderinfo(self, epoch):
        too_old = epoch < self.accepted
        if MISTAKE == "follows-older-epoch":
            too_old = False
        if too_old:
            send(self.vote, "refusal", accepted=self.accepted)
            return
        if epoch > self.accepted:
            self.accepted, self.promised_to = epoch, self.vote
            self.store()
        if self.epoch is None or epoch > self.epoch:
            self.enter(FOLLOWING, SYNCHRONIZATION)
            self.epoch = epoch
        self.answer_leader()

    def on_newleader(self):
        if self.current != self.epoch:
            self.current = self.epoch
            self.deadline = now + TIMEOUT
            if MISTAKE == "ack-before-store":
                self.answer_leader()
                return
            self.store()
        self.answer_leader()

    def on_ping(self):
        if self.current != self.epoch:
            return
        if MISTAKE == "ack-before-store" and self.phase != BROADCAST:
            self.store()
        self.phase = BROADCAST
        self.deadline = now + TIMEOUT
        self.answer_leader()

    def tick_following(self):
        if now >= self.deadline:
            self.look()
        elif self.phase != BROADCAST:
            self.answer_leader()

    # ---- Zab: leader ----

    def on_followerinfo(self, peer, body):
        if self.epoch is not None:
            send(peer, "leaderinfo", epoch=self.epoch)
            return
        self.infos[peer] = [body["accepted"], body["current"]]
        if not is_quorum(self.infos):
            return
        epochs = list(self.infos.values()) + [[self.accepted, self.current]]
        highest = max(accepted for accepted, _ in epochs)
        if MISTAKE == "epoch-from-current":
            highest = max(current for _, current in epochs)
        self.epoch = max(highest, self.refused_for) + 1
        self.accepted, self.promised_to = max(self.accepted, self.epoch), me
        self.store()
        self.deadline = now + TIMEOUT
        for follower in sorted(self.infos):
            send(follower, "leaderinfo", epoch=self.epoch)

    def on_refusal(self, accepted):
        """Gives up, so that the next epoch is high enough for the follower that has refused."""
        if self.epoch is not None and accepted > self.epoch:
            self.refused_for = max(self.refused_for, accepted)
            self.look()

    def on_ackepoch(self, peer, body):
        matches = body["epoch"] == self.epoch
        if MISTAKE == "counts-old-epoch-ack":
            matches = self.epoch is not None
        if not matches:
            return
        if self.phase != DISCOVERY:
            send(peer, "newleader", epoch=self.epoch)
            return
        self.learners[peer] = 1
        # A follower that has promised this epoch to another leader may join, but does not count.
        if body["promised"]:
            self.promises[peer] = 1
        if is_quorum(self.promises):
            self.current = self.epoch
            self.store()
            self.phase, self.deadline = SYNCHRONIZATION, now + TIMEOUT
            for follower in sorted(self.learners):
                send(follower, "newleader", epoch=self.epoch)

    def on_ack(self, peer):
        """Handles the acknowledgement of NEWLEADER or of a ping."""
        if self.phase == DISCOVERY:
            return
        self.synced[peer] = now
        if self.phase == SYNCHRONIZATION and is_quorum(self.synced):
            self.phase = BROADCAST
            self.ping_all()

    def ping_all(self):
        for follower in sorted(self.synced):
            send(follower, "ping", epoch=self.epoch)

    def drop_silent_followers(self):
        if MISTAKE == "keeps-silent-followers":
            return
        self.synced = {p: at for p, at in self.synced.items() if now - at < TIMEOUT}

    def tick_leading(self):
        if self.phase != BROADCAST:
            if now >= self.deadline:
                self.look()
            return
        self.drop_silent_followers()
        if is_quorum(self.synced):
            self.ping_all()
        else:
            self.look()

    # ---- dispatch and state reports ----

    def handle(self, peer, body):
        kind = body["type"]
        same_epoch = self.epoch is not None and body.get("epoch") == self.epoch
        if kind == "wake":
            {LOOKING: self.tick_looking, FOLLOWING: self.tick_following,
             LEADING: self.tick_leading}[self.state]()
        elif kind == "notification":
            self.on_notification(peer, body)
        elif self.state == FOLLOWING and peer == self.vote:
            if kind == "leaderinfo":
                self.on_leaderinfo(body["epoch"])
            elif kind == "newleader" and same_epoch:
                self.on_newleader()
            elif kind == "ping" and same_epoch:
                self.on_ping()
        elif self.state == LEADING:
            if kind == "followerinfo":
                self.on_followerinfo(peer, body)
            elif kind == "refusal":
                self.on_refusal(body["accepted"])
            elif kind == "ackepoch":
                self.on_ackepoch(peer, body)
            elif kind == "ack" and same_epoch:
                self.on_ack(peer)

    def report(self, **timer):
        role, leader = self.phase or "candidate", None
        if self.phase == BROADCAST:
            role, leader = "leader" if self.state == LEADING else "follower", self.vote
        send("ringleader", "state", role=role, term=self.current, leader=leader,
             memory=vars(self), **timer)


server = Server()
for line in sys.stdin:
    message = json.loads(line)
    body, now = message["body"], message["now_ms"]
    if "memory" in message:
        server.__dict__ = message["memory"]
    if body["type"] == "init":
        me, nodes = body["node_id"], body["node_ids"]
        send("ringleader", "init_ok", in_reply_to=body["msg_id"], survives=["clock-step"])
        server.start(body.get("stored"))
    else:
        server.handle(message["src"], body)
    if body["type"] in ("init", "wake"):
        server.report(wake_in_ms=TICK)
    else:
        server.report()
    sys.stdout.flush()
