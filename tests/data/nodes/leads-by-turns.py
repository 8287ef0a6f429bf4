"""Correct. As in Viewstamped Replication, node v mod n leads view v once a majority has left view v-1."""
import json
import sys


def send(dest, **body):
    print(json.dumps({"dest": dest, "body": body}), flush=True)


for line in sys.stdin:
    m = json.loads(line)
    src, b = m["src"], m["body"]
    kind, timer, out = b["type"], {}, []
    timeout = {"wake_in_ms": 200 + m["seed"] % 150}
    if kind == "init":
        me, nodes = b["node_id"], b["node_ids"]
        others = [n for n in nodes if n != me]
        role, leader, changing, ready, timer = "follower", None, {}, {}, timeout
        view = b["stored"] or 0
        send(src, type="init_ok", in_reply_to=b["msg_id"])
    elif "memory" in m:
        role, leader, changing, ready, view = m["memory"]
    before = view

    late = kind == "wake" and role != "leader"
    if late or b.get("view", 0) > view:  # leave the view, and announce that
        view = view + 1 if late else b["view"]
        role, leader, changing, ready, timer = "follower", None, {me: 1}, {}, timeout
        out = [(n, "change") for n in others]
    primary = nodes[view % len(nodes)]
    if b.get("view") == view:
        if kind == "change" and leader is None:
            changing[src] = 1
        elif kind == "ready" and leader is None:
            ready[src] = 1
        elif kind == "start":
            role, leader, changing, ready, timer = "follower", src, {}, {}, timeout
            out = []
    if len(changing) > len(nodes) / 2:  # enough have left the old view
        changing = {}
        if primary == me:
            ready[me] = 1
        else:
            out.append((primary, "ready"))
    if len(ready) > len(nodes) / 2 or kind == "wake" and role == "leader":
        role, leader, changing, ready, timer = "leader", me, {}, {}, {"wake_in_ms": 50}
        out = [(n, "start") for n in others]
    if view != before:
        send("ringleader", type="store", value=view)
    for n, what in out:
        send(n, type=what, view=view)
    send("ringleader", type="state", role=role, leader=leader, term=view,
         memory=[role, leader, changing, ready, view], **timer)
