"""Correct. The first node is a database that records the leader, and the others poll it.

A node may follow the leader before the leader itself has polled.
"""
import json
import sys


def send(dest, **body):
    print(json.dumps({"dest": dest, "body": body}), flush=True)


for line in sys.stdin:
    message = json.loads(line)
    sender, body = message["src"], message["body"]
    kind, timer = body["type"], {}
    if kind == "init":
        name, nodes, leader = body["node_id"], body["node_ids"], None
        send(sender, type="init_ok", in_reply_to=body["msg_id"])
    elif "memory" in message:
        leader = message["memory"]
    if kind == "who leads":
        send(sender, type="leads", leader=nodes[-1])
    elif kind == "leads":
        leader = body["leader"]
    elif kind in ("init", "wake"):
        if name != nodes[0]:  # the database only replies
            send(nodes[0], type="who leads")
            timer = {"wake_in_ms": 50 + message["seed"] % 450}
    role = "leader" if leader == name else "follower"
    send("ringleader", type="state", role=role, leader=leader, memory=leader, **timer)
