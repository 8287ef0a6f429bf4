"""Measures the CPU time and memory of a command and all its descendants, by sampling /proc."""
import contextlib
import os
import subprocess
import time
from pathlib import Path

INTERVAL_S = 0.1
TICK_S = 1 / os.sysconf("SC_CLK_TCK")


def descendants(pid):
    """Yields a process and its descendants, parents first."""
    yield pid
    with contextlib.suppress(OSError):
        for thread in os.listdir(f"/proc/{pid}/task"):
            for child in Path(f"/proc/{pid}/task/{thread}/children").read_text().split():
                yield from descendants(int(child))


def read_process(pid):
    """Returns the name, its own CPU seconds, those of its reaped children, and its PSS in MiB."""
    name, _, fields = Path(f"/proc/{pid}/stat").read_text().partition("(")[2].rpartition(")")
    user, system, children_user, children_system = map(int, fields.split()[11:15])
    pss_kib = 0
    with contextlib.suppress(OSError, IndexError):  # a zombie has none
        pss_kib = int(Path(f"/proc/{pid}/smaps_rollup").read_text().split("\nPss:")[1].split()[0])
    return name, TICK_S * (user + system), TICK_S * (children_user + children_system), pss_kib / 1024


class Footprint:
    """Runs a command to its end.  `cpu_s` and `peak_mib` leave out the processes named in `ignored`.

    getrusage() would miss every process that dies with its sandbox, which nobody reaps.  So this adds
    up the growth of the tree's total, in which a process that lives between two samples appears
    through its parent.  Only the interval in which a node dies is lost.
    """

    def __init__(self, command, directory, ignored=()):
        began_s = time.monotonic()
        self.cpu_s = self.peak_mib = last_total_s = 0
        ignored_s = {}
        with subprocess.Popen(command, cwd=directory, stdin=subprocess.DEVNULL, stdout=subprocess.DEVNULL) as process:
            while process.poll() is None:
                total_s = total_mib = 0
                for pid in descendants(process.pid):
                    with contextlib.suppress(OSError):
                        name, own_s, children_s, pss_mib = read_process(pid)
                        total_s += own_s + children_s
                        if name in ignored:
                            ignored_s[pid] = own_s
                        else:
                            total_mib += pss_mib

                self.cpu_s += max(0, total_s - last_total_s)
                self.peak_mib = max(self.peak_mib, total_mib)
                last_total_s = total_s
                time.sleep(INTERVAL_S)

        self.cpu_s -= sum(ignored_s.values())
        self.wall_s = time.monotonic() - began_s
        self.exit_code = process.returncode
