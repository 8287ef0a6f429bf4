#!/usr/bin/env python3
"""Raft's election as people write it for Maelstrom: with its own clock and randomness. It knows
nothing of ringleader, which infers the leader from the messages:

    ringleader --names n0 --set leader-sends=append_entries -- python3 tests/data/nodes/maelstrom.py
"""

import json
import random
import sys
import threading
import time

HEARTBEAT_S = 0.1
ELECTION_S = (0.4, 0.8)


class Raft:
    def __init__(self):
        self.lock = threading.RLock()
        self.id, self.others = None, []
        self.next_msg_id = 0
        self.term, self.voted_for = 0, None
        self.state, self.votes = "follower", set()
        self.deadline = float("inf")

    def send(self, dest, body):
        self.next_msg_id += 1
        body["msg_id"] = self.next_msg_id
        print(json.dumps({"src": self.id, "dest": dest, "body": body}), flush=True)

    def reply(self, request, body):
        body["in_reply_to"] = request["body"]["msg_id"]
        self.send(request["src"], body)

    def broadcast(self, body):
        for node in self.others:
            self.send(node, dict(body))

    def become(self, state):
        self.state = state
        print(f"{state} in term {self.term}", file=sys.stderr, flush=True)

    def wait_for_leader(self):
        self.deadline = time.monotonic() + random.uniform(*ELECTION_S)

    def advance(self, term):
        if term > self.term:
            self.term, self.voted_for = term, None
            self.become("follower")

    def tick(self):
        """Sends a leader's next heartbeat, or starts an election after the timeout."""
        if self.state == "leader":
            self.deadline = time.monotonic() + HEARTBEAT_S
            self.broadcast({"type": "append_entries", "term": self.term, "entries": []})
            return
        self.term, self.voted_for, self.votes = self.term + 1, self.id, {self.id}
        self.become("candidate")
        self.wait_for_leader()
        self.broadcast({"type": "request_vote", "term": self.term})

    def handle(self, message):
        body = message["body"]
        if body["type"] == "init":
            self.id = body["node_id"]
            self.others = [node for node in body["node_ids"] if node != self.id]
            self.reply(message, {"type": "init_ok"})
            self.wait_for_leader()
            return
        self.advance(body.get("term", 0))
        if body["type"] == "request_vote":
            vote = body["term"] == self.term and self.voted_for in (None, message["src"])
            if vote:
                self.voted_for = message["src"]
                self.wait_for_leader()
            self.reply(message, {"type": "request_vote_res", "term": self.term, "vote": vote})
        elif body["type"] == "request_vote_res":
            if self.state == "candidate" and body["vote"] and body["term"] == self.term:
                self.votes.add(message["src"])
                if len(self.votes) > (len(self.others) + 1) // 2:
                    self.become("leader")
                    self.tick()
        elif body["type"] == "append_entries":
            if body["term"] == self.term:
                self.state = "follower"
                self.wait_for_leader()
            self.reply(message, {"type": "append_entries_res", "term": self.term})


def keep_time(raft):
    while True:
        with raft.lock:
            if time.monotonic() >= raft.deadline:
                raft.tick()
        time.sleep(0.01)


def main():
    raft = Raft()
    threading.Thread(target=keep_time, args=(raft,), daemon=True).start()
    for line in sys.stdin:
        with raft.lock:
            raft.handle(json.loads(line))


if __name__ == "__main__":
    main()
