#!/usr/bin/env python3
"""The election on a ring of Chang and Roberts (1979).

A candidate's name goes round the ring, from each node to the next, until it meets a candidate of
higher priority; here the first name in the alphabet has the highest. So only one name returns to
its sender, and that node leads.

The paper assumes that nothing fails. Here a node acknowledges each name with "got", and one that
does not is skipped. In a network partition, each side forms its own ring and elects a leader.

An election among n nodes takes 2n - 1 to n(n + 1)/2 messages, depending on their order, and about
n log n on average. This counts neither "got" nor the heartbeats that announce the leader.
"""
import json
import sys

BEAT = {"wake_in_ms": 50}  # the time between a leader's heartbeats
ANSWER = {"wake_in_ms": 100}  # a live node has answered "got" by then
TIMEOUT = {"wake_in_ms": 500}  # the election timeout, which is longer than an election


def send(dest, **body):
    print(json.dumps({"dest": dest, "body": body}), flush=True)


for line in sys.stdin:
    message = json.loads(line)
    sender, body = message["src"], message["body"]
    kind, candidate = body["type"], body.get("candidate")
    campaign = lead = False
    pass_on = []  # the candidates whose names this node sends on
    timer = {}  # empty: the running timer is left as it is

    if kind == "init":
        name, nodes = body["node_id"], body["node_ids"]
        role, leader = "follower", None
        ring = nodes  # without the nodes that have not answered in this election
        passed = {}  # names sent without a "got" so far, {candidate: to whom}
        send(sender, type="init_ok", in_reply_to=body["msg_id"])
        campaign = True
    elif "memory" in message:
        role, leader, ring, passed = message["memory"]

    if kind == "election":
        send(sender, type="got", candidate=candidate)
        if candidate not in ring:
            ring = nodes  # a skipped node has returned
        if candidate < name:
            role, leader, pass_on = "follower", None, [candidate]
        elif candidate == name:
            lead = role == "candidate"  # this node's name has gone round the ring
    elif kind == "got" and candidate in passed:
        del passed[candidate]
        if not passed:
            timer = TIMEOUT
    elif kind == "beat" and sender < name:
        role, leader, timer = "follower", sender, TIMEOUT
    elif kind == "wake" and role == "leader":
        lead = True  # it is time for a heartbeat
    elif kind == "wake":
        # Skip the nodes that did not answer "got", drop their names, and send the rest again.
        ring = [node for node in ring if node not in passed.values()]
        pass_on = [node for node in ring if node in passed]
        passed = {}
        campaign = not pass_on

    if campaign:
        role, leader, pass_on = "candidate", None, [name]
    if pass_on:
        after = ring[(ring.index(name) + 1) % len(ring)]
        lead = after == name  # no other node answers
    if lead:
        role, leader, timer = "leader", name, BEAT
        for node in nodes:
            if node != name:
                send(node, type="beat")
    elif pass_on:
        for node in pass_on:
            send(after, type="election", candidate=node)
            passed[node] = after
        timer = ANSWER
    if leader:
        ring, passed = nodes, {}

    memory = [role, leader, ring, passed]
    send("ringleader", type="state", role=role, leader=leader, memory=memory, **timer)
