#!/usr/bin/env python3
"""first_screen.py COMMAND...: runs it on a terminal, and quits as soon as the dashboard is drawn.

Prints the CPU seconds of the command with all its children, and the wall seconds.
"""
import os
import pty
import select
import sys
import time

ALTERNATE_SCREEN = b"\x1b[?1049h"
SILENCE_MAX_S = 300


def read(terminal):
    """The next output, or nothing once the command has ended."""
    if not select.select([terminal], [], [], SILENCE_MAX_S)[0]:
        sys.exit(f"no output for {SILENCE_MAX_S} s")
    try:
        return os.read(terminal, 1 << 16)
    except OSError:
        return b""


def main():
    began = time.monotonic()
    child, terminal = pty.fork()
    if child == 0:
        os.execvp("sh", ["sh", "-c", 'stty rows 24 cols 80 && exec "$@"', "sh", *sys.argv[1:]])

    output = b""
    while b"nodes" not in output.partition(ALTERNATE_SCREEN)[2]:
        more = read(terminal)
        if not more:
            sys.exit("no dashboard appeared:\n" + output[-1000:].decode(errors="replace"))
        output += more
    wall_s = time.monotonic() - began

    os.write(terminal, b"q")
    while read(terminal):
        pass
    usage = os.wait4(child, 0)[2]
    print(f"{usage.ru_utime + usage.ru_stime:.3f} {wall_s:.3f}")


main()
