#!/usr/bin/env python3
"""option-table.py [COMMAND...] checks option-table.rows: every option either takes effect or is rejected.

Prints each cell that is wrong, and each option that a command takes without having a row.
"""

import functools
import itertools
import os
import re
import shlex
import subprocess
import sys
import tempfile
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

TESTS = Path(__file__).resolve().parents[2]
EXIT_USAGE = 2
WORKERS = 4  # on a busy machine, thousands of short runs in a row spend most of their time waiting for a core

SUBJECTS = {
    "election": "",
    "program": "-- raft",
    "system": "-- data/systems/reluctant.sh",
    "server": "--state true -- true",
    "service": "--store data/systems/idle-store.sh --works job -- true",
}
INPUTS = {
    "election": "data/sim_seed42.jsonl",
    "program": "data/raft.jsonl",
    "system": "data/systems/redis.jsonl",
    "logs": "redis.log",
    "results": "results.json",
}
# Per command: the fixed arguments, and those that make a simulation short and deterministic.
COMMANDS = {
    "dashboard": ("--no-terminal --keys screen.keys --scenario '1s kill leader; 2s revive all'",
                  "--engine sim --seed 1 --nodes 3 --at 3s --trace t.jsonl"),
    "run": ("--scenario '1s kill leader; 2s revive all; 3s end'", "--engine sim --seed 1 --nodes 3 --trace t.jsonl"),
    "test": ("", "--only random --seeds 1..2 --jobs 1 --nodes 3 --verbose"),
    "survey": ("", ""),
    "explain": ("", ""),
}
FILES = {
    "screen.keys": "screen -\n",
    "kill.keys": "key End K\nscreen -\n",
    "colour.keys": "screen screen.ans\n",
    "taken.md": "This is no output of ringleader.\n",
    "empty": "",
    "own.logs": "leader  I lead now\n",
    "redis.log": "1:X 01 Jan 2024 10:00:00.000 # +sdown master m 10.0.0.1 6379\n"
                 "1:X 01 Jan 2024 10:00:02.000 # +switch-master m 10.0.0.1 6379 10.0.0.2 6379\n",
}
# This is checked after all options and before any node starts.
DEAD_END = "--keep /dev/null/dead-end"
IDLE_PROGRAM = "-- sh data/nodes/fixed-leader.sh"
# Output that only echoes the command line does not count as an effect.
ECHO = re.compile(r'^(\{"type":"header"|ringleader \d| *to repeat:).*', re.M)


def run(*words):
    """Returns the exit code, stderr, and all other output, the files included."""
    with tempfile.TemporaryDirectory() as name:
        directory = Path(name)
        (directory / "data").symlink_to(TESTS / "data")
        for file in FILES.keys() & set(words):
            (directory / file).write_text(FILES[file])
        done = subprocess.run(["ringleader", *words], cwd=directory, stdin=subprocess.DEVNULL,
                              capture_output=True, text=True, check=False)
        files = [f"{path.name}\n{path.read_text() if path.is_file() else ''}" for path in sorted(directory.iterdir())
                 if path.name != "data" and not (path.name in FILES and path.read_text() == FILES[path.name])]
        return done.returncode, done.stderr, ECHO.sub("", done.stdout + "".join(files))


def options_of(text):
    """Returns the words of each option by its name. `--no:NAME` stands for leaving one out."""
    options = {}
    for words in map(shlex.split, re.split(r"(?:^| )(?=--)", text)):
        if words:
            name = words[1].split("=")[0] if words[0] == "--set" else words[0][2:].removeprefix("no:")
            options[name] = [] if words[0].startswith("--no:") else words
    return options


def run_with(command, *texts):
    """An option of a later text replaces that of an earlier one."""
    options = {name: words for text in texts for name, words in options_of(text).items()}
    program = options.pop("", [])
    first = [] if command == "dashboard" else [command]
    return run(*first, *(word for words in options.values() for word in words), *program)


@functools.cache
def baseline(*line):
    """Returns the exit code and the output. If these varied, any option would seem to have an effect."""
    first, second = (run_with(*line)[::2] for _ in range(2))
    assert first == second, f"{line} is not repeatable"
    return first


def check_cell(command, subject, option, context, expected):
    """Returns an error message, or None."""
    is_simulated = subject in ("election", "program")
    always, simulation = COMMANDS[command]
    is_affordable = subject != "program" or command == "explain" or (command == "run" and os.getenv("ALL") == "1")
    compares = expected == "E" and is_affordable
    line = [always, simulation if is_simulated else "", (INPUTS if command == "explain" else SUBJECTS)[subject], context]
    if command == "dashboard" and is_simulated and not compares:
        line += ["--record -", IDLE_PROGRAM if subject == "program" else ""]  # rejected after the start
    elif command != "explain" and not compares:
        line.append(DEAD_END)

    code, errors, output = run_with(command, *line, option)
    is_accepted = code in (0, 1, 3) or "dead-end" in errors or "the dashboard uses stdout" in errors
    if expected == "-":
        [name] = options_of(option)
        is_named = name in errors or (name in ("works", "begins") and "a pattern" in errors)
        return None if code == EXIT_USAGE and not is_accepted and is_named else f"is not rejected: {errors}"
    if not is_accepted:
        return f"is not accepted: {errors}"
    if compares and (code, output) == baseline(command, *line):
        return "has no effect"
    return None


def all_options():
    texts = [run_with(command, "--help")[2] for command in COMMANDS] + [run("list", "settings", "all")[2]]
    return set(re.findall(r"--(?:set )?[a-z][a-z-]+", " ".join(texts))) - {"--set", "--help", "--version", "--headless"}


def cells():
    """Yields the arguments of check_cell() for each cell of the table."""
    for row in Path(__file__).with_suffix(".rows").read_text().splitlines():
        if not row or row.startswith("#"):
            continue
        marks, commands, option, *context = re.split(r"  +", row)
        for command in commands.split(","):
            for subject, mark in zip(INPUTS if command == "explain" else SUBJECTS, marks.split(), strict=True):
                if mark != "." and not (command == "survey" and subject in ("election", "program")):
                    yield command, subject, option, "".join(context), mark


def accepts(command, option):
    return not re.search("not for|unknown", run_with(command, "--help", option)[1])


def check(command, options, pool):
    own = [cell for cell in cells() if cell[0] == command]
    for cell, problem in zip(own, pool.map(lambda cell: check_cell(*cell), own), strict=True):
        if problem:
            print(*cell[:-1], problem.strip(), flush=True)

    listed = {name for _, _, option, _, _ in own for name in options_of(option)}
    unlisted = [option for option in options if listed.isdisjoint(options_of(option))]
    for option in itertools.compress(unlisted, pool.map(functools.partial(accepts, command), unlisted)):
        print(command, option, "has no row")


def main():
    FILES["results.json"] = run("run", "leader-dies", "--engine", "sim", "--seed", "1", "--format", "json")[2]
    options = sorted(all_options())
    with ThreadPoolExecutor(WORKERS) as pool:
        for command in sys.argv[1:] or COMMANDS:
            check(command, options, pool)


if __name__ == "__main__":
    main()
