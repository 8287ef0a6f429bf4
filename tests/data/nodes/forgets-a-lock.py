"""Violates single leader. The last node grants a lock, and after a crash regrants it during a lease."""
import json
import sys


def send(dest, **body):
    print(json.dumps({"dest": dest, "body": body}), flush=True)


for line in sys.stdin:
    m = json.loads(line)
    src, b, now = m["src"], m["body"], m["now_ms"]
    kind, state = b["type"], {}
    if kind == "init":
        me, server = b["node_id"], b["node_ids"][-1]
        send(src, type="init_ok", in_reply_to=b["msg_id"])
        owner, fence = b["stored"] or [None, 0]
        until, state["wake_in_ms"] = now, 1 + m["seed"] % 50
    if me == server:
        if kind == "acquire" and (src == owner or now >= until):
            if src != owner or now >= until:
                owner, fence = src, fence + 1
                send("ringleader", type="store", value=[owner, fence])
            until = now + 500
            send(src, type="yours", at=b["at"], fence=fence)
        send("ringleader", type="state")
        continue
    if kind == "wake":
        send(server, type="acquire", at=now)
        state["wake_in_ms"] = 100
    if kind == "yours" and now < b["at"] + 400 and b["fence"] >= fence:
        until = max(until, b["at"] + 400) if fence == b["fence"] else b["at"] + 400
        fence = b["fence"]
        state.update(role="leader", term=fence, lease_ms=until - now)
    elif kind == "wake" and now >= until:
        state.update(role="follower")
    send("ringleader", type="state", **state)
