"""Generates incomplete variants of logs.  `logs` maps file names to lines; a name's first letter is the member."""
import os
import random
import re

from recorded import read_lines

TIME = re.compile(r"(?<![\d:])(\d?\d):(\d\d):(\d\d)(?![\d:])")
DAY_S = 86400


def read_logs(directory):
    return {re.sub(r"\.gz$", "", name): read_lines(os.path.join(directory, name))
            for name in sorted(os.listdir(directory)) if re.search(r"\.(log|gz)$", name)}


def write_logs(logs, directory):
    os.makedirs(directory, exist_ok=True)
    for name, lines in logs.items():
        with open(os.path.join(directory, name), "w") as file:
            file.writelines(lines)


def members_of(logs):
    return sorted({name[0] for name in logs})


def time_of_day(line):
    found = TIME.search(line)
    return None if found is None else int(found[1]) * 3600 + int(found[2]) * 60 + int(found[3])


def split(lines, at):
    """Returns the lines before a time of day, and the rest."""
    for i, line in enumerate(lines):
        time = time_of_day(line)
        if time is not None and (time - at) % DAY_S < DAY_S / 2:
            return lines[:i], lines[i:]
    return lines, []


def without(logs, member):
    return {name: lines for name, lines in logs.items() if name[0] != member}


def only(logs, member):
    return {name: lines for name, lines in logs.items() if name[0] == member}


def changed(logs, members, change):
    return {name: change(lines) if name[0] in members else lines for name, lines in logs.items()}


def ending_early(logs, members, at):
    return changed(logs, members, lambda lines: split(lines, at)[0])


def beginning_late(logs, members, at):
    return changed(logs, members, lambda lines: split(lines, at)[1])


def variants_of(logs, run, seed):
    """Yields (name, logs) for the complete logs, and for each way to omit or truncate some."""
    rng, members = random.Random(f"{seed} {run.zero:.0f}"), members_of(logs)
    yield "whole", logs
    for member in members:
        yield f"without-{member}", without(logs, member)
        yield f"only-{member}", only(logs, member)

    for whose, some in [("all", members)] + [(member, [member]) for member in members]:
        begin, end = (int(rng.uniform(run.ready, run.end)) for _ in range(2))
        yield f"late-{whose}", beginning_late(logs, some, begin)
        yield f"early-{whose}", ending_early(logs, some, end)

    begin, end = sorted(int(rng.uniform(run.ready, run.end)) for _ in range(2))
    yield "excerpt", beginning_late(ending_early(logs, members, end), members, begin)
