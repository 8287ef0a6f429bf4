"""Correct. The second node asks the first to appoint it. Others may learn the result before it does."""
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
    if kind in ("init", "wake"):
        timer = {"wake_in_ms": 100}
        if name == nodes[1] != leader:
            send(nodes[0], type="may I lead")
    elif kind == "may I lead":
        for node in nodes[1:]:
            send(node, type="leads", leader=sender)
    elif kind == "leads":
        leader = body["leader"]
    role = "leader" if leader == name else "follower"
    send("ringleader", type="state", role=role, leader=leader, memory=leader, **timer)
