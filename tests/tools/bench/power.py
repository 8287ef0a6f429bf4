#!/usr/bin/env python3
"""Measures what the tracking of unsynced writes costs. Needs an idle machine.

The last release, which kept them, runs the same commands in turn with this build.
Select parts with PARTS='surveys rates load kill'. ROUNDS=N sets the number of runs of each rate.
"""

import os
import re
import shlex
import subprocess
import sys
import tempfile
import time
from pathlib import Path
from statistics import median

from earlier import build_commit
from footprint import Footprint

CURRENT = Path(os.environ.get("RINGLEADER", "build/ringleader")).resolve()
RELEASE = "9582690f5"
ROUNDS = int(os.environ.get("ROUNDS", "5"))
KILLS = 9

PGBENCH = "pgbench -qi -s 5 $DATABASE_URL && pgbench -c 4 -T 5 $DATABASE_URL"
REDIS_BENCHMARK = "redis-benchmark -h $LEADER_HOST -t set -r 100000 -q"
# What is measured, the system, the command, and the pattern of its rate.
RATES = [
    ("pgbench", "--store postgres", PGBENCH, r"tps = ([\d.]+)"),
    ("pgbench with fsync=off", "--store 'postgres fsync=off'", PGBENCH, r"tps = ([\d.]+)"),
    ("redis-benchmark", "redis", f"{REDIS_BENCHMARK} -n 100000", r"([\d.]+) requests per second"),
    (
        "redis-benchmark with appendonly and 4 clients",
        "'redis --appendonly yes'",
        f"{REDIS_BENCHMARK} -n 20000 -c 4",
        r"([\d.]+) requests per second",
    ),
]


def under_with(program, system, *command):
    with tempfile.TemporaryDirectory() as directory:
        words = [program, "with", *shlex.split(system), "--", *command]
        return subprocess.check_output(words, cwd=directory, text=True, stderr=subprocess.STDOUT)


def survey_cpu_s(program, system):
    with tempfile.TemporaryDirectory() as directory:
        used = Footprint([program, "survey", system, "-q"], directory)
    if used.exit_code not in (0, 1, 3):
        raise SystemExit(f"{program} survey {system}: exit {used.exit_code}")
    return used.cpu_s


def surveys():
    for system in "redis", "etcd":
        old, new = (survey_cpu_s(program, system) for program in (build_commit(RELEASE), CURRENT))
        print(
            f"`survey {system}`: CPU, with the servers | {new / old:.2f} times as much "
            f"(target: 1.2) | {new:.0f} s, and {old:.0f} s at {RELEASE}",
            flush=True,
        )


def rates():
    programs = build_commit(RELEASE), CURRENT
    for what, system, command, pattern in RATES:

        def rate(program, system=system, command=command, pattern=pattern):
            return float(re.findall(pattern, under_with(program, system, "sh", "-c", command))[-1])

        rounds = [list(map(rate, programs)) for _ in range(ROUNDS)]
        old, new = map(median, zip(*rounds, strict=True))
        print(
            f"{what} under `with` | {100 * new / old:.0f} % of the rate (target: 70 %) | "
            f"{new:,.0f} and {old:,.0f} a second at {RELEASE}, medians of {ROUNDS}",
            flush=True,
        )


def time_do_ms(statements):
    began_s = time.monotonic()
    subprocess.run([CURRENT, "do", statements], check=True, stdout=subprocess.DEVNULL)
    return 1000 * (time.monotonic() - began_s)


def inside_load():
    """Appends 1 GB to a file, syncs it, and overwrites it."""
    write = "dd if=/dev/zero of=$NODE_DIR/load bs=8k count=122071 status=none"
    script = f"{write} && sync && {write.replace('/dev/zero', '/dev/urandom')} conv=notrunc"
    subprocess.run([CURRENT, "exec", "leader", "--", "sh", "-c", script], check=True)

    status = subprocess.check_output([CURRENT, "exec", "leader", "--", "cat", "/proc/1/status"])
    peak_mib = int(re.search(rb"VmHWM:\s*(\d+)", status)[1]) / 1024
    print(
        f"writing 1 GB in a node, and overwriting it | {peak_mib:.0f} MiB at most | "
        f"peak RSS of the node's init process; `kill` then took {time_do_ms('kill leader'):.0f} ms"
    )


def inside_kill(system):
    times_ms = []
    for _ in range(KILLS):
        time.sleep(1)
        times_ms.append(time_do_ms("kill leader"))
        time_do_ms("expect leader within 60s; repair")
    print(
        f"`do 'kill leader'` on {system} | {median(times_ms):.0f} ms (target: 100 ms) | "
        f"median of {KILLS}; the slowest took {max(times_ms):.0f} ms"
    )


def print_inside(system, *arguments):
    output = under_with(CURRENT, system, sys.executable, Path(__file__).resolve(), *arguments)
    print(*(line for line in output.splitlines() if " | " in line), flush=True)


def load():
    print_inside("redis", "load")


def kill():
    print_inside("'redis --appendonly yes --appendfsync no' --timeouts short", "kill", "Redis")
    print_inside("etcd", "kill", "etcd")


if sys.argv[1:]:
    {"load": inside_load, "kill": inside_kill}[sys.argv[1]](*sys.argv[2:])
else:
    os.environ["RINGLEADER"] = str(CURRENT)  # `with` runs in another directory
    for part in surveys, rates, load, kill:
        if part.__name__ in os.environ.get("PARTS", part.__name__).split():
            part()
