#!/usr/bin/env python3
"""Runs lessons in one 80x24 dashboard, pressing the keys that their pages name.

    check.py course          the course in order, advancing with Enter
    check.py shuffled SEED   all lessons in random order, each opened from the examples

Each order runs twice: as instructed, and with a wrong key and an experiment on every page.  Prints the problems and
the number of pages.
"""
import difflib
import json
import random
import re
import subprocess
import sys
import tempfile
from pathlib import Path

SCENARIOS = Path(__file__).resolve().parents[3] / "assets" / "scenarios"

# A page's text, and what the cluster view must show when the page is left.
SHOWN = {
    "The node with the star leads": ["★ A leads", "vote: A"],
    "Step forward a few times": ["♥ A"],
    "it got two of three votes": ["★ B leads term 2", "3 nodes", "2 live"],
    "starts in term 1": ["term 1", "★ B leads term 2"],
    "No term is used twice": ["★ A leads term 3"],
    "Two votes are too few": ["no leader", "3 of 4", "2 live"],
    "If half were enough": ["no leader", "AB · 2 of 4", "CD · 2 of 4"],
    "assumes that all nodes learn of each death": ["quorum 3 of 4"],
    "is the one that you know": ["quorum majority", "quorum none"],
    "A client is a program": ["acknowledged by A", "acknowledged by C", "no reply"],
    "had to give way": ["write LOST", "write kept"],
    "stays marked UNSAFE": ["UNSAFE"],
    "The last line of each cluster": ["downtime", "split brain"],
    "stopped at the timeout": ["STOPPED", "◇ B starts", "A ‖ paused"],
    "lease has just expired": ["STOPPED", "no leader", "the votes for A expire"],
    "calls it unsafe": ["UNSAFE"],
    "in spite of the majority": ["SPLIT BRAIN"],
    "That is called fencing": ["refused a write of A"],
    "That is a split vote": ["A ◆ candidate", "B ◆ candidate", "C ◆ candidate"],
    "Two nodes claim to lead": [" and ", " lead "],
    "C still leads by its slow clock": ["SPLIT BRAIN"],
    "these messages have left": ["◇ A", "◇ B", "◇ C", "◇ D", "◇ E"],
    "where A dropped it": ["∅ E"],
    "only ◇ A is left": ["∅ B", "◇ A"],
    "This delays the failover": ["◇ C starts", "vote: A"],
}

# Keys that only leave the screen of a lesson.
WRONG_KEYS = [", ,", "W", "< Space", "y Esc"]

# Faults, and the commands for which a page would allow them after all.
FAULTS = {"key i": "isolate partition heal", "key , , i": "isolate partition heal",
          'type ":loss 10"\nkey Enter': "loss"}

# This note marks the trace of a run that ends with an experiment.
INTERRUPTED = "that was an experiment"

# One thing to do, in parentheses that begin with "press" or "type".
ACTION = re.compile(r"(?<=type ):.*?(?= and press Enter)|\bp and (?:then )?Enter"
                  r"|\b(?:[1-9] and )?[Kkrsih]\b")


def sections():
    found = {}
    for line in (SCENARIOS / "menu.txt").read_text().splitlines():
        if line.startswith("["):
            names = found.setdefault(line.strip("[]"), [])
        elif line and not line.startswith("#"):
            names.append(line)
    return found


def pages(name):
    """Splits a lesson into pages: the text, and the statements below it."""
    found, says = [], False
    for line in (SCENARIOS / f"{name}.ring").read_text().splitlines():
        line = re.sub(r"^\+\S+ +say ", "say ", line)
        if line.startswith("say ") and not says:
            found.append(["", []])
        says = line.startswith("say ")
        if says:
            found[-1][0] += line[4:] + " "
        elif line and found and not re.match("needs|requires|suits|demands", line):
            found[-1][1].append(re.sub(r"^\+0s +(built-in )?", "", line))
    return found


def actions(text):
    """Yields the actions that the text asks for, as script lines."""
    for action in ACTION.findall(" ".join(re.findall(r"\((?:press|type) .*?\)", text))):
        if action.startswith(":"):
            yield f'type "{action}"\nkey Enter'
        else:
            yield "key " + re.sub("and |then ", "", action)


def steps(text, statements, rng):
    """Yields each expected prompt of the page, with the response to it."""
    todo, turns, asked = actions(text), True, False
    for statement in statements:
        verb, _, rest = statement.partition(" ")
        if verb == "ask":
            names = re.findall(r"\b[A-J]\b", rest) if re.match("kill|revive", rest) else []
            yield f"your turn: {rest.split()[0]}", "\n".join(next(todo) for _ in names or [0])
            turns = True
        elif statement == "wait key":
            yield "Enter to continue", "key Enter"
            turns = False
        elif verb == "wait":
            yield f"your turn: press {rest[4:]}", f"key {rest[4:]}\nsleep 400ms"
            turns = False
        elif verb == "choice" and not asked:
            yield "what do you think?", f"key {rng.choice('12')}"
            turns, asked = False, True
        elif verb == "riddle":
            yield "your turn, with any keys", "key Enter"
            turns = False
        elif verb == "answer" or statement.endswith("stop-clock"):
            turns = True
    if turns:
        yield "▸ Enter", "key Enter"


