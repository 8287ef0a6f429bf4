#!/usr/bin/env python3
"""The election on a ring of Hirschberg and Sinclair (1980).

A candidate sends a question both ways, first over 1 node, then 2, 4 and 8. A node of higher
priority (earlier in the alphabet) drops it; otherwise the last node sends an answer back. With both
answers the candidate asks twice as far, and it leads when its question has gone round the ring.
Few candidates get far, so n nodes send at most 8n(1 + log2 n) questions and answers.

As in chang-roberts.py, a node that does not answer "got" is skipped; a partition gives two leaders.
"""
import json
import sys

BEAT = {"wake_in_ms": 50}  # the time between a leader's heartbeats
ANSWER = {"wake_in_ms": 100}  # a live node has answered "got" by then
TIMEOUT = {"wake_in_ms": 500}  # the election timeout, which is longer than an election


def send(dest, **body):
    print(json.dumps({"dest": dest, "body": body}), flush=True)


def text(payload):
    return json.dumps(payload, sort_keys=True)


for line in sys.stdin:
    message = json.loads(line)
    sender, body = message["src"], message["body"]
    kind, candidate, way = body["type"], body.get("candidate"), body.get("way")
    campaign = ask = lead = False
    pass_on = []  # the questions and answers that this node sends on
    timer = {}  # empty: the running timer is left as it is

    if kind == "init":
        name, nodes = body["node_id"], body["node_ids"]
        role, leader = "follower", None
        reach = answered = 0  # how far this node asks; which direction has answered, 1 or -1
        ring = nodes  # without the nodes that have not answered in this election
        passed = {}  # questions and answers without a "got" so far, {body as text: to whom}
        send(sender, type="init_ok", in_reply_to=body["msg_id"])
        campaign = True
    elif "memory" in message:
        role, leader, reach, answered, ring, passed = message["memory"]

    if kind in ("question", "answer"):
        send(sender, type="got", what=body)
        if candidate not in ring:
            ring = nodes  # a skipped node has returned

    if kind == "question" and candidate < name:
        role, leader = "follower", None
        if body["steps"] > 1:
            pass_on = [{**body, "steps": body["steps"] - 1}]
        else:
            pass_on = [{**body, "type": "answer", "way": -way}]
    elif kind == "question" and candidate == name:
        lead = role == "candidate"  # this node's question has gone round the ring
    elif kind == "answer" and candidate != name:
        pass_on = [body]
    elif kind == "answer" and role == "candidate" and body["far"] == reach:
        ask = answered == -way
        answered = way
    elif kind == "got" and text(body["what"]) in passed:
        del passed[text(body["what"])]
        if not passed:
            timer = TIMEOUT
    elif kind == "beat" and sender < name:
        role, leader, timer = "follower", sender, TIMEOUT
    elif kind == "wake" and role == "leader":
        lead = True  # it is time for a heartbeat
    elif kind == "wake":
        # Skip the nodes that did not answer "got", drop their messages, and send the rest again.
        ring = [node for node in ring if node not in passed.values()]
        pass_on = [sent for sent in map(json.loads, sorted(passed)) if sent["candidate"] in ring]
        passed = {}
        campaign = not pass_on

    if campaign:
        role, leader, reach = "candidate", None, 0
    if campaign or ask:
        reach, answered = reach * 2 or 1, 0
        for way in (1, -1):
            pass_on.append(
                {"type": "question", "candidate": name, "far": reach, "steps": reach, "way": way}
            )
    if pass_on and len(ring) == 1:
        lead = True  # no other node answers
    if lead:
        role, leader, timer = "leader", name, BEAT
        for node in nodes:
            if node != name:
                send(node, type="beat")
    elif pass_on:
        for payload in pass_on:
            node = ring[(ring.index(name) + payload["way"]) % len(ring)]
            send(node, **payload)
            passed[text(payload)] = node
        timer = ANSWER
    if leader:
        ring, passed = nodes, {}
    if role != "candidate":
        reach = answered = 0

    memory = [role, leader, reach, answered, ring, passed]
    send("ringleader", type="state", role=role, leader=leader, memory=memory, **timer)
