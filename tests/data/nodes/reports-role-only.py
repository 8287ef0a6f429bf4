"""Correct. A vote binds for 400 ms, and a leader stops 300 ms after its last successful vote request."""
import json
import sys


def send(dest, **body):
    print(json.dumps({"dest": dest, "body": body}), flush=True)


for line in sys.stdin:
    m = json.loads(line)
    src, b, now = m["src"], m["body"], m["now_ms"]
    kind, state, out = b["type"], {}, []
    if kind == "init":
        me, nodes = b["node_id"], b["node_ids"]
        others = [n for n in nodes if n != me]
        end, asked, votes = 0, None, set()  # the end of the lease
        bound_to, bound_until = None, now + 400  # it may have voted before a crash
        state["wake_in_ms"] = 400 + m["seed"] % 150
        send(src, type="init_ok", in_reply_to=b["msg_id"])
    lead = now < end
    if kind == "wake":
        if lead or now >= bound_until:
            asked, votes = now, {me}
            bound_to, bound_until = me, now + 400
            out = [(n, "ask", now) for n in others]
            state["wake_in_ms"] = 100 if lead else 400 + m["seed"] % 150
        else:
            state["wake_in_ms"] = bound_until - now + m["seed"] % 150
    elif kind == "ask" and (now >= bound_until or src == bound_to):
        bound_to, bound_until = src, now + 400
        out = [(src, "vote", b["at"])]
    elif kind == "vote" and b["at"] == asked and now < asked + 300:
        votes.add(src)
        if len(votes) > len(nodes) / 2:
            lead, end = True, asked + 300
            state["wake_in_ms"] = max(1, asked + 100 - now)
    for n, what, at in out:
        send(n, type=what, at=at)
    send("ringleader", type="state", role="leader" if lead else "follower", **state)
