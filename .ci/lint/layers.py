#!/usr/bin/env python3
"""Enforces the layering in src/README.md: dependencies between directories (by includes and symbols), which headers
belong in include/, which files may use each library, and which terms the dashboard's directories must not mention.
"""
import glob
import os
import platform
import re
import subprocess
import sys

DASHBOARD = "core runtime report tui"
# Each directory, and those beside it that it may use.  Of two files, the outermost directories in which
# they differ decide.  The subdirectories of a directory that has no table here may all use each other.
MAY_USE = {
    "": {
        "core": "",
        "runtime": "core",
        "report": "core runtime",
        "campaign": "core runtime report",
        "tui": "core runtime report campaign",
        "logs": "core runtime report adapters",
        "systems": DASHBOARD + " logs",
        "harness": "core runtime report campaign systems",
        "cli": DASHBOARD + " campaign logs systems harness",
        "web": DASHBOARD + " cli",
    },
    "core": {
        "base": "",
        "election": "base",
        "trace": "base election",
        "checker": "base election trace",
        "describe": "base election trace",
        "scenario": "base election trace",
        "network": "base election trace",
        "sim": "base election trace network",
    },
    "runtime": {"threads": "", "io": "threads", "program": "threads", "session": "threads io program"},
    "tui": {
        "draw": "",
        "terminal": "draw",
        "model": "",
        "widgets": "draw terminal model",
        "keys": "draw terminal model widgets",
        "pages": "draw terminal model widgets keys",
    },
    "logs": {"read": "", "analysis": "read", "report": "read analysis", "live": "read"},
    "harness": {
        "model_checker": "",
        "random_faults": "",
        "worker_pool": "",
        "program_model": "model_checker",
        "survey": "",
        "test_suite": "program_model model_checker random_faults",
    },
}
# The files that lie directly in such a directory may use all its subdirectories, but these only them.
SHARED_WITH_SUBDIRECTORIES = re.compile(r"tui/(themes|subject_tui|tui_options)\.")
FULL_ONLY = re.compile(r"(harness|systems|logs|cli/full)/")

# A library's headers, and the only files that may include them.
LIBRARIES = {
    r"n?curses\.h|term\.h|ncursesw/.*": r"tui/terminal/.*\.c",
    r"xxhash\.h": r"harness/model_checker/search\.c",
    r"archive(_entry)?\.h|zlib\.h": r"logs/read/stream\.c",
    r"pcre2\.h": r"(logs|systems)/.*",
    r"seccomp\.h": r"systems/node/syscall_filter\.h",
    r"pthread\.h": r"(runtime|harness|systems|cli|web)/.*",
    r"getopt\.h": r"cli/.*",
}

# These do no I/O.
PURE = re.compile(r"core/|systems/subject/(trace|checker|scenario|describe)/|harness/random_faults/|harness/model_checker/(?!search)")
PURE_HEADERS = re.compile(r"(std(arg|ckdint|int|def|io|lib)|string|ctype|errno|limits|inttypes|wchar)\.h")
PURE_SYMBOLS = re.compile("|".join([
    # what gcc and clang make of loops, wide division, counting bits and the stack protector
    r"mem(cpy|set|cmp|move)|bcmp|strlen|rawmemchr|__mem(cpy|set|move)_chk|__u?(div|mod)ti3",
    r"_GLOBAL_OFFSET_TABLE_|__stack_chk_fail(_local)?|__(popcount|ctz)[sd]i2",
    # what the C library computes without the operating system
    r"memchr|str(n?cmp|r?chr|c?spn|str|pbrk)|(__isoc23_)?strtou?ll?|(__)?v?snprintf(_chk)?",
    r"wcwidth|qsort|bsearch|l?l?abs|to(lower|upper)|__ctype_[a-z]*_loc|__errno_location",
    # JSON into a writer that the caller hands in
    r"writer_(begin|end|measured|number|string)",
    # the table of a subject, to name it in a header
    r"subject_(builtin|program|system|service)",
]))

# Only src/systems knows these, and only src/web the browser.
WORDS_OF_SYSTEMS = re.compile(r"namespace|sandbox|firewall|a service's|of a service|external.client|stale.read", re.I)
WORDS_OF_WEB = re.compile(r"IN_BROWSER|__wasm__")

# A name, and the only files that may use it.  A second run is the dashboard's --compare.
RESERVED_NAMES = {
    "session_open": r"campaign/run\.c|tui/tui_main\.c|runtime/session/(session|comparison)\.[ch]",
    "struct options": r"cli/.*|web/web_main\.c",
}