def press_wrong_key(statements, rng):
    """`t` leaves the lesson's screen for sure, so that it always takes one Enter to return."""
    keys = [keys for keys in WRONG_KEYS if f"wait key {keys[0]}" not in statements]
    return (f"key {rng.choice(keys)}\nsleep 3s\nkey t\nwait \"Enter\"\nkey Enter\n"
            "wait-not \"Enter returns\"")


def interrupt(statements, rng):
    """A fault that the page does not ask for, and the Enter that undoes it."""
    verbs = {line.split()[1] for line in statements if line.startswith("ask")}
    faults = [fault for fault, right in FAULTS.items() if not verbs & set(right.split())]
    return (f'{rng.choice(faults)}\ntype ":note {INTERRUPTED}"\nkey Enter\nsleep 3s\n'
            'wait "undoes your"\nkey Enter\nwait-not "undoes your"')


def script(name, wrong, rng):
    lines, all_pages = [], pages(name)
    for number, (text, statements) in enumerate(all_pages, 1):
        lines.append(f'wait "─ {name}: "\nwait "page {number} of {len(all_pages)} ─"')
        todo = list(steps(text, statements, rng))
        for i, (expected, keys) in enumerate(todo):
            last = number == len(all_pages) and i == len(todo) - 1
            wait = f'wait "{"Enter" if last else expected}"' if not last else 'wait-not "watch ..."'
            lines.append(wait)
            if wrong and i == 0:
                lines += [press_wrong_key(statements, rng), wait, interrupt(statements, rng),
                          f'wait "page {number} of"', wait]
            if i == len(todo) - 1:
                lines.append("sleep 100ms\nscreen -")
            lines.append(keys)
    return lines


def run_lessons(names, course, wrong, seed):
    """Returns the final screen of each page, and the commands executed on the lessons' clusters."""
    rng, lines = random.Random(seed), ["timeout 90s", "key ="]
    for name in names:
        if not course:
            title = (SCENARIOS / f"{name}.ring").read_text()[2:32]
            lines += ["key L /", f"type {name}", f'click "{title}"']
        lines += script(name, wrong, rng)
    with tempfile.TemporaryDirectory() as directory:
        run = subprocess.run(["ringleader", "--no-terminal", "--engine", "sim", "--seed", "1",
                              "--size", "80x24", "--keys", "-", "--trace", f"{directory}/t"]
                             + names[:course], input="\n".join(lines + ["quit\n"]), text=True,
                             stdout=subprocess.PIPE, check=False)
        if run.returncode != 0:
            sys.exit(f"{'with' if wrong else 'without'} wrong keys: exit {run.returncode}")
        traces = sorted(Path(directory).iterdir(), key=lambda path: int(path.name[2:] or 1))
        traces = [path for path in traces if INTERRUPTED not in path.read_text()]
        events = [json.loads(line) for path in traces for line in path.open()
                  if re.search('"event":"(command|expect)"', line)]
    rows = run.stdout.splitlines()
    screens = [rows[i:i + 24] for i in range(0, len(rows), 24)]
    # Raft's leader is random, and so is the partitioned node.
    return screens, [(re.sub("^partition.*", "partition", event["text"]), event.get("met", True))
                     for event in events]


def check_pages(texts, screens, done):
    assert len(texts) == len(screens)
    for text, rows in zip(texts, screens):
        ring = "\n".join(rows[:16] + rows[21:])
        missing = [word for says, words in SHOWN.items() if says in text
                   for word in words if word not in ring]
        if missing or re.search(r"failed:|\b[SL][1-8]\b", "\n".join(rows)):
            print(f"not on the screen: {missing}", *rows, sep="\n")
    for text, met in done:
        if not met:
            print("not met:", text)


def main():
    course, menu = sys.argv[1] == "course", sections()
    seed = 1 if course else int(sys.argv[2])
    names = menu["course"] + ([] if course else menu["more lessons"])
    if not course:
        random.Random(seed).shuffle(names)
    texts = [text for name in names for text, _ in pages(name)]
    if not course:
        assert all(any(says in text for text in texts) for says in SHOWN), "a page has changed"
    right, wrong = (run_lessons(names, course, wrong, seed) for wrong in (False, True))
    check_pages(texts, *right)
    check_pages(texts, *wrong)
    if right[1] != wrong[1]:
        print("wrong keys have reached a lesson's cluster:",
              *difflib.unified_diff(*([text for text, _ in run[1]] for run in (right, wrong))),
              sep="\n")
    print(f"{len(names)} lessons, {len(texts)} pages")


if __name__ == "__main__":
    main()
