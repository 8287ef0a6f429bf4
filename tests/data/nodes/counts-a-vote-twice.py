"""Violates election safety. Raft that counts replies instead of voters, so a duplicate counts twice."""
import json
import sys


def send(dest, **body):
    print(json.dumps({"dest": dest, "body": body}), flush=True)


for line in map(json.loads, sys.stdin):
    src, body, kind = line["src"], line["body"], line["body"]["type"]
    timeout, timer, out = {"wake_in_ms": 150 + line["seed"] % 150}, {}, None
    if kind == "init":
        me, nodes = body["node_id"], body["node_ids"]
        (term, vote), role, yes, timer = body["stored"] or [0, None], "follower", 0, timeout
        send(src, type="init_ok", in_reply_to=body["msg_id"])
    elif "memory" in line:
        term, vote, role, yes = line["memory"]
    before = [term, vote]
    if body.get("term", 0) > term:
        term, vote, role, yes = body["term"], None, "follower", 0
    if kind == "wake" and role == "leader":
        out, timer = "beat", {"wake_in_ms": 50}
    elif kind == "wake":
        term, vote, role, yes, out, timer = term + 1, me, "candidate", 1, "ask", timeout
    elif kind == "ask" and body["term"] == term and vote in (None, src):
        vote, timer = src, timeout
    elif kind == "yes" and body["term"] == term and role == "candidate":
        yes += 1
        if 2 * yes > len(nodes):
            role, out, timer = "leader", "beat", {"wake_in_ms": 50}
    elif kind == "beat" and body["term"] == term:
        role, timer = "follower", timeout
    if [term, vote] != before:
        send("ringleader", type="store", value=[term, vote])
    if kind == "ask" and vote == src and body["term"] == term:
        send(src, type="yes", term=term)
    for node in nodes:
        if out and node != me:
            send(node, type=out, term=term)
    send("ringleader", type="state", role=role, term=term, memory=[term, vote, role, yes], **timer)
