#!/usr/bin/env python3
"""trace_by_hand.py [KEY=JSON...] < SCRIPT - writes a synthetic trace of a real-time run.

It has three programs A, B and C, and P is 0.5 s.  KEY=JSON adds to its header.  Each line of the script is
a time in seconds and one of these; `;` also ends a line.

    leads NODE TERM [UNTIL]     TERM may be null; UNTIL is the end of a lease
    follower NODE TERM [LEADER]
    role NODE WORD              any other role, without a term
    kill NODE                   likewise revive, pause and resume
    do WORD...                  any other command
    unexecuted WORD...            a fault matched no node
    busy FROM WAITED
    missed FROM [leaderless]  an expectation has failed, after waiting from FROM on
    silent NODE FROM            a program has not answered since FROM
    crash NODE
    ready                       these three are for a real system
    wrote NODE FROM
    read [LOST_FROM LOST_UNTIL]
    works NODE FROM             a line of work every 0.1 s
    event KIND OBJECT           any other event, with its fields in JSON
    note WORD...
    gave-up WORD...             the run stops waiting
    end                         a note, so that the run lasts until then
"""
import json
import sys

NODES = ["A", "B", "C"]
HEADER = {
    "type": "header", "v": 2, "program": "ringleader 0.1.0", "engine": "threads", "scenario": "by-hand",
    "nodes": NODES, "ring": NODES, "quorum": "none", "seed": "1", "drift_ppm": 10000, "broken": [],
    "timers_us": {"hop": 1000, "hop_timeout": 25000, "heartbeat": 200000, "lease": 500000,
                  "vote_timeout": 500000, "pre_vote_interval": 200000},
    "program_of_nodes": "./node",
}


def us(seconds):
    return round(float(seconds) * 1e6)


def events_of(now, verb, *words):
    """Yields (kind, fields) for each event of one script line."""
    if verb in ("leads", "follower"):
        who = {"node": words[0], "term": json.loads(words[1])}
        yield "role", {**who, "role": "leader" if verb == "leads" else "follower"}
        if verb == "leads":
            yield "lease", {**who, "until_us": us(words[2]) if words[2:] else None}
        elif words[2:]:
            yield "follow", {**who, "leader": words[2]}
    elif verb == "role":
        yield "role", {"node": words[0], "term": None, "role": words[1]}
    elif verb == "revive":
        yield "command", {"text": f"revive {words[0]}"}
        yield "start", {"node": words[0], "term": None, "revived": True}
    elif verb in ("pause", "resume"):
        yield "command", {"text": f"{verb} {words[0]}"}
        yield verb, {"node": words[0]}
    elif verb == "kill":
        yield "command", {"text": f"kill {words[0]}"}
        yield "stop", {"node": words[0]}
    elif verb == "do":
        yield "command", {"text": " ".join(words)}
    elif verb == "unexecuted":
        yield "expect", {"text": " ".join(words), "line": 2, "met": False, "unexecuted": True}
    elif verb == "busy":
        yield "busy", {"from_us": us(words[0]), "waited_us": us(words[1])}
    elif verb == "missed":
        yield "expect", {"text": "expect it", "line": 3, "met": False, "from_us": us(words[0]),
                         "until_us": now, "leaderless": "leaderless" in words}
    elif verb == "silent":
        yield "error", {"node": words[0], "detail": "no answer", "from_us": us(words[1]), "until_us": now}
        yield "stop", {"node": words[0]}
    elif verb == "crash":
        yield "error", {"node": words[0], "detail": "it crashed", "ended": True}
    elif verb == "ready":
        yield "ready", {}
    elif verb == "wrote":
        yield "acknowledged", {"node": words[0], "by_leader": True, "count": 10, "from_us": us(words[1]),
                               "until_us": now}
    elif verb == "read":
        yield "command", {"text": "read"}
        if words:
            yield "lost", {"node": "A", "by_leader": True, "count": 5, "from_us": us(words[0]),
                           "until_us": us(words[1])}
        yield "read", {"readers": ["B", "C"], "until_us": now}
    elif verb == "works":
        for t_us in range(us(words[1]), now + 1, 100_000):
            yield "work", {"t_us": t_us, "node": words[0], "matches": "works", "printed_us": t_us, "line": "batch"}
    elif verb == "event":
        yield words[0], json.loads(" ".join(words[1:]))
    elif verb == "note":
        yield "command", {"text": " ".join([verb, *words])}
    elif verb == "gave-up":
        yield "command", {"note": "gave_up", "text": " ".join(["note", *words])}
    elif verb == "end":
        yield "command", {"text": "note the end"}
    else:
        sys.exit(f"trace_by_hand.py: unknown verb `{verb}`")


def main():
    settings = {key: json.loads(value) for key, value in (word.split("=", 1) for word in sys.argv[1:])}
    nodes = settings.get("nodes", NODES)
    events = [(0, "start", {"node": node, "term": None, "revived": False}) for node in nodes]
    for line in filter(str.strip, sys.stdin.read().replace(";", "\n").splitlines()):
        time, *words = line.split()
        events += [(us(time), kind, fields) for kind, fields in events_of(us(time), *words)]

    events.sort(key=lambda event: event[2].get("t_us", event[0]))
    print(json.dumps({**HEADER, "ring": nodes, **settings}))
    for seq, (t_us, kind, fields) in enumerate(events, 1):
        print(json.dumps({"type": "event", "t_us": t_us, "seq": seq, "event": kind, **fields}))

    kinds = [kind for _, kind, _ in events]
    print(json.dumps({"type": "verdict", "exit": 0, "events": len(events), "violations": 0,
                      "expectations": {"met": 0, "failed": kinds.count("expect")},
                      "elections": kinds.count("lease"), "messages": {}}))


main()
