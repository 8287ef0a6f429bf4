"""Correct. The first node starts leading only after all others follow it."""
import json
import sys


def send(dest, **body):
    print(json.dumps({"dest": dest, "body": body}), flush=True)


for line in sys.stdin:
    message = json.loads(line)
    sender, body = message["src"], message["body"]
    kind, timer = body["type"], {}
    if kind == "init":
        name, nodes, leader, followers = body["node_id"], body["node_ids"], None, {}
        send(sender, type="init_ok", in_reply_to=body["msg_id"])
    elif "memory" in message:
        leader, followers = message["memory"]
    if kind in ("init", "wake"):
        timer = {"wake_in_ms": 100}
        for node in nodes[1:] if name == nodes[0] else []:
            send(node, type="follow me")
    elif kind == "follow me":
        leader = sender
        send(sender, type="I do")
    elif kind == "I do":
        followers[sender] = 1
    if len(followers) == len(nodes) - 1:
        leader = name
    role = "leader" if leader == name else "follower"
    send("ringleader", type="state", role=role, term=1, leader=leader,
         memory=[leader, followers], **timer)
