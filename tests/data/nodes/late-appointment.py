"""Correct. The second node leads until the first appoints the last, over a link that it has filled."""
import json
import sys


def send(dest, **body):
    print(json.dumps({"dest": dest, "body": body}), flush=True)


for line in sys.stdin:
    message = json.loads(line)
    sender, body = message["src"], message["body"]
    kind, state = body["type"], {}
    if kind == "init":
        name, nodes = body["node_id"], body["node_ids"]
        leads = name == nodes[1]
        send(sender, type="init_ok", in_reply_to=body["msg_id"])
        if name == nodes[0]:
            state = {"wake_in_ms": 100}
    elif "memory" in message:
        leads = message["memory"]
    if kind == "wake":
        send(nodes[1], type="yield")
        for word in ("hello", "listen", "lead"):
            send(nodes[-1], type=word)
        state = {"leader": nodes[-1], "wake_in_ms": 100}
    leads = (leads or kind == "lead") and kind != "yield"
    send("ringleader", type="state", role="leader" if leads else "follower",
         term=0 if name == nodes[1] else 1, memory=leads, **state)
