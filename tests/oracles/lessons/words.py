#!/usr/bin/env python3
"""Prints each word on the screens of a lesson that no page has used by then, other than everyday words.

    words.py LESSON SIZE...
"""
import random
import re
import subprocess
import sys

from check import pages, steps

# Everyday words, and those with which the dashboard is operated.
PLAIN = """
    ago all am an answer automatic begin begun by clock continue do does down during election end enter esc expire fault
    first-election for free guess have help here in is it kill killed know lead led lesson live may me more needed no of page
    press quit request revive right ringleader soon speed start stay stopped the think to turn watch were what why yet you your
"""
SCREENS_PER_STEP = 40


def words(text):
    """Returns the words without a final s, and the symbols that stand for one."""
    found = re.findall(r"[a-z][a-z-]*[a-z]|[×♥]", text.lower())
    return {re.sub("(?<=..)(?<!s)s$", "", word) for word in found}


def screens(name, size):
    watch = "sleep 200ms\nscreen -\n" * SCREENS_PER_STEP
    script = "timeout 90s\nkey =\n" + watch
    todo = [step for page in pages(name) for step in steps(*page, random.Random(1))]
    for expected, keys in todo[:-1]:
        script += f'wait "{expected}"\n{keys}\n{watch}'
    rows = subprocess.run(["ringleader", "--no-terminal", "--engine", "sim", "--seed", "1", "--size", size, "--keys", "-", name],
                          input=script, text=True, stdout=subprocess.PIPE, check=True).stdout.splitlines()
    height = int(size.split("x")[1])
    return ["\n".join(rows[i:i + height]) for i in range(0, len(rows), height)]


def main():
    name = sys.argv[1]
    said = [text + " ".join(line for line in lines if line.startswith("choice")) for text, lines in pages(name)]
    for size in sys.argv[2:]:
        seen, unexplained = set(), set()
        for screen in screens(name, size):
            page = int(re.search(r"page (\d+) of", screen)[1])
            seen.add(page)
            unexplained |= {(page, word) for word in words(screen) - words(" ".join([PLAIN, *said[:page]]))}
        print(f"{size}: {len(seen)} of {len(said)} pages", *(f"page {page}: {word}" for page, word in sorted(unexplained)), sep="\n")


if __name__ == "__main__":
    main()
