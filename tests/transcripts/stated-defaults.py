"""Holds the defaults that --help states against what the commands do.

A default is stated as "(default VALUE" or "; for programs VALUE". Each needs a row in TRIED or in
UNSEEN, so a new one fails this test until it has been tried.
"""
import re
import subprocess

SIM = "--engine sim --seed 1 --trace - short.ring"
NODE = "-- python3 tests/nodes/tells-only-a-role.py"
SWEEP = "--seeds 1..2 --for 1s --format json"
CHECK = "-n 2 --kills 0 --format json"

# command, option, is it the default for programs?, another value, the other arguments
TRIED = [
    ("run", "nodes", False, "4", SIM),
    ("run", "quorum", False, "none", SIM),
    ("run", "drift", False, "5000", SIM),
    ("run", "hop", False, "2ms", SIM),
    ("run", "hop", True, "2ms", f"-n 2 {SIM} {NODE}"),
    ("run", "engine", False, "sim", "--seed 1 --format json instant.ring"),
    ("run", "format", False, "tap", "--engine sim --seed 1 short.ring"),
    ("compare", "nodes", False, "4", "--format json short.ring"),
    ("compare", "seed", False, "2", "--format json short.ring"),
    ("compare", "engine", False, "threads", "--with as-is --format json short.ring"),
    ("compare", "format", False, "csv", "short.ring"),
    ("sweep", "nodes", False, "3", SWEEP),
    ("sweep", "seeds", False, "1..999", "--shard 1/1000 --for 1s --format json"),
    ("sweep", "shard", False, "1/2", SWEEP),
    ("sweep", "quorum", False, "majority", SWEEP),
    ("sweep", "hop", False, "2ms", SWEEP),
    ("sweep", "recover", False, "9s", "-n 3 --seeds 3 --stable --for 1ms -- raft"),
    ("check", "nodes", False, "2", "--kills 0 --format json"),
    ("check", "quorum", False, "majority", CHECK),
    ("check", "channel", False, "1", CHECK),
    ("check", "start", False, "any", CHECK),
    ("check", "clocks", False, "drift", CHECK),
    ("check", "kills", False, "0", "-n 2 --format json"),
    ("check", "duplicates", True, "0", CHECK + " --terms 1 -- raft"),
    *[("check", fault, False, "1", CHECK + " --states 1")
      for fault in "pauses losses duplicates late partitions cuts resigns".split()],
    ("export", "size", False, "100x30", "--format text short.jsonl"),
    ("export", "theme", False, "light", "--format svg short.jsonl"),
    ("export", "format", False, "story", "short.jsonl"),
]

# No quick output shows these. Help prints them from the very value that the code reads.
UNSEEN = {"memory", "timeout", "terms", "progress", "max-lost", "timeouts", "tells"}

# What differs from run to run, or only tells what the command line was.
NOISE = re.compile(r'"(seconds|bytes|options)":[^,]*| in [0-9.]+ s|a sweep.s default for ')


def output(*words):
    done = subprocess.run(["ringleader", *words], capture_output=True, text=True, check=False)
    assert done.returncode != 2, (words, done.stderr)
    return NOISE.sub("", done.stdout)


def stated_defaults(command):
    """Returns {(option, is it for programs?): value}."""
    found = {}
    for row in re.sub(r"\n {20,}", " ", output(command, "--help")).splitlines():
        stated = re.match(r"  .{4}--([a-z-]+) .*?\(default ([^ ,;)]+)(?:; for programs (\w+)\))?", row)
        if stated:
            found[stated[1], False] = stated[2]
        if stated and stated[3]:
            found[stated[1], True] = stated[3]
    return found


def shown(command, option, text):
    """Of a run in real time only the engine can be compared."""
    return re.findall(r'"engine":"\w+"', text) if (command, option) == ("run", "engine") else text


for name, line in (("short.ring", "100ms end"), ("instant.ring", "1ms end")):
    with open(name, "w", encoding="ascii") as file:
        print(line, file=file)
output("run", *SIM.replace("--trace -", "--trace short.jsonl").split())

commands = re.findall(r"^  ([a-z]+) ", output("help").split("\nCommands")[1].split("\n\n")[0], re.M)
stated = {command: stated_defaults(command) for command in commands}

for command, option, for_programs, other, rest in TRIED:
    value = stated[command][option, for_programs]
    plain, same, different = (shown(command, option, output(command, *given, *rest.split()))
                              for given in ([], ["--" + option, value], ["--" + option, other]))
    print(command, "--" + option, value, *(["for programs"] if for_programs else []),
          *(["WRONG: the default is another"] if same != plain else []),
          *(["WRONG: the output does not show it"] if different == plain else []))

tried = {(option, for_programs, stated[command][option, for_programs])
         for command, option, for_programs, _, _ in TRIED}
for command in commands:
    for (option, for_programs), value in stated[command].items():
        if option not in UNSEEN and (option, for_programs, value) not in tried:
            print("WRONG: not tried:", command, "--" + option, value)
