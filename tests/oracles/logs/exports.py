"""Exports the logs of a cluster as CSV or JSON, or pastes them under the commands that printed
them, and demands the bare logs' account, as viewers.py does.  The nodes must be the same, too.

usage: exports.py FOLDER[:FROM-UNTIL]...    A series, or its lines between two times of day.
"""
import csv
import io
import json
import re
import sys
from datetime import timedelta, timezone
from pathlib import Path

sys.dont_write_bytecode = True
from prefixes import read_logs
from viewers import account, agree, time_in


def dated_rows(logs, day):
    """The lines of one file after another, each with its time and the name of its file.  A line
    without a stamp has the time of the line before it."""
    for name, lines in logs.items():
        time = next(filter(None, (time_in(line, day) for line in lines)))
        for line in lines:
            time = time_in(line, day) or time
            yield time, name.lower().replace("node-", "db-"), line


def by_time(rows):
    """The rows with their hosts, strictly by their stamps: one of whole seconds comes first in its
    second.  The server and the Sentinel of a host can no longer be told apart by their files."""
    return [(time, name.split(".")[0], line) for time, name, line in sorted(rows, key=lambda row: row[0])]


def newest_first(rows):
    return by_time(rows)[::-1]


def iso(time):
    return f"{time:%FT%T.%f}"[:-3] + "Z"


def kibana(time):
    return f"{time - timedelta(hours=5):%b %d, %Y @ %T.%f}"[:-3]


def epoch_ns(time):
    return f"{time.replace(tzinfo=timezone.utc).timestamp() * 1e6:.0f}000"


def as_csv(header, rows):
    text = io.StringIO()
    csv.writer(text).writerows([header.split(), *rows])
    return text.getvalue()


def under_headings(form, rows):
    files = {}
    for _, name, line in rows:
        files.setdefault(name, [form % name.split(".")[0]]).append(line)
    return "".join(line + "\n" for lines in files.values() for line in lines)


# Each is written to a file of this name, which is alone in its folder.
EXPORTS = {
    "datadog.csv": lambda rows: as_csv(
        "Date Host Service Content",
        [(iso(time), f'"{host}"', '"svc"', line) for time, host, line in newest_first(rows)],
    ),
    "discover.csv": lambda rows: as_csv(
        "@timestamp message host.name", [(kibana(time), line, host) for time, host, line in newest_first(rows)]
    ),
    "host-first.csv": lambda rows: as_csv(
        "@timestamp host.name message", [(kibana(time), host, line) for time, host, line in by_time(rows)]
    ),
    "explore.json": lambda rows: json.dumps(
        [{"line": line, "timestamp": epoch_ns(time), "fields": {"pod": host, "namespace": "prod"}}
         for time, host, line in newest_first(rows)],
        indent=2,
    ),
    "hits.json": lambda rows: "".join(
        json.dumps({"@timestamp": iso(time), "message": line, "host.name": host}) + "\n"
        for time, host, line in newest_first(rows)
    ),
    "tailed.txt": lambda rows: "".join(f"{host} svc {line}\n" for _, host, line in by_time(rows)),
    "issue.md": lambda rows: under_headings(
        '$ kubectl logs %s\nDefaulted container "db" out of: db, init (init)', rows
    ),
}


def check(argument):
    folder, _, period = argument.partition(":")
    first, last = period.split("-") if period else ("00", "24")
    day = re.search(r"\d{4}-\d\d-\d\d", Path(folder, "truth.csv").read_text())[0]
    rows = [row for row in dated_rows(read_logs(Path(folder)), day) if first <= f"{row[0]:%T}" < last]

    files = {}
    for _, name, line in rows:
        files[name] = files.get(name, "") + line + "\n"

    bare = account(files)
    assert bare[0]

    different = [name for name, export in EXPORTS.items() if not agree(account({name: export(rows)}), bare)]
    print(f"{Path(folder).name}:", "DIFFERENT with " + ", ".join(different) if different else "the same")


if __name__ == "__main__":
    for argument in sys.argv[1:]:
        check(argument)
