#!/usr/bin/env python3
"""A node that takes part in an election. For its protocol, see: ringleader help nodes

Search it for bugs (it has one):         ringleader test -- python3 NAME
Watch it, and kill the leader with K:    ringleader -n 3 -- python3 NAME
"""
import json
import sys


def send(dest, **body):
    print(json.dumps({"dest": dest, "body": body}), flush=True)


for line in sys.stdin:
    message = json.loads(line)
    sender, body = message["src"], message["body"]
    timer = {}  # empty: the running timer is left as it is

    if body["type"] == "init":
        name, nodes = body["node_id"], body["node_ids"]
        timeout = {"wake_in_ms": 100 + 50 * nodes.index(name)}  # shortest for the first
        role, leader, timer = "follower", None, timeout
        send(sender, type="init_ok", in_reply_to=body["msg_id"])
    elif "memory" in message:  # the model checker sets the state to continue from
        role, leader = message["memory"]

    # Your algorithm goes here. This one is flawed: a node that hears no leader makes itself the
    # leader, so a partition (key p) gives two leaders. Make it collect a majority of votes first.
    if body["type"] == "wake":
        role, leader, timer = "leader", name, {"wake_in_ms": 50}
        for node in nodes:
            if node != name:
                send(node, type="beat")
    elif body["type"] == "beat":
        role, leader, timer = "follower", sender, timeout

    # Every reply ends with one `state`. Its `memory` must hold all that changes after `init`, so
    # add each new variable here and above. `memory` lets `test` run its model checker, too.
    send("ringleader", type="state", role=role, leader=leader, memory=[role, leader], **timer)
