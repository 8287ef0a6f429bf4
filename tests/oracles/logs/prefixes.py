"""Adds the prefixes and wrappers of log tools, and expects the same result as from the bare logs.

usage: prefixes.py DIR...    Each has the logs of one cluster, as NODE[.PROGRAM].log.gz.
"""
import gzip
import json
import re
import subprocess
import sys
import tempfile
from pathlib import Path


# Each of these is applied to every file.
FRAMES = {
    "colours": "\x1b[32m{line}\x1b[0m",
    "grep -n": "{number}:{line}",
    "Docker's file": '{{"log":{json},"stream":"stderr"}}',
}

# With these, all files become one.
PREFIXES = {
    "docker compose": "{node}  | {line}",
    "kubectl --prefix": "[pod/{node}/{program}] {line}",
    "grep -H": "{node}.{program}.log:{line}",
    "Google Cloud": '{{"textPayload":{json},"resource":{{"pod_name":"{node}"}}}}',
    "Fluent Bit": '{{"log":{json},"kubernetes":{{"pod_name":"{node}"}}}}',
}


def add_prefixes(form, name, lines):
    node, *program = name.split(".")[:-1]
    return "".join(
        form.format(
            line=line,
            node=node,
            program=program[0] if program else "server",
            number=number,
            json=json.dumps(line),
        )
        + "\n"
        for number, line in enumerate(lines, 1)
    )


def without_quotations(value):
    """Strips line locations and texts, which a prefix changes, from the result."""
    if isinstance(value, list):
        return [without_quotations(item) for item in value]
    if not isinstance(value, dict):
        return value
    return {
        key: without_quotations(item)
        for key, item in value.items()
        if not re.search("line|file", key)
    }


def response(files):
    with tempfile.TemporaryDirectory() as directory:
        for name, text in files.items():
            Path(directory, name).write_text(text)
        command = ["ringleader", "explain", "--format", "json", directory]
        output = subprocess.run(command, stdout=subprocess.PIPE, check=False).stdout
    # Where syslog names the host as well, either name is right.
    return without_quotations(json.loads(output.lower().replace(b"node-", b"") or "null"))


def read_logs(directory):
    return {
        "node-" + path.stem: gzip.decompress(path.read_bytes()).decode().split("\n")[:-1]
        for path in sorted(directory.glob("*.log.gz"))
    }


def check(directory):
    logs = read_logs(directory)
    bare = response({name: add_prefixes("{line}", name, lines) for name, lines in logs.items()})
    assert bare["leaders"]

    different = []
    has_one_program = all(name.count(".") == 1 for name in logs)
    for kind, form in {**FRAMES, **PREFIXES}.items():
        if kind in PREFIXES and "{program}" not in form and not has_one_program:
            continue
        files = {name: add_prefixes(form, name, lines) for name, lines in logs.items()}
        if response(files if kind in FRAMES else {"paste.log": "".join(files.values())}) != bare:
            different.append(kind)
    print(f"{directory.name}:", "DIFFERENT with " + ", ".join(different) if different else "the same")


if __name__ == "__main__":
    for argument in sys.argv[1:]:
        check(Path(argument))
