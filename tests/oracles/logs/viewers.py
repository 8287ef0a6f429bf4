"""Merges the logs of a cluster by time, as a viewer does, and demands the bare logs' account.

A viewer also dates the lines that have no time stamp, which narrows some ranges.  So only the
nodes, the leaders, the incidents and the jumps of clocks are compared, with times to a second.

usage: viewers.py FOLDER...    Each is a series with one log for each node, as NODE.log.gz.
"""
import re
import sys
from datetime import datetime, timedelta
from pathlib import Path

sys.dont_write_bytecode = True
from prefixes import answer, read_logs

# Each form has the hours by which the viewer's zone is ahead of that of the logs.
FORMS = {
    "a name and a number": ("[node {number}] {line}", 0),
    "a name, a number and a colon": ("Server #{number}: {line}", 0),
    "a name, a number and a bar": ("db {number} | {line}", 0),
    "Grafana": ("{iso}\tdb-{number}\t{line}", 0),
    "Grafana in New York": ('{iso}\t{{pod="db-{number}", namespace="prod"}}\t{line}', -5),
    "Grafana in Delhi": ("{iso}\tprod\tdb-{number}\t{line}", 5.5),
    "Grafana, newest first": ("{iso}\tdb-{number}\t{line}", 1),
    "a table in Markdown": ("| {iso} | db-{number} | {line} |", -5),
    "Kibana, newest first": ("{kibana}\t{line}\tdb-{number}", 0),
    "Kibana in Tokyo": ("{kibana}\t{line}\tdb-{number}", 9),
}


def time_in(line, day):
    found = re.search(r"(?<!\d)(\d\d:\d\d:\d\d)(?! 20)[.,]?(\d{0,6})", line)
    return found and datetime.fromisoformat(f"{day} {found[1]}.{found[2]:0<6}")


def merged(logs, day):
    """All lines, each with the number of its node and its time."""
    rows = []
    for number, lines in enumerate(logs, 1):
        latest = time = next(filter(None, (time_in(line, day) for line in lines)))
        for line in lines:
            time = time_in(line, day) or time
            latest = max(latest, time)
            rows.append((latest, number, time, line))
    return [row[1:] for row in sorted(rows, key=lambda row: row[:2])]


def paste(rows, kind):
    form, hours = FORMS[kind]
    lines = []
    for number, time, line in reversed(rows) if "newest first" in kind else rows:
        time += timedelta(hours=hours)
        iso, kibana = f"{time:%F %T.%f}"[:-3], f"{time:%b %d, %Y @ %T.%f}"[:-3]
        lines.append(form.format(iso=iso, kibana=kibana, number=number, line=line) + "\n")
    return "".join(lines)


def account(files):
    """What the answer claims, and when.  Nodes go by their numbers, and times have no year."""
    told = answer(files)
    if not told or "leaders" not in told:
        return None, []

    claims = [len(told["nodes"]), len(told["backward_stamps"]), len(told["two_leaders"])]
    claims += [(leader["node"][-1], leader["ended"]) for leader in told["leaders"]]
    periods = told["leaders"] + sorted(told["failovers"], key=lambda failover: failover["from"])
    times = [period[end] for period in periods for end in ("from", "until")]
    return claims, [datetime.fromisoformat("2000" + time[4:].upper().rstrip("Z")) for time in times]


def agree(one, other):
    (claims, times), (other_claims, other_times) = one, other
    return (claims, len(times)) == (other_claims, len(other_times)) and all(
        abs(a - b) <= timedelta(seconds=1) for a, b in zip(times, other_times)
    )


def check(folder):
    logs = list(read_logs(folder).values())
    day = re.search(r"\d{4}-\d\d-\d\d", (folder / "truth.csv").read_text())[0]
    bare = account({f"db-{number}.log": "\n".join(lines) for number, lines in enumerate(logs, 1)})
    assert bare[0]

    rows = merged(logs, day)
    different = [kind for kind in FORMS if not agree(account({"paste.log": paste(rows, kind)}), bare)]
    print(f"{folder.name}:", "DIFFERENT with " + "; ".join(different) if different else "the same")


if __name__ == "__main__":
    for argument in sys.argv[1:]:
        check(Path(argument))
