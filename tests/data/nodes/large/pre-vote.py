#!/usr/bin/env python3
"""A correct Raft with pre-vote, as in Ongaro's thesis (2014, section 9.6) and etcd.

A pre-vote is for the next term, and changes no node's term. Every request gets a reply, and a node
that has a leader rejects it.
"""
import json
import sys


def send(dest, **body):
    print(json.dumps({"dest": dest, "body": body}), flush=True)


for line in sys.stdin:
    message = json.loads(line)
    sender, body = message["src"], message["body"]
    kind, out = body["type"], []
    if kind == "init":
        name, nodes = body["node_id"], body["node_ids"]
        others = [node for node in nodes if node != name]
        role, leader, pre_votes = "follower", None, {}
        term, vote = body["stored"] or [0, None]
        send(sender, type="init_ok", in_reply_to=body["msg_id"])
    elif "memory" in message:
        role, leader, pre_votes, term, vote = message["memory"]
    stored, theirs = [term, vote], body.get("term", 0)

    if theirs > term and kind != "pre-vote" and not (kind == "pre-vote-reply" and body["yes"]):
        role, leader, pre_votes, term, vote = "follower", None, {}, theirs, None

    if kind == "wake" and role != "leader":
        role, leader, pre_votes = "pre-candidate", None, {name: 1}
        out = [(node, dict(type="pre-vote", term=term + 1, candidate=name)) for node in others]
    elif kind == "pre-vote":
        yes = theirs > term and leader is None
        out = [(sender, dict(type="pre-vote-reply", term=theirs if yes else term, yes=yes))]
    elif kind == "pre-vote-reply" and body["yes"] and role == "pre-candidate" and theirs == term + 1:
        pre_votes[sender] = 1
    elif kind == "vote":
        yes = theirs == term and vote in (None, sender)
        vote = sender if yes else vote
        out = [(sender, dict(type="vote-reply", term=term, yes=yes))]
    elif kind == "vote-reply" and body["yes"] and role == "candidate" and theirs == term:
        pre_votes[sender] = 1
    elif kind == "append":
        if theirs == term:
            role, leader, pre_votes = "follower", sender, {}
        out = [(sender, dict(type="append-reply", term=term, yes=theirs == term))]

    won = len(pre_votes) > len(nodes) / 2
    if won and role == "pre-candidate":
        role, pre_votes, term, vote = "candidate", {name: 1}, term + 1, name
        out = [(node, dict(type="vote", term=term, candidate=name)) for node in others]
    elif won or kind == "wake" and role == "leader":
        role, leader, pre_votes = "leader", name, {}
        out = [(node, dict(type="append", term=term, leader=name)) for node in others]

    if [term, vote] != stored:
        send("ringleader", type="store", value=[term, vote])
    for node, fields in out:
        send(node, **fields)
    send("ringleader", type="state", role=role.replace("pre-candidate", "follower"), term=term, leader=leader,
         memory=[role, leader, pre_votes, term, vote], wake_in_ms=50 if role == "leader" else 150 + message["seed"] % 150)
