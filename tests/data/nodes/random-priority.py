#!/usr/bin/env python3
"""Each node broadcasts a random number, and the highest leads. That is safe unless two nodes draw
the same of two billion numbers.
"""
import json
import sys


def send(dest, **body):
    print(json.dumps({"dest": dest, "body": body}), flush=True)


for line in sys.stdin:
    message = json.loads(line)
    sender, body = message["src"], message["body"]
    if body["type"] == "init":
        name, nodes = body["node_id"], body["node_ids"]
        priorities = {name: message["seed"]}
        send(sender, type="init_ok", in_reply_to=body["msg_id"])
        for node in nodes:
            if node != name:
                send(node, type="lot", lot=priorities[name])
    elif "memory" in message:
        priorities = message["memory"]
    if body["type"] == "lot":
        priorities[sender] = body["lot"]
    leads = len(priorities) == len(nodes) and priorities[name] == max(priorities.values())
    send("ringleader", type="state", role="leader" if leads else "follower", term=1, memory=priorities)
