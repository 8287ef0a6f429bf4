#!/usr/bin/env python3
"""A lease without terms or clock readings, whose safety depends only on timer lengths.

The last node grants the lease, and grants it to no other node for KEEP ms, also after a start. The
others request it every BEAT ms. A grant is valid only until the next request, so it is less than
BEAT ms old on arrival. This is unsafe if a node is paused.
Optional argument: the bug `any-grant` (old grants count too).
"""
import json
import sys

BEAT, KEEP = 100, 250


def send(dest, **body):
    print(json.dumps({"dest": dest, "body": body}), flush=True)


for line in sys.stdin:
    message = json.loads(line)
    sender, body = message["src"], message["body"]
    kind, more = body["type"], {}
    if kind == "init":
        name, keeper = body["node_id"], body["node_ids"][-1]
        role, holder, request = "follower", "unknown", [body["life"], 0]
        more["wake_in_ms"] = KEEP if name == keeper else BEAT
        send(sender, type="init_ok", in_reply_to=body["msg_id"])
    elif "memory" in message:
        role, holder, request = message["memory"]

    if kind == "wake" and name == keeper:
        holder = None
    elif kind == "wake":
        request, more["wake_in_ms"] = [request[0], request[1] + 1], BEAT
        send(keeper, type="ask", request=request)
    elif kind == "ask" and holder in (None, sender):
        holder, more["wake_in_ms"] = sender, KEEP
        send(sender, type="grant", request=body["request"])
    elif kind == "grant" and (body["request"] == request or sys.argv[1:] == ["any-grant"]):
        role, more["lease_ms"] = "leader", KEEP - BEAT
    send("ringleader", type="state", role=role, memory=[role, holder, request], **more)
