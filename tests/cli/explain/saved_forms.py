"""usage: saved_forms.py RESULT

Saves logs and a result in random ways, and prints those that are misread.
"""

import json
import random
import subprocess
import sys
from pathlib import Path

LOGS = [
    """Mar  3 02:10:00 kv1 etcd[90]: a1a1 became leader at term 2
Mar  3 02:14:31 kv1 etcd[90]: wal: sync duration of 4.2s, expected less than 1s
Mar  3 02:14:35 kv2 etcd[71]: b2b2 became leader at term 4""",
    """kv1  | {"ts":"2026-03-03T02:10:00Z","msg":"a1a1 became leader at term 2"}
kv2  | {"ts":"2026-03-03T02:14:35Z","msg":"b2b2 became leader at term 4"}""",
    """==> kv1.log <==
=INFO REPORT==== 3-Mar-2026::02:10:00 ===
a1a1 became leader at term 2
==> kv2.log <==
2026-03-03T02:14:35.1Z stderr F b2b2 became leader at term 4""",
    """east - 410:M 03 Mar 2026 02:10:00.000 * Ready to accept connections tcp
west - 977:M 03 Mar 2026 02:14:35.000 * MASTER MODE enabled""",
]


def saved(lines, rng):
    def blanks():
        return rng.choice(["", "", " ", "    ", "\t"])

    end = rng.choice(["\n", "\r\n", "\r"])
    text = end.join(blanks() + line + blanks() + rng.choice(["", "", end]) for line in lines)
    return rng.choice(["", "\ufeff"]) + rng.choice(["", end]) + text + rng.choice(["", end])


def pasted(lines, rng):
    quote, space = rng.choice(["", "> ", ">> "]), rng.choice(" \u00a0\u202f")
    escape = rng.choice([None, "\x1b", "\ufffd", "^[", ""])
    if escape is not None:
        lines = [f"{escape}[32m{line}{escape}[0m" for line in lines]
    fence = rng.choice([[], ["```"]])
    return [quote + line.replace(" ", space) for line in fence + lines + fence]


def explain(text):
    done = subprocess.run(
        ["ringleader", "explain", "--format", "json"],
        input=text.encode(),
        capture_output=True,
        check=False,
    )
    return done.returncode, done.stdout, done.stderr


def words_of_quote(part):
    return part["text"].split() if "text" in part else part


def findings(text):
    """Returns what was found in a log, without line numbers."""
    code, output, errors = explain(text)
    return code, errors, json.loads(output or "0", object_hook=words_of_quote)


def main():
    rng = random.Random(1)
    for log in LOGS:
        expected = findings(log)
        assert len(expected[2]["leaders"]) == 2
        for _ in range(6):
            text = saved(pasted(log.splitlines(), rng), rng)
            if findings(text) != expected:
                print(repr(text))

    result = Path(sys.argv[1]).read_text()
    expected = explain(result)
    assert json.loads(expected[1])["runs"]
    for _ in range(12):
        separators = rng.choice([(",", ":"), (", ", ": "), (" , ", " : ")])
        text = json.dumps(
            json.loads(result),
            indent=rng.choice([None, 0, 2, "\t"]),
            separators=separators,
            ensure_ascii=False,
        )
        text = saved(text.splitlines(), rng)
        if explain(text) != expected:
            print(repr(text[:60]))


main()
