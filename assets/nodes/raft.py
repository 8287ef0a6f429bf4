#!/usr/bin/env python3
"""The election of Raft (Ongaro and Ousterhout, 2014), without its log.

A node has one vote in each term, and a leader needs the votes of more than half of all nodes, so no
term has two leaders. A vote is stored before it is sent, or a node could vote again after a crash.

A leader sends heartbeats. A node that hears none within a random timeout begins the next term and
requests votes. In the paper, "ask" is RequestVote and "vote" its reply, "beat" is an empty
AppendEntries, and "stand" is the TimeoutNow of Ongaro's thesis.
"""
import json
import sys

BEAT = {"wake_in_ms": 50}  # the time between a leader's heartbeats


def send(dest, **body):
    print(json.dumps({"dest": dest, "body": body}), flush=True)


for line in sys.stdin:
    message = json.loads(line)
    sender, body = message["src"], message["body"]
    kind = body["type"]
    timeout = {"wake_in_ms": 150 + message["seed"] % 150}
    timer = {}  # empty: the running timer is left as it is
    outgoing, to = None, []

    if kind == "init":
        name, nodes = body["node_id"], body["node_ids"]
        others = [node for node in nodes if node != name]
        role, leader, votes = "follower", None, {}
        term, vote = body["stored"] or [0, None]
        timer = timeout
        send(sender, type="init_ok", in_reply_to=body["msg_id"])
    elif "memory" in message:
        role, leader, votes, term, vote = message["memory"]
    stored = [term, vote]

    # A message of a later term makes this node a follower in that term, with its vote unused.
    if body.get("term", 0) > term:
        role, leader, votes, term, vote = "follower", None, {}, body["term"], None

    if kind == "wake" and role != "leader" or kind == "stand" and body.get("term", term) == term:
        role, leader, votes, term, vote = "candidate", None, {name: 1}, term + 1, name
        timer = timeout
        outgoing, to = "ask", others
    elif kind == "ask" and body["term"] == term and vote in (None, sender):
        vote, timer = sender, timeout
        outgoing, to = "vote", [sender]
    elif kind == "vote" and body["term"] == term and role == "candidate":
        votes[sender] = 1
    elif kind == "beat" and body["term"] == term:
        role, leader, votes, timer = "follower", sender, {}, timeout
    elif kind == "resign" and role == "leader":  # another node starts an election at once
        role, leader, votes, timer = "follower", None, {}, timeout
        outgoing, to = "stand", [others[message["seed"] % len(others)]]

    # A majority of the votes makes this node the leader. A leader's timer triggers its heartbeats.
    if len(votes) > len(nodes) / 2 or kind == "wake" and role == "leader":
        role, leader, votes, timer = "leader", name, {}, BEAT
        outgoing, to = "beat", others

    if [term, vote] != stored:
        send("ringleader", type="store", value=[term, vote])
    for node in to:
        send(node, type=outgoing, term=term)

    memory = [role, leader, votes, term, vote]
    send("ringleader", type="state", role=role, term=term, leader=leader, memory=memory, **timer)
