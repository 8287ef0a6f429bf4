"""Correct. Leaders are ordered by (term, name), so of two in one term the later name deposes the other."""
import json
import sys


def tell(dest, **body):
    print(json.dumps({"dest": dest, "body": body}), flush=True)


for text in sys.stdin:
    line = json.loads(text)
    src, b = line["src"], line["body"]
    kind, rand, timer, out = b["type"], 150 + line["seed"] % 150, {}, []
    if kind == "init":
        me, ring = b["node_id"], b["node_ids"]
        granted = b["stored"] or [0, ""]
        role, yes = "follower", {}
        tell(src, type="init_ok", in_reply_to=b["msg_id"])
        timer = {"wake_in_ms": rand}
    elif "memory" in line:
        role, yes, granted = line["memory"]
    before, ballot = granted, b.get("ballot")
    if kind == "wake" and role == "leader":
        out, timer = [(n, "beat") for n in ring if n != me], {"wake_in_ms": 50}
    elif kind == "wake":
        role, yes, granted = "candidate", {me: 1}, [granted[0] + 1, me]
        out, timer = [(n, "ask") for n in ring if n != me], {"wake_in_ms": rand}
    elif kind in ("ask", "beat") and ballot > granted or kind == "beat" and ballot == granted:
        role, yes, granted, timer = "follower", {}, ballot, {"wake_in_ms": rand}
        out = [(src, "yes")] if kind == "ask" else []
    elif kind == "yes" and ballot == granted and role == "candidate":
        yes[src] = 1
        if 2 * len(yes) > len(ring):
            role, yes, timer = "leader", {}, {"wake_in_ms": 50}
            out = [(n, "beat") for n in ring if n != me]
    if granted != before:
        tell("ringleader", type="store", value=granted)
    for to, what in out:
        tell(to, type=what, ballot=granted)
    tell("ringleader", type="state", role=role, term=granted, memory=[role, yes, granted], **timer)
