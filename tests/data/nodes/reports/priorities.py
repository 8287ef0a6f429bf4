#!/usr/bin/env python3
# Source:  eBay/NuRaft#30: voters lower their target only when their timer runs out, and each
#          request restarts it.
"""Raft's election with priorities.  The last node has the shortest timer and the lowest priority.
A node votes only for a priority that reaches its target, and lowers the target as time passes."""
import json
import sys

MISTAKE = sys.argv[1:2]


def send(dest, **body):
    print(json.dumps({"dest": dest, "body": body}), flush=True)


for line in sys.stdin:
    message = json.loads(line)
    sender, body = message["src"], message["body"]
    kind, timer, out_type, to = body["type"], {}, None, []
    if kind == "init":
        name, nodes = body["node_id"], body["node_ids"]
        others, last = [node for node in nodes if node != name], nodes[-1]
        role, leader, votes, target = "follower", None, {}, 2
        term, vote = body["stored"] or [0, None]
        send(sender, type="init_ok", in_reply_to=body["msg_id"])
    elif "memory" in message:
        role, leader, votes, target, term, vote = message["memory"]
    stored = [term, vote]
    rank = lambda node: 1 if node == last else 2
    timeout = {"wake_in_ms": (150 if name == last else 400) + message["seed"] % 150}
    if kind == "init":
        timer = timeout

    if body.get("term", 0) > term:
        role, leader, votes, term, vote, timer = "follower", None, {}, body["term"], None, timeout
        lower = kind == "ask" and MISTAKE != ["only-by-timer"]
    else:
        lower = False
    if kind == "wake" and role != "leader":
        timer = timeout
        if rank(name) >= target:
            role, leader, votes, term, vote = "candidate", None, {name: 1}, term + 1, name
            out_type, to = "ask", others
        target = 1
    elif kind == "ask" and body["term"] == term and vote in (None, sender) and rank(sender) >= target:
        vote, timer, out_type, to = sender, timeout, "vote", [sender]
    elif kind == "vote" and body["term"] == term and role == "candidate":
        votes[sender] = 1
    elif kind == "beat" and body["term"] == term:
        role, leader, votes, target, timer = "follower", sender, {}, 2, timeout
    target = 1 if lower else target
    if len(votes) > len(nodes) / 2 or kind == "wake" and role == "leader":
        role, leader, votes, timer, out_type, to = "leader", name, {}, {"wake_in_ms": 50}, "beat", others

    if [term, vote] != stored:
        send("ringleader", type="store", value=[term, vote])
    for node in to:
        send(node, type=out_type, term=term)
    send("ringleader", type="state", role=role, term=term, leader=leader,
         memory=[role, leader, votes, target, term, vote], **timer)
