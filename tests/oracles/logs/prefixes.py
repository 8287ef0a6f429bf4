"""Dresses logs as tools and people do, and demands the same answer as from the bare logs.

usage: prefixes.py FOLDER...    Each has the logs of one cluster, as NODE[.PROGRAM].log.gz.
"""
import gzip
import html
import json
import re
import subprocess
import sys
import tempfile
from pathlib import Path


def quoted(line):
    return '"' + line.replace('"', '""') + '"'


# Each of these is applied to every file.
FRAMES = {
    "quote": "> > {line}",
    "backticks": "- `{line}`",
    "bold": "**{line}**",
    "HTML": "{html}<br>",
    "k9s": "│ {program} {line}      │",
    "table": "|   | {line} |  ",
    "cat -n": "{number:6}\t{line}",
    "editor": "{number} | {line}",
    "grep -n -C": "{number}{grep}{line}",
    "level and pid": "{level} pid={number} [pool-1-thread-{number}] {line}",
}

# With these, all files become one.
PREFIXES = {
    "stern": "{node} {program} {line}",
    "stern in colour": "\x1b[32mshop\x1b[0m \x1b[32m{node}\x1b[0m \x1b[33m{program}\x1b[0m {line}",
    "stern with a numbered namespace": "team-7 {node} {program} {line}",
    "docker service logs": "{node}.k2j4h5g6f7d8@{program}    | {line}",
    "grep -H -C": "{node}.{program}.log{grep}{number}{grep}{line}",
    "logcli": '{{container="{program}", level="{level}", pod="{node}"}} {line}',
    "labels as JSON": '{{"container":"{program}","pod":"{node}"}}\t{line}',
    "CSV": "{number},{node},{program},{csv}",
    "CSV with the host last": '{csv},"{program}","{node}"',
    "Google Cloud": '{{"textPayload":{json},"resource":{{"pod_name":"{node}/{program}"}}}}',
    "unheard of": "~~{number}~~ <{level}> (eu/{node}/{program}) ==> {line}",
}


def dress(form, name, lines):
    node, *program = name.split(".")[:-1]
    return "".join(
        form.format(
            line=line,
            node=node,
            program=program[0] if program else "server",
            number=number,
            level=("info", "WARN", "error")[number % 3],
            grep=":-"[number % 2],
            csv=quoted(line),
            json=json.dumps(line),
            html=html.escape(line, quote=False),
        )
        + "\n"
        for number, line in enumerate(lines, 1)
    )


def without_quotations(value):
    """The answer without the places and the texts of lines, which a prefix does change."""
    if isinstance(value, list):
        return [without_quotations(item) for item in value]
    if not isinstance(value, dict):
        return value
    return {
        key: without_quotations(item)
        for key, item in value.items()
        if not re.search("line|file", key)
    }


def answer(files):
    with tempfile.TemporaryDirectory() as folder:
        for name, text in files.items():
            Path(folder, name).write_bytes(text if isinstance(text, bytes) else text.encode())
        command = ["ringleader", "explain", "--format", "json", folder]
        output = subprocess.run(command, stdout=subprocess.PIPE, check=False).stdout
    # Where syslog names the host as well, either name is right.
    return without_quotations(json.loads(output.lower().replace(b"node-", b"") or "null"))


def read_logs(folder):
    return {
        "node-" + path.stem: gzip.decompress(path.read_bytes()).decode().split("\n")[:-1]
        for path in sorted(folder.glob("*.log.gz"))
    }


def check(folder):
    logs = read_logs(folder)
    bare = answer({name: dress("{line}", name, lines) for name, lines in logs.items()})
    assert bare["leaders"]

    different = []
    for kind, form in {**FRAMES, **PREFIXES}.items():
        files = {name: dress(form, name, lines) for name, lines in logs.items()}
        if answer(files if kind in FRAMES else {"paste.log": "".join(files.values())}) != bare:
            different.append(kind)
    print(f"{folder.name}:", "DIFFERENT with " + ", ".join(different) if different else "the same")


if __name__ == "__main__":
    for argument in sys.argv[1:]:
        check(Path(argument))
