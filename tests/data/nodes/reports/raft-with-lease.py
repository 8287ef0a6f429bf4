#!/usr/bin/env python3
# Source:  vesoft-inc/nebula#5352: the correct version, in which a node votes for nobody for a while
#          after its start.
"""Raft's election with a lease for reads. Optional argument: the bug `restart`."""
import json
import sys

MISTAKE = sys.argv[1:2]
PROMISE, LEASE, BEAT = 200, 180, 50


def send(dest, **body):
    print(json.dumps({"dest": dest, "body": body}), flush=True)


for line in sys.stdin:
    message = json.loads(line)
    sender, body, now = message["src"], message["body"], message["now_ms"]
    kind, out, more = body["type"], [], {}
    timeout = PROMISE + 20 + message["seed"] % 200
    if kind == "init":
        name, nodes = body["node_id"], body["node_ids"]
        others = [node for node in nodes if node != name]
        role, leader, votes, acks = "follower", None, {}, {}
        term, vote = body["stored"] or [0, None]
        # The node may have supported a lease before the crash.
        promised = 0 if MISTAKE == ["restart"] else now + PROMISE
        more["wake_in_ms"] = timeout - PROMISE if MISTAKE == ["restart"] else timeout
        send(sender, type="init_ok", in_reply_to=body["msg_id"])
    elif "memory" in message:
        role, leader, votes, acks, term, vote, promised = message["memory"]
    stored = [term, vote]

    if kind == "ask" and now < promised:
        kind, body = "ignored", {}
    if body.get("term", 0) > term:
        if role == "leader":
            more["wake_in_ms"] = timeout
        role, leader, votes, acks, term, vote = "follower", None, {}, {}, body["term"], None
    if kind == "wake" and role != "leader":
        role, leader, votes, term, vote = "candidate", None, {name: 1}, term + 1, name
        more["wake_in_ms"], out = timeout, [(node, "ask", {}) for node in others]
    elif kind == "ask" and body["term"] == term and vote in (None, sender):
        vote, more["wake_in_ms"], out = sender, timeout, [(sender, "vote", {})]
    elif kind == "vote" and body["term"] == term and role == "candidate":
        votes[sender] = 1
    elif kind == "beat" and body["term"] == term:
        role, leader, votes, promised = "follower", sender, {}, now + PROMISE
        more["wake_in_ms"], out = timeout, [(sender, "ack", {"sent": body["sent"]})]
    elif kind == "beat":
        out = [(sender, "later", {})]
    elif kind == "ack" and body["term"] == term and role == "leader":
        acks[sender] = max(acks.get(sender, 0), body["sent"])
    if len(votes) > len(nodes) / 2 or kind == "wake" and role == "leader":
        role, leader, votes, more["wake_in_ms"] = "leader", name, {}, BEAT
        out = [(node, "beat", {"sent": now}) for node in others]
    if role == "leader":
        times = sorted(acks.values(), reverse=True)[len(nodes) // 2 - 1:]
        if times and times[0] + LEASE > now:
            more["lease_ms"] = times[0] + LEASE - now

    if [term, vote] != stored:
        send("ringleader", type="store", value=[term, vote])
    for node, out_type, fields in out:
        send(node, type=out_type, term=term, **fields)
    send("ringleader", type="state", role=role, term=term, leader=leader,
         memory=[role, leader, votes, acks, term, vote, promised], **more)
