"""Violates election safety. Paxos ballots, but two nodes can get promises for the same number."""
import json
import sys


def send(dest, **body):
    print(json.dumps({"dest": dest, "body": body}), flush=True)


for line in sys.stdin:
    m = json.loads(line)
    src, b = m["src"], m["body"]
    kind, timer, out = b["type"], {}, []
    timeout = {"wake_in_ms": 150 + m["seed"] % 200}
    if kind == "init":
        me, nodes = b["node_id"], b["node_ids"]
        others = [n for n in nodes if n != me]
        lead, follow, promises, timer = False, None, {}, timeout
        promised = b["stored"] or 0  # the highest promised ballot
        send(src, type="init_ok", in_reply_to=b["msg_id"])
    elif "memory" in m:
        lead, follow, promises, promised = m["memory"]
    before, ballot = promised, b.get("ballot", 0)

    if kind == "wake" and not lead:
        promised += 1
        follow, promises, timer = None, {me: 1}, timeout
        out = [(n, "prepare") for n in others]
    elif kind in ("prepare", "beat") and ballot >= promised:
        if ballot > promised or kind == "beat":
            lead, follow, promises, timer = False, None, {}, timeout
        promised = ballot
        if kind == "prepare":
            out = [(src, "promise")]
        else:
            follow = src
    elif kind == "promise" and ballot == promised and promises:
        promises[src] = 1
    if len(promises) > len(nodes) / 2 or kind == "wake" and lead:
        lead, follow, promises, timer = True, me, {}, {"wake_in_ms": 50}
        out = [(n, "beat") for n in others]
    if promised != before:
        send("ringleader", type="store", value=promised)
    for n, what in out:
        send(n, type=what, ballot=promised)
    send("ringleader", type="state", role="leader" if lead else "candidate" if promises else "follower",
         leader=follow, term=promised, memory=[lead, follow, promises, promised], **timer)
