#!/usr/bin/env python3
"""long_log.py KIND SERIES BYTES DIR: long logs made from one of tests/data/logs/series.

The kinds are
    quiet      before the series, the lines that no rule matches, repeated on many days
    busy       after the series, warnings and routine lines of member A, at an uneven pace
    elections  the whole series, repeated on many days
"""
import datetime
import gzip
import os
import pathlib
import random
import re
import string
import subprocess
import sys

PROGRAM = os.environ.get("RINGLEADER", "build/ringleader")
DATE_FORMATS = {
    "%Y-%m-%d": r"20\d\d-\d\d-\d\d",
    "%Y/%m/%d": r"20\d\d/\d\d/\d\d",
    "%d %b %Y": r"\d\d [A-Z][a-z]{2} 20\d\d",
}

# For each series: the range of the pause in seconds, and what is written after each pause.
BUSY_LINES = {
    "etcd": (0, 4, """\
$day $time.${ms}000 W | etcdserver: read-only range request "key:\\"/jobs/$job\\" " with result \
"range_response_count:1 size:$id" took too long ($took.${id}ms) to execute
"""),
    "etcd-json": (0, 4, """\
{"level":"warn","ts":"${day}T$time.${ms}Z","caller":"etcdserver/util.go:170",\
"msg":"apply request took too long","took":"$took.${id}ms","expected-duration":"100ms",\
"prefix":"read-only range ","request":"key:\\"/jobs/$job\\" ","response":"size:$id"}
"""),
    "zookeeper": (0, 90, """\
$day $time,$ms - WARN  [SyncThread:1:FileTxnLog@394] - fsync-ing the write ahead log in \
SyncThread:1 took ${took}ms which will adversely effect operation latency.
"""),
    "mongodb": (0, 4, """\
{"t":{"$$date":"${day}T$time.$ms+00:00"},"s":"I",  "c":"COMMAND",  "id":51803,   "ctx":"conn$id",\
"msg":"Slow query","attr":{"type":"command","ns":"shop.jobs","command":{"find":"jobs"},\
"planSummary":"COLLSCAN","docsExamined":$id,"durationMillis":$took}}
"""),
    "patroni": (9, 11, """\
$day $time,$ms INFO: no action. I am (a), the leader with the lock
$day $time,$ms WARNING: Loop time exceeded, rescheduling immediately.
"""),
    "redis": (61, 300, """\
1440:M $date $time.$ms * 10000 changes in 60 seconds. Saving...
1440:M $date $time.$ms * Background saving started by pid $id
$id:C $date $time.$ms * DB saved on disk
1440:M $date $time.$ms * Background saving terminated with success
"""),
    "consul": (0, 8, """\
${day}T$time.${ms}Z [ERROR] agent.http: Request error: method=GET url=/v1/kv/jobs/$job \
from=127.0.0.1:$id error="No cluster leader"
"""),
}

answers = {}


def is_quiet(line):
    """Returns true if no rule matches the line.  Lines that differ only in numbers are checked once."""
    shape = re.sub(r"[\da-f]*\d[\da-f]*", "0", line)
    if shape not in answers:
        command = [PROGRAM, "explain", "--line=" + line.rstrip()]
        answers[shape] = b"No rule matches" in subprocess.run(command, capture_output=True).stdout
    return answers[shape]


def day_of(text):
    for form, pattern in DATE_FORMATS.items():
        if found := re.search(pattern, text):
            return datetime.datetime.strptime(found[0], form)
    sys.exit("long_log.py: the series has no date")


def on_earlier_days(text, day, count):
    """Yields copies of the text, redated to each of the `count` days before its own day."""
    for back in range(count, 0, -1):
        moved = text
        for form in DATE_FORMATS:
            moved = moved.replace(f"{day:{form}}", f"{day - datetime.timedelta(back):{form}}")
        yield moved


def busy_lines(series, now, byte_count):
    least_s, most_s, text = BUSY_LINES[series]
    template = string.Template(text)
    rng = random.Random(1)
    while byte_count > 0:
        now += datetime.timedelta(seconds=rng.uniform(least_s, most_s))
        lines = template.substitute(
            day=now.date(), date=f"{now:%d %b %Y}", time=f"{now:%T}", ms=f"{now:%f}"[:3],
            took=rng.randrange(100, 3000), id=rng.randrange(10000, 60000),
            job=rng.randrange(10000, 60000))
        byte_count -= len(lines)
        yield lines


def main(kind, series, byte_count, directory):
    logs = {path.stem: gzip.decompress(path.read_bytes()).decode()
            for path in sorted(pathlib.Path("tests/data/logs/series", series).glob("*.log.gz"))}
    day = day_of(logs["A.log"])
    repeated = logs
    if kind == "quiet":
        repeated = {name: "".join(filter(is_quiet, text.splitlines(keepends=True)))
                    for name, text in logs.items()}
    is_busy = kind == "busy"
    days = 0 if is_busy else byte_count // sum(map(len, repeated.values()))

    directory.mkdir(parents=True, exist_ok=True)
    for name, text in logs.items():
        with open(directory / name, "w", encoding="utf-8") as out:
            out.writelines(on_earlier_days(repeated[name], day, days))
            out.write(text)
            if is_busy and name == "A.log":
                out.writelines(busy_lines(series, day + datetime.timedelta(1), byte_count))


if __name__ == "__main__":
    main(sys.argv[1], sys.argv[2], int(sys.argv[3]), pathlib.Path(sys.argv[4]))
