#!/usr/bin/env python3
"""A node that reports the role that it receives from a scenario: `tell B {"type":"say","role":"broken"}`.

With "for_ms" it is a follower again after that time.  At first A leads and the others follow it,
without terms or leases.  Options: `mute` names no leader, and `broken` has B begin each incarnation in that role.
"""
import json
import sys


def send(dest, **body):
    print(json.dumps({"dest": dest, "body": body}), flush=True)


for line in sys.stdin:
    message = json.loads(line)
    body = message["body"]
    if body["type"] == "init":
        name = body["node_id"]
        state = {"role": "leader" if name == "A" else "follower", "leader": "A"}
        if "broken" in sys.argv and name == "B":
            state["role"] = "broken"
        send(message["src"], type="init_ok", in_reply_to=body["msg_id"])
    elif body["type"] == "say":
        state.update({key: body[key] for key in ("role", "leader") if key in body})
    elif body["type"] == "wake":
        state["role"] = "follower"

    timer = {"wake_in_ms": body["for_ms"]} if "for_ms" in body else {}
    if "mute" in sys.argv:
        state.pop("leader", None)
    send("ringleader", type="state", **state, **timer)