def may_use(user, used):
    """Both are paths below src/ or include/."""
    if FULL_ONLY.match(used) and not FULL_ONLY.match(user):
        return False

    directory = os.path.commonpath([os.path.dirname(user), os.path.dirname(used)])
    ours, theirs = (os.path.relpath(path, directory or ".").split("/") for path in (user, used))
    if directory not in MAY_USE or len(ours) == 1:
        return True
    if len(theirs) == 1:
        return bool(SHARED_WITH_SUBDIRECTORIES.match(used))
    return theirs[0] in MAY_USE[directory].get(ours[0], "").split()


def name_of(path):
    return path.split("/", 1)[1]


def top_dir(name):
    return name.split("/")[0]


def own_includes(text):
    return re.findall(r'^#include "(.*)"', text, re.M)


def include_errors(path, text):
    name = name_of(path)
    for header in own_includes(text):
        if not may_use(name, header):
            yield f"{path} may not include {header}"

    for header in re.findall(r"^#include <(.*)>", text, re.M):
        owners = [files for headers, files in LIBRARIES.items() if re.fullmatch(headers, header)]
        if owners and not re.fullmatch(owners[0], name):
            yield f"{path}: <{header}> belongs to {owners[0]} alone"
        elif PURE.match(name) and not PURE_HEADERS.fullmatch(header):
            yield f"{path} does no I/O, and may not include <{header}>"


def word_errors(path, text):
    directory = top_dir(name_of(path))
    for number, line in enumerate(text.splitlines(), 1):
        if directory in DASHBOARD.split() and (found := WORDS_OF_SYSTEMS.search(line)):
            yield f"{path}:{number}: `{found[0]}` belongs to a subject in src/systems"
        if directory != "web" and (found := WORDS_OF_WEB.search(line)):
            yield f"{path}:{number}: `{found[0]}` belongs to src/web"


def name_errors(path, text):
    code = re.sub(r"/\*.*?\*/", "", text, flags=re.S)
    for name, files in RESERVED_NAMES.items():
        if re.search(rf"\b{name}\b", code) and not re.fullmatch(files, name_of(path)):
            yield f"{path}: `{name}` belongs to {files} alone"


def misplaced_headers(texts):
    """Yields misplaced headers.  A header belongs in include/ if another top directory includes it, even indirectly."""
    includes = {name_of(path): own_includes(text) for path, text in texts.items()}
    waiting = [header for name, headers in includes.items() for header in headers
               if top_dir(header) != top_dir(name)]
    public = set()
    while waiting:
        header = waiting.pop()
        if header not in public:
            public.add(header)
            waiting += includes.get(header, [])

    for path in texts:
        place = "include" if name_of(path) in public else "src"
        if top_dir(path) != place:
            yield f"{path} belongs in {place}/"


def symbol_errors(paths):
    """Yields forbidden symbol dependencies.  Skipped with sanitizers and off Linux, where symbols differ."""
    if os.environ.get("SAN") or platform.system() != "Linux":
        return

    objects = [name_of(path)[:-1] + "o" for path in paths if path.endswith(".c") and "/web/" not in path]
    listing = subprocess.check_output(["nm", "-A", "-g", "-P", *objects], text=True,
                                      cwd=os.environ.get("BUILD", "build/gcc"))
    symbols = [line.replace(".o:", ".c").split()[:3] for line in listing.splitlines()]
    owner = {symbol: source for source, symbol, kind in symbols if kind != "U"}
    for source, symbol, kind in symbols:
        if kind != "U":
            continue
        if PURE.match(source) and not PURE.match(owner.get(symbol, "")) and not PURE_SYMBOLS.fullmatch(symbol):
            yield f"src/{source} does no I/O, and may not need {symbol}"
        if symbol in owner and not may_use(source, owner[symbol]):
            yield f"src/{source} may not need {symbol} of {owner[symbol]}"


def main():
    paths = sorted(glob.glob("src/**/*.[ch]", recursive=True) + glob.glob("include/**/*.h", recursive=True))
    texts = {path: open(path, encoding="utf-8").read() for path in paths}
    found = [*misplaced_headers(texts), *symbol_errors(paths)]
    for path, text in texts.items():
        found += [*include_errors(path, text), *word_errors(path, text), *name_errors(path, text)]

    for problem in found:
        print(problem)
    return 1 if found else 0


sys.exit(main())
