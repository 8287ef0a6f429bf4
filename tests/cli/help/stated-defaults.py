"""Checks that the defaults in --help and `list settings` are the ones that the commands use.

A default is stated as "(default VALUE" or "; for programs VALUE". Each needs a row in TRIED or in
UNSEEN, so a new one fails this test until it has been tried.
"""
import re
import subprocess

SIM = "--engine sim --seed 1 --trace - short.ring"
NODE = "-- python3 tests/data/nodes/reports-role-only.py"
RANDOM = "--only random --seeds 1..2 --set fault-time=1s --format json"
CHECK = "--only model -n 2 --set kills=0 --format json"
SCREEN = "--engine sim --seed 1 --set progress=done --no-terminal --keys screen.keys"
FOLLOWER = """while read -r line; do echo '{"dest":"ringleader","body":{"type":"state","role":"follower"}}'; done"""

# command, option, whether the default is for programs, another value, other arguments
TRIED = [
    ("run", "nodes", False, "4", SIM),
    ("run", "quorum", False, "none", SIM),
    ("run", "drift", False, "5000", SIM),
    ("run", "hop", False, "2ms", SIM),
    ("run", "hop", True, "2ms", f"-n 2 {SIM} {NODE}"),
    ("run", "engine", False, "sim", "--seed 1 --format json instant.ring"),
    ("run", "format", False, "tap", "--engine sim --seed 1 short.ring"),
    ("test", "nodes", False, "3", RANDOM),
    ("test", "quorum", False, "majority", RANDOM),
    ("test", "hop", False, "2ms", RANDOM),
    ("test", "recover", False, "9s", "--only random -n 2 --seed 3 --set permanent-faults=no --trace - -- sh follower.sh"),
    ("test", "quorum", False, "majority", CHECK),
    ("test", "channel", False, "1", CHECK + " --set pauses=1"),
    ("test", "start", False, "any", CHECK),
    ("test", "clocks", False, "drift", CHECK),
    ("test", "kills", False, "0", "--only model -n 2 --format json"),
    ("test", "duplicates", True, "0", CHECK + " --set terms=1 -- raft"),
    *[("test", fault, False, "1", CHECK + " --set states=1")
      for fault in "pauses losses duplicates late partitions cuts resigns".split()],
    ("course", "size", False, "100x30", SCREEN),
    ("course", "theme", False, "light", SCREEN + " --force --record /dev/fd/1"),
    ("explain", "format", False, "tap", "short.jsonl"),
]

# No quick output shows these. The help prints them from the same value that the code reads.
UNSEEN = {"memory", "timeout", "terms", "progress", "max-lost", "timeouts", "sends"}
# These apply only to an application on a real cluster. The two limits are 0 unless they are set, and the help
# prints JOB_TIMEOUT_US, which the checker uses. tests/unit/systems/app.c runs the checker with all three defaults.
UNSEEN |= {"max-lost-jobs", "max-duplicate-jobs", "job-timeout"}
UNSEEN |= {"leader-name-delay"}  # tests/systems/test_names.py runs with and without it

# Output that varies between runs, or only echoes the command line.
NOISE = re.compile(r'"(seconds|search_us|bytes|options)":[^,]*| in [0-9.]+ s|"command":"[^"]*"')


def output(*words):
    done = subprocess.run(["ringleader", *words], capture_output=True, text=True, check=False)
    assert done.returncode != 2, (words, done.stderr)
    return NOISE.sub("", done.stdout)


def settings_of(command):
    """Returns the sections of `list settings` that apply to the command."""
    parts = re.split(r"\n(?=[A-Z])", SETTINGS)
    return "\n".join(part for part in parts if part.startswith(f"For `{command}`")
                     or command in ("run", "test") and not part.startswith("For `"))


def as_arguments(option, value):
    return ["--set", f"{option}={value}"] if f"--set {option}=" in SETTINGS else ["--" + option, value]


def stated_defaults(command):
    """Returns {(option, for_programs): value}."""
    found = {}
    section = REFERENCE.split(f"## ringleader {command} ")[1].split("\n#")[0]
    text = "\n".join([settings_of(command), re.sub(r"`(.*)`\n:", r"  \1", section), output(command, "--help")])
    for row in re.sub(r"\n {20,}", " ", text).splitlines():
        stated = re.match(r"  (?:-., )?--(?:set )?([a-z-]+)[ =].*?\(default (?!in )([^ ,;)]+)"
                          r"(?:; for programs (\w+))?", row)
        if stated:
            found[stated[1], False] = stated[2]
        if stated and stated[3]:
            found[stated[1], True] = stated[3]
        if own := re.match(rf"  --([a-z-]+) .*\(default.* in {command} (\w+)", row):
            found[own[1], False] = own[2]
    return found


def shown(command, option, text):
    """For a real-time run, only the engine can be compared."""
    return re.findall(r'"engine":"\w+"', text) if (command, option) == ("run", "engine") else text


for name, line in (("short.ring", "100ms end"), ("instant.ring", "1ms end"), ("screen.keys", "screen -"),
                   ("follower.sh", FOLLOWER)):
    with open(name, "w", encoding="ascii") as file:
        print(line, file=file)
output("run", *SIM.replace("--trace -", "--trace short.jsonl").split())

SETTINGS, REFERENCE = output("list", "settings", "all"), output("list", "reference")
commands = re.findall(r"^  ([a-z]+) ", output("help").split("\nCommands")[1].split("\n\n")[0], re.M)
stated = {command: stated_defaults(command) for command in commands}

for command, option, for_programs, other, rest in TRIED:
    value = stated[command][option, for_programs]
    plain, same, different = (shown(command, option, output(command, *given, *rest.split()))
                              for given in ([], as_arguments(option, value), as_arguments(option, other)))
    print(command, *as_arguments(option, value), *(["for programs"] if for_programs else []),
          *(["WRONG: the default is another"] if same != plain else []),
          *(["WRONG: the output does not show it"] if different == plain else []))

tried = {(option, for_programs, stated[command][option, for_programs])
         for command, option, for_programs, _, _ in TRIED}
for command in commands:
    for (option, for_programs), value in stated[command].items():
        if option not in UNSEEN and (option, for_programs, value) not in tried:
            print("WRONG: not tried:", command, "--" + option, value)
