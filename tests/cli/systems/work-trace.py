"""Writes the trace of a service from a few lines, with the roles that a run would give.

    0-5 A works [LOCK]     a line every 0.1 s
    7.3 A works [LOCK]     a single line
    1 A begins, 2 A ends   instead of `works`, for --begins and --ends
    5 A pause              likewise resume, stop and start
    5 A waits              for the store
    5 A exits WORDS...     its stderr tail
    5 A says WORDS...      a line of work with these words; \\e is the escape character
    5 D role WORD          of a node of the store
    5 do STATEMENT...      a command
    9 end

The instances are A, B and C; the argument is the number of the store's nodes.  All is ready at 2.5 s.
"""
import json
import sys

LAG_US, IDLE_US = 50_000, 600_000
stores = int(sys.argv[1]) if len(sys.argv) > 1 else 1
nodes = list("ABCDEFGHIJ"[:3 + stores])
lines = [line.split() for line in sys.stdin if line.strip()]
uses_begin_end = any(line[2:3] == ["begins"] for line in lines)
events = []


def add(t_us, event, **fields):
    events.append({"type": "event", "t_us": t_us, "event": event, **fields})


def role(t_us, node, word):
    add(t_us, "role", node=node, role=word, term=None, names_no_leader=True)
    if word == "leader":
        add(t_us, "lease", node=node, term=None, until_us=None)


def work(t_us, node, matches, line, lock=None):
    add(t_us + LAG_US, "work", node=node, matches=matches, printed_us=t_us, line=line,
        **({"lock": lock} if lock else {}))


for node in nodes:
    add(0, "start", node=node, term=None, revived=False)
    role(0, node, "standby" if node < "D" else "store-leader" if node == "D" and stores > 1 else "store")
add(2_500_000, "ready")

for when, node, *rest in lines:
    times = [round(float(time) * 1e6) for time in when.split("-")]
    t_us, last_us = times[0], times[-1]
    what, words = rest[0] if rest else "", " ".join(rest[1:]).replace("\\e", "\x1b")
    if node == "end":
        add(t_us, "command", text="note the end")
    elif node == "do":
        add(t_us, "command", text=" ".join(rest))
    elif what == "works":
        for batch, line_us in enumerate(range(t_us, last_us + 1, 100_000), 1):
            work(line_us, node, "works", f"batch {batch}", words)
        if words in ("", "first"):
            role(t_us + LAG_US, node, "leader")
            role(last_us + IDLE_US, node, "standby")
    elif what == "says":
        work(t_us, node, "works", words)
    elif what in ("begins", "ends"):
        work(t_us, node, what, f"job {what}")
        role(t_us + LAG_US, node, "leader" if what == "begins" else "standby")
    elif what == "waits":
        add(t_us + 1_000_000, "store_wait", node=node, from_us=t_us)
    elif what == "exits":
        add(t_us + LAG_US, "exit", node=node, status=1, exited_us=t_us, line=words)
        role(t_us + LAG_US, node, "restarting")
    elif what == "role":
        role(t_us, node, words)
    elif what == "start":
        add(t_us, "start", node=node, term=None, revived=True)
    else:
        add(t_us, what, node=node)

# A node that is down or paused reports nothing, and nothing comes after the end.
end_us = max(event["t_us"] for event in events if event["event"] == "command")
silent, emitted = set(), []
for event in sorted(events, key=lambda event: event["t_us"]):
    if event["event"] in ("stop", "pause"):
        silent.add(event["node"])
    if event["event"] in ("start", "resume"):
        silent.discard(event["node"])
    if event["t_us"] <= end_us and not (event["event"] == "role" and event["node"] in silent):
        emitted.append({**event, "seq": len(emitted) + 1})

patterns = {"begins": "job begins", "ends": "job ends"} if uses_begin_end else {"works": "batch"}
print(json.dumps({
    "type": "header", "v": 2, "program": "ringleader", "engine": "threads", "scenario": "",
    "nodes": nodes, "ring": nodes, "quorum": "none", "seed": "1",
    "timers_us": {"hop": 1000, "hop_timeout": 25000, "heartbeat": 1000000, "lease": 3000000,
                  "vote_timeout": 3000000, "pre_vote_interval": 106000},
    "drift_ppm": 10000, "broken": [], "program_of_nodes": "./service", "overlap_us": 1000000,
    "system": "Redis 7.0.15", "timeouts": "default", **patterns, "store_nodes": stores}))
for event in emitted:
    print(json.dumps(event))

elections, roles = 0, {}
for event in emitted:
    if event["event"] in ("role", "start"):
        elections += event.get("role") == "leader" != roles.get(event["node"])
        roles[event["node"]] = event.get("role")
print(json.dumps({"type": "verdict", "exit": 0, "events": len(emitted), "violations": 0,
                  "expectations": {"met": 0, "failed": 0}, "elections": elections, "messages": {}}))
