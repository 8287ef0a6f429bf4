"""The formats of `export`: slices and instants for Perfetto, the arrows of Mermaid, and screens in ANSI and SVG."""
import html
import json
import re

import runs
import story
from events import EVENTS, Said, event_complaints
from sentences import Sentences, are, require
from world import MESSAGES, window

WINDOW_US = 1_500_000  # of a timeline for Perfetto


def has_role(about, word, term):
    now, name = about
    node = now.node[name]
    if word in ("paused", "pre-candidate"):
        return node.status == "paused" if word == "paused" else node.polling
    return node.status == "up" and node.word == word and term in (None, str(node.term))


# They are about a moment and the name of a track.
SLICES = Sentences(
    (r"nobody leads", lambda about: not about[0].acting()),
    (r"<nodes> lead<s>", lambda about, names: are(names, about[0].acting())),
    (r"lease", lambda about: about[1] in about[0].leaders()),
    (r"vote for <node> is valid",
     lambda about, whom: about[0].node[about[1]].voted_for == whom and about[0].node[about[1]].vote_until_us > about[0].t_us),
    (r"follows <node>", lambda about, leader: about[0].node[about[1]].follows == leader),
    (r"([\w-]+)(?:, term <term>)?", has_role),
)


def perfetto_complaints(records, world):
    tracks = {record["tid"]: record["args"]["name"] for record in records if record["name"] == "thread_name"}
    for record in records:
        track, text = tracks[record["tid"]], record["name"]
        if record.get("cat") == "state" and record["dur"] > 0:
            moments = {moment.t_us: moment for moment in world.during(record["ts"], record["ts"] + record["dur"] - 1)}
            for moment in moments.values():
                if not SLICES.verdict(text, (moment, track)):
                    yield from SLICES.complaints(text, (moment, track), f"slice of {track} ")
                    break
        elif record.get("cat") in ("event", "message"):
            event = world.event(record["args"]["seq"])
            yield from require(event["t_us"] == record["ts"], text, record)
            if event["event"] in MESSAGES and not re.search(" ignores | dropped: ", text):
                yield from require(track == event["from" if event["event"] == "send" else "to"] and
                                   text.startswith(("lost: ", "no effect: ")) == (event["event"] == "drop"), text, event)
            elif text != event.get("detail"):
                yield from EVENTS.complaints(text, Said(world, event))


def is_arrow(world, event, is_lost, label, remark):
    if event["event"] != ("drop" if is_lost else "deliver"):
        return False
    if remark.startswith("sent before it"):
        sender = world.before(event["seq"]).node[event["from"]]
        if sender.status != "down" or "killed" in remark and sender.cause != "kill":
            return False
    if remark == "the link is cut" and event["reason"] != "partition":
        return False
    if world.subject != "built-in":
        return label == event["message"] + ("" if event["term"] is None else f", term {event['term']}")
    return re.search(r"(?:of|for) (\w)", label)[1] == event["origin"]


def mermaid_complaints(diagram, world):
    """An arrow is a message between the notes above and below it."""
    lines = [re.sub(r"#(\d+);", lambda code: chr(int(code[1])), line.strip()) for line in diagram.splitlines()]
    notes = [re.fullmatch(r"Note over \S+: ([\d.]+) s<br/>(.*)", line) for line in lines]
    times_us = [note and round(float(note[1]) * 1e6) for note in notes]
    for index, (line, note) in enumerate(zip(lines, notes)):
        arrow = re.fullmatch(r"(\w)--?(>>|x)(\w): (.*?)(?:<br/>(.*))?", line)
        if note and note[2] == "to be continued":
            continue
        if note and (note[2].startswith("VIOLATION") or note[2].endswith(": not met")):
            yield from event_complaints(world, *note.groups())
        elif note and note[2] != "to be continued":
            yield from filter(None, [story.fault_of(world, note[2], *window(note[1]))])
        elif arrow:
            from_us = max((t_us for t_us in times_us[:index] if t_us is not None), default=0)
            until_us = min((t_us + 999 for t_us in times_us[index:] if t_us is not None), default=world.end_us)
            yield from require(any(event.get("from") == arrow[1] and event.get("to") == arrow[3] and
                                   is_arrow(world, event, arrow[2] == "x", arrow[4], arrow[5] or "")
                                   for event in world.between(from_us, until_us)), line, (from_us, until_us))
        elif not note and not line.startswith(("```", "sequenceDiagram", "title ", "participant ")):
            yield f"unknown: `{line}`"


def check(run, world):
    def export(*options):
        return runs.ringleader("export", run.trace, *options).stdout

    t_us = run.random.choice([event["t_us"] for event in world.of("command")] + [0])
    timeline = export("--format", "perfetto", "--from", f"{t_us}us", "--to", f"{t_us + WINDOW_US}us")
    yield from perfetto_complaints(json.loads(timeline)["traceEvents"], world)
    yield from mermaid_complaints(export(), world)

    # dashboard.py checks the screen as text.  The other formats must have the same words.
    form = run.random.choice(["ansi", "svg"])
    text, other = (export("--format", each, "--at", f"{t_us + 1}us") for each in ("text", form))
    other = re.sub(r"\x1b\[[\d;]*m", "", other) if form == "ansi" else html.unescape("".join(re.findall(r"<text.*?</text>", other, flags=re.S)))
    letters = [re.sub(r"[^A-Za-z\d]", "", re.sub(r"</?t(ext|span)[^>]*>", "", each)) for each in (text, other)]
    yield from require(letters[0] == letters[1], f"the screen as {form}", letters)
