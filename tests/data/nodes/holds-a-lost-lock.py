"""Violates single leader. The first node is a lock server; an isolated holder never steps down."""
import json
import sys


def tell(dest, **body):
    print(json.dumps({"dest": dest, "body": body}), flush=True)


for line in map(json.loads, sys.stdin):
    src, now, kind, state = line["src"], line["now_ms"], line["body"]["type"], {}
    if kind == "init":
        me, db = line["body"]["node_id"], line["body"]["node_ids"][0]
        leads, owner, heard = False, line["body"]["stored"], now
        tell(src, type="init_ok", in_reply_to=line["body"]["msg_id"])
        state = {"wake_in_ms": 50}
    elif "memory" in line:
        leads, owner, heard = line["memory"]
    if kind == "lock":
        if owner in (None, src) or now - heard > 300:
            owner = src
            tell("ringleader", type="store", value=owner)
        if owner == src:
            heard = now
        tell(src, type="yours" if owner == src else "taken")
    elif kind in ("yours", "taken"):
        leads = kind == "yours"
    elif kind == "wake":
        if me != db:
            tell(db, type="lock")
        state = {"wake_in_ms": 50}
    role = "leader" if leads else "follower"
    tell("ringleader", type="state", role=role, memory=[leads, owner, heard], **state)
