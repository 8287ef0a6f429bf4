"""Lays logs out as viewers and other tools do, and demands the answer for the bare logs.

usage: layouts.py FOLDER...    As for prefixes.py.
"""
import json
import sys
from pathlib import Path

sys.dont_write_bytecode = True
from prefixes import answer, read_logs


def text_of(lines):
    return "".join(line + "\n" for line in lines)


def as_record(line):
    return json.loads(line) if line.startswith("{") else {"log": line}


def events(logs):
    return [(name.split(".")[0], line) for name, lines in logs.items() for line in lines]


def blocks(form, logs):
    return text_of(form % (name.split(".")[0], "\n".join(lines)) for name, lines in logs.items())


# Each of these is applied to every file.
OF_ONE = {
    "UTF-16LE": lambda lines: ("\ufeff" + text_of(lines)).encode("utf-16-le"),
    "UTF-16BE": lambda lines: ("\ufeff" + text_of(lines)).encode("utf-16-be"),
    "jq": lambda lines: text_of(json.dumps(as_record(line), indent=2) for line in lines),
    "jq -s": lambda lines: json.dumps([as_record(line) for line in lines]),
}

# With these, all files become one.
OF_ALL = {
    "CloudWatch without its end": lambda logs: json.dumps(
        {"events": [{"logStreamName": node, "message": line} for node, line in events(logs)]}, indent=4
    )[:-4],
    "Elasticsearch": lambda logs: json.dumps(
        {"hits": {"hits": [{"_source": {"log": line, "host": node}} for node, line in events(logs)]}}
    ),
    "Splunk's export": lambda logs: text_of(
        json.dumps({"result": {"_raw": line, "host": node}}) for node, line in events(logs)
    ),
    "Jira": lambda logs: blocks("{code:title=%s.log}\n%s\n{code}", logs),
    "Ansible": lambda logs: blocks("%s | CHANGED | rc=0 >>\n%s", logs),
}


def check(folder):
    logs = read_logs(folder)
    bare = answer({name: text_of(lines) for name, lines in logs.items()})
    assert bare["leaders"]

    inputs = {kind: {name: lay(lines) for name, lines in logs.items()} for kind, lay in OF_ONE.items()}
    inputs.update({kind: {"ticket-41.txt": lay(logs)} for kind, lay in OF_ALL.items()})
    different = [kind for kind, files in inputs.items() if answer(files) != bare]
    print(f"{folder.name}:", "DIFFERENT with " + ", ".join(different) if different else "the same")


if __name__ == "__main__":
    for argument in sys.argv[1:]:
        check(Path(argument))
