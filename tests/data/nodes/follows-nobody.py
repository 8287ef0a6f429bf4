"""Violates known leader. The last node leads, but the second briefly reports following the first."""
import json
import sys


def send(dest, **body):
    print(json.dumps({"dest": dest, "body": body}), flush=True)


for line in sys.stdin:
    message = json.loads(line)
    body = message["body"]
    state = {}
    wakes = message.get("memory", wakes) if body["type"] != "init" else 0
    if body["type"] == "init":
        name, nodes = body["node_id"], body["node_ids"]
        send("ringleader", type="init_ok", in_reply_to=body["msg_id"])
        state = {"role": "leader" if name == nodes[-1] else "follower", "term": 1}
        if name == nodes[1]:
            state["wake_in_ms"] = 100
    elif body["type"] == "wake" and wakes == 0:
        wakes = 1
        state = {"leader": nodes[0], "wake_in_ms": 1}
    elif body["type"] == "wake":
        state = {"leader": None}
    send("ringleader", type="state", memory=wakes, **state)
