#!/usr/bin/env python3
"""A solution of build-raft.ring, written from its tasks: `student.py 2` has done two steps."""
import json
import sys

DONE = int(sys.argv[1])


def send(dest, **body):
    print(json.dumps({"dest": dest, "body": body}), flush=True)


def read(me, sender, body, restart):
    """Changes `me`. Returns what is sent, as (type, to whom), and the timer."""
    kind, out, timer = body["type"], [], {}
    if me["role"] == "leader" and kind == "wake":
        return [("alive", others)], {"wake_in_ms": 50}
    if me["role"] == "leader" and DONE < 3 or body.get("term", me["term"]) < me["term"]:
        return out, timer
    if body.get("term", 0) > me["term"]:
        timer = restart if me["role"] == "leader" else {}
        me.update(role="follower", term=body["term"], vote=None, leader=None, voters={})
    if kind == "wake":
        me.update(role="candidate", term=me["term"] + 1, vote=name, leader=None, voters={name: 1})
        return [("elect-me", others)], restart
    if kind == "elect-me" and me["vote"] is None:
        me["vote"] = sender
        return [("yes", [sender])], restart
    if kind == "yes" and me["role"] == "candidate":
        me["voters"][sender] = 1
        if 2 * len(me["voters"]) > len(others) + 1:
            me.update(role="leader", leader=name, voters={})
            return ([("alive", others)], {"wake_in_ms": 50}) if DONE >= 2 else ([], {"wake_in_ms": None})
    if kind == "alive":
        me.update(role="follower", leader=sender, voters={})
        return out, restart
    return out, timer


for line in sys.stdin:
    message = json.loads(line)
    body = message["body"]
    restart = {"wake_in_ms": 150 + message["seed"] % 150}
    if body["type"] == "init":
        name = body["node_id"]
        others = [node for node in body["node_ids"] if node != name]
        term, vote = body["stored"] or (0, None)
        me = dict(role="follower", term=term, vote=vote, leader=None, voters={})
        send("ringleader", type="init_ok", in_reply_to=body["msg_id"])
        out, timer = [], restart
    else:
        me = message.get("memory", me)
        before = me["term"], me["vote"]
        out, timer = read(me, message["src"], body, restart)
        if DONE >= 4 and before != (me["term"], me["vote"]):
            send("ringleader", type="store", value=[me["term"], me["vote"]])
    for kind, nodes in out:
        for node in nodes:
            send(node, type=kind, term=me["term"])
    send("ringleader", type="state", role=me["role"], term=me["term"], leader=me["leader"], memory=me, **timer)
