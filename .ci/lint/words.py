#!/usr/bin/env python3
"""Checks that user-facing text uses the terms in assets/manual/glossary.md.

Scans the C string literals and the texts in assets/.  Literals without a space and single words in `backquotes` are
identifiers, such as names in traces, and are ignored.
"""
import glob
import re
import sys

# Banned words (regular expressions) and their replacements.
REPLACED = {
    r"stall(s|ed|ing)?|freez(es?|ing)|frozen?": "pause",
    r"time-outs?": "timeout",
    r"confirmed writes?|writes? (is |are )?(confirmed|gone)": "acknowledged or lost writes",
    r"promis(e[sd]?|ing)": "vote, vote timeout",
    r"candidac(y|ies)|stands? for election": "pre-vote, candidate",
    r"(un)?judg(e[sd]?|ing)": "check",
    r"worlds?": "cluster, configuration",
    r"dut(y|ies)": "periodic work",
    r"shipped": "default",
    r"cut off|cuts? the ring": "partition",
    r"watchers?": "Sentinel",
    r"muted?|deaf": "one-way partition",
    r"(came|comes) home|abstains|(?-i:(LEADER|ELECTION) token)": "heartbeat, pre-vote, vote",
    r"struck off": "removed from the membership",
    r"dead": "down",
    r"patience": "timeout",
    r"anew": "again",
    r"mend(s|ed|ing)?|cure[sd]?": "fix, repair",
    r"strikes?|struck": "affect, target",
    r"stretch(es)?": "interval",
    r"galler(y|ies)": "examples",
    r"stor(y|ies)": "incident summary",
    r"remed(y|ies)": "advice",
    r"folders?": "directory",
    r"(^ *|to )look:|^ *again:": "to replay:, to repeat:",
}

TEXTS = ["assets/help/*.txt", "assets/dashboard-help*.txt", "assets/manual/*.md", "assets/*.md",
         "assets/scenarios/*.*", "assets/ci/*", ".ci/debian/control", "src/web/browser/page.html",
         "README.md"]

C_TOKEN = re.compile(r"""/\*.*?\*/|//[^\n]*|'(?:\\.|[^'\\])*'|"(?:\\.|[^"\\])*\"""", re.S)
NOT_PROSE = re.compile(r"<!-- also:.*?-->|`[\w-]+`")


def read(path):
    with open(path, encoding="utf-8") as file:
        return file.read()


def sentences_of_source(path):
    """Yields the line number and the text of each string literal that is meant for people."""
    source = read(path)
    for token in C_TOKEN.finditer(source):
        literal = token.group()
        if literal.startswith('"') and " " in literal:
            yield source.count("\n", 0, token.start()) + 1, literal[1:-1]


def all_sentences():
    """Yields the path, the line number and the text of everything that a user can read."""
    for pattern in ("src/**/*.[ch]", "include/**/*.h"):
        for path in sorted(set(glob.glob(pattern, recursive=True))):
            for number, text in sentences_of_source(path):
                yield path, number, text

    for pattern in TEXTS:
        for path in sorted(glob.glob(pattern)):
            for number, line in enumerate(read(path).splitlines(), 1):
                yield path, number, line


def main():
    rules = [(re.compile(rf"(?<!\w)({words})(?!\w)", re.I), better)
             for words, better in REPLACED.items()]
    error_count = 0
    for path, number, text in all_sentences():
        prose = NOT_PROSE.sub("", text)
        for words, better in rules:
            found = words.search(prose)
            if found:
                print(f"{path}:{number}: `{found.group().strip()}` is nonstandard: use {better}")
                error_count += 1

    return 1 if error_count else 0


if __name__ == "__main__":
    sys.exit(main())
