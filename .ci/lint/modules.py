#!/usr/bin/env python3
"""Checks module headers against the objects' symbols.

Everything that DIR/NAME.o exports is declared in DIR/NAME.h, under include/ or next to the source.
A source that uses another module's symbol includes that module's header, directly or through its own header.
An exported function is documented in the header, not above its definition.
"""
import glob
import os
import platform
import re
import subprocess
import sys

BUILD = os.environ.get("BUILD", "build/gcc")
# The tables SUBCOMMANDS and PAGES declare these.
REGISTERED = re.compile(r"cmd_\w+|\w+_page")
# The end of a comment, and on the next line the definition of a function, whose name it captures.
COMMENTED_DEFINITION = re.compile(r"\*/\n\w[\w\s*]*?\b(\w+)\([^;{}]*\) \{")


def code_of(*paths):
    """Returns the concatenated text of the existing files, without comments."""
    text = "".join(open(path, encoding="utf-8").read() for path in paths if os.path.exists(path))
    return re.sub(r"/\*.*?\*/", "", text, flags=re.S)


def header_of(module):
    return code_of(f"include/{module}.h", f"src/{module}.h")


def symbols(modules, which):
    """Returns the symbol names of each module.  Runs nm only once, because it starts slowly."""
    objects = [f"{module}.o" for module in modules]
    listing = subprocess.check_output(["nm", "-A", "-g", "-P", which, *objects], cwd=BUILD, text=True)
    names = {module: [] for module in modules}
    for line in listing.splitlines():
        file, name = line.split()[:2]
        names[file[:-len(".o:")]].append(name)
    return names


def duplicate_comments(module, exported):
    """Finds the exported functions that have a comment above their definition."""
    source = open(f"src/{module}.c", encoding="utf-8").read()
    for match in COMMENTED_DEFINITION.finditer(source):
        if match[1] in exported:
            line = source.count("\n", 0, match.start()) + 1
            yield f"src/{module}.c:{line}: the contract of {match[1]}() belongs in {module}.h"


def find_problems(modules):
    defined, undefined = symbols(modules, "--defined-only"), symbols(modules, "--undefined-only")
    owner = {name: module for module in modules for name in defined[module]}
    declared = {module: set(re.findall(r"\w+", header_of(module))) for module in modules}

    for name, module in owner.items():
        if name != "main" and name not in declared[module] and not REGISTERED.fullmatch(name):
            yield f"src/{module}.c: {name} is not declared in {module}.h"

    for module in modules:
        yield from duplicate_comments(module, declared[module].intersection(defined[module]))

        source = code_of(f"src/{module}.c")
        named = set(re.findall(r"\w+", re.sub(r'"(\\.|[^"\\\n])*"', "", source)))
        included = set(re.findall(r'#include "(.*)\.h"', source + header_of(module)))
        for name in undefined[module]:
            other = owner.get(name)
            if other and name in named and name in declared[other] and other not in included:
                yield f"src/{module}.c: uses {name}, but does not include {other}.h"


def main():
    if os.environ.get("SAN") or platform.system() != "Linux":
        print("1..0 # SKIP objects have other symbols under a sanitizer, and off Linux")
        return 0

    sources = glob.glob("src/**/*.c", recursive=True)
    modules = sorted(path[4:-2] for path in sources if not path.startswith("src/web/"))
    found = list(find_problems(modules))
    for problem in found:
        print(problem)
    return 1 if found else 0


sys.exit(main())
