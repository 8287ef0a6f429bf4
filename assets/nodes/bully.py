#!/usr/bin/env python3
"""The bully algorithm (Garcia-Molina, 1982).

The live node with the highest priority leads; here that is the first name in the alphabet. A node
that loses the leader contacts all nodes of higher priority. If one answers, that one takes over. If
none does, the node announces that it leads. A revived node does the same, and may take over.

The algorithm assumes that a node which does not answer in time is down. In a network partition that
is wrong, and each side elects a leader.

An election among n nodes takes n messages if only the second node times out, and n*n - 1 if
all start concurrently.
"""
import json
import sys

BEAT = {"wake_in_ms": 50}  # the time between a leader's heartbeats
ANSWER = {"wake_in_ms": 100}  # a live node has answered by then
TIMEOUT = {"wake_in_ms": 200}  # the election timeout


def send(dest, **body):
    print(json.dumps({"dest": dest, "body": body}), flush=True)


for line in sys.stdin:
    message = json.loads(line)
    sender, body = message["src"], message["body"]
    kind = body["type"]
    campaign = lead = False
    timer = {}  # empty: the running timer is left as it is

    if kind == "init":
        name = body["node_id"]
        others = [node for node in body["node_ids"] if node != name]
        higher = [node for node in others if node < name]
        role, leader = "follower", None
        send(sender, type="init_ok", in_reply_to=body["msg_id"])
        campaign = True
    elif "memory" in message:
        role, leader = message["memory"]

    if kind == "election":  # a node of lower priority has lost the leader
        send(sender, type="alive")
    elif kind == "alive" and role == "candidate":  # a node of higher priority takes over
        role, timer = "follower", TIMEOUT
    elif kind in ("coordinator", "beat") and sender < name:
        role, leader, timer = "follower", sender, TIMEOUT
    elif kind == "wake":
        campaign = role == "follower"  # the leader is silent
        lead = not campaign  # no node of higher priority has answered, or a heartbeat is due

    if campaign:
        role, leader, timer = "candidate", None, ANSWER
        for node in higher:
            send(node, type="election")
        lead = not higher

    if lead:
        for node in others:
            send(node, type="coordinator" if role == "candidate" else "beat")
        role, leader, timer = "leader", name, BEAT

    send("ringleader", type="state", role=role, leader=leader, memory=[role, leader], **timer)
