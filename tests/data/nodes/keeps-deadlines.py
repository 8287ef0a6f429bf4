#!/usr/bin/env python3
"""Raft's election as libraries write it: a tick every 50 ms, and deadlines on `now_ms`, with leader
stickiness and check-quorum.
Optional argument: the bug `forgets` (the vote is not stored).
"""
import json
import sys

TICK, TIMEOUT = 50, 150


def send(dest, **body):
    print(json.dumps({"dest": dest, "body": body}), flush=True)


for line in sys.stdin:
    message = json.loads(line)
    sender, body, now = message["src"], message["body"], message["now_ms"]
    kind, timer, out_type, to = body["type"], {}, None, []
    later = now + TIMEOUT + message["seed"] % 150
    if kind == "init":
        name, nodes = body["node_id"], body["node_ids"]
        others = [node for node in nodes if node != name]
        role, leader, heard, deadline, tick = "follower", None, {}, later, now
        term, vote = body["stored"] or [0, None]
        vote = None if sys.argv[1:] == ["forgets"] else vote
        send(sender, type="init_ok", in_reply_to=body["msg_id"])
    elif "memory" in message:
        role, leader, heard, deadline, tick, term, vote = message["memory"]
    stored = [term, vote]

    if kind in ("init", "wake"):
        assert now >= tick, "a wake never comes early"
        tick, timer = now + TICK, {"wake_in_ms": TICK}
    if kind == "ask" and leader is not None and now < deadline:
        kind, body = "ignored", {}
    if body.get("term", 0) > term:
        role, leader, heard, term, vote = "follower", None, {}, body["term"], None

    if kind == "wake" and role == "leader":
        if now >= deadline and len(heard) <= len(nodes) / 2:
            role, leader, heard, deadline = "follower", None, {}, later
        elif now >= deadline:
            heard, deadline = {name: 1}, now + TIMEOUT
        out_type, to = "beat", others if role == "leader" else []
    elif kind == "wake" and now >= deadline:
        role, leader, heard, deadline, term, vote = "candidate", None, {name: 1}, later, term + 1, name
        out_type, to = "ask", others
    elif kind == "ask" and body["term"] == term and vote in (None, sender):
        vote, deadline, out_type, to = sender, later, "vote", [sender]
    elif kind == "beat" and body["term"] == term:
        role, leader, heard, deadline, out_type, to = "follower", sender, {}, later, "ack", [sender]
    elif (kind, role) in (("vote", "candidate"), ("ack", "leader")) and body["term"] == term:
        heard[sender] = 1
    if role == "candidate" and len(heard) > len(nodes) / 2:
        role, leader, heard, deadline, out_type, to = "leader", name, {name: 1}, now + TIMEOUT, "beat", others

    if [term, vote] != stored:
        send("ringleader", type="store", value=[term, vote])
    for node in to:
        send(node, type=out_type, term=term)
    send("ringleader", type="state", role=role, term=term, leader=leader,
         memory=[role, leader, heard, deadline, tick, term, vote], **timer)
