#!/usr/bin/env python3
"""The lowest recently seen name leads, if a majority was seen. One cut link gives two leaders."""
import json
import sys


def send(dest, **body):
    print(json.dumps({"dest": dest, "body": body}), flush=True)


for line in sys.stdin:
    message = json.loads(line)
    body, now_ms, timer = message["body"], message["now_ms"], {"wake_in_ms": 100}
    if body["type"] == "init":
        name, nodes, heard_ms = body["node_id"], body["node_ids"], {}
        send("ringleader", type="init_ok", in_reply_to=body["msg_id"])
    elif body["type"] == "wake":
        for node in nodes:
            if node != name:
                send(node, type="hi")
    else:
        timer = {}
        if body["type"] == "hi":
            heard_ms[message["src"]] = now_ms

    up = [name] + [node for node in heard_ms if now_ms - heard_ms[node] < 350]
    leader = min(up) if len(up) > len(nodes) / 2 else None
    send("ringleader", type="state", role="leader" if leader == name else "follower", leader=leader, **timer)
