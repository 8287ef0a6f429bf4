"""Correct. Raft that stores an incarnation number, and votes for one incarnation of a candidate."""
import json
import sys


def send(dest, **body):
    print(json.dumps({"dest": dest, "body": body}), flush=True)


for line in sys.stdin:
    m = json.loads(line)
    src, b = m["src"], m["body"]
    kind, timer, out = b["type"], {}, []
    timeout = {"wake_in_ms": 150 + m["seed"] % 150}
    if kind == "init":
        me, nodes = b["node_id"], b["node_ids"]
        others = [n for n in nodes if n != me]
        role, leader, votes, timer = "follower", None, {}, timeout
        term, vote, incarnation = b["stored"] or [0, None, 0]
        incarnation += 1
        send("ringleader", type="store", value=[term, vote, incarnation])
        send(src, type="init_ok", in_reply_to=b["msg_id"])
    elif "memory" in m:
        role, leader, votes, term, vote, incarnation = m["memory"]
    before = [term, vote]

    if b.get("term", 0) > term:
        role, leader, votes, term, vote, timer = "follower", None, {}, b["term"], None, timeout
    if kind == "wake" and role != "leader":
        role, leader, votes, term, vote, timer = "candidate", None, {me: 1}, term + 1, [me, incarnation], timeout
        out = [(n, "ask") for n in others]
    elif kind == "ask" and b["term"] == term and vote in (None, [src, b["life"]]):
        vote, timer, out = [src, b["life"]], timeout, [(src, "vote")]
    elif kind == "vote" and b["term"] == term and role == "candidate":
        votes[src] = 1
    elif kind == "beat" and b["term"] == term:
        role, leader, votes, timer = "follower", src, {}, timeout

    if len(votes) > len(nodes) / 2 or kind == "wake" and role == "leader":
        role, leader, votes, timer = "leader", me, {}, {"wake_in_ms": 50}
        out = [(n, "beat") for n in others]
    if [term, vote] != before:
        send("ringleader", type="store", value=[term, vote, incarnation])
    for n, what in out:
        send(n, type=what, term=term, life=incarnation)
    send("ringleader", type="state", role=role, leader=leader, term=term,
         memory=[role, leader, votes, term, vote, incarnation], **timer)
