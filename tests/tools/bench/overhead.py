"""overhead.py [--each] SERVER SECONDS COMMAND...: what a command costs beside the servers it runs.

After SECONDS it adds up the CPU time and the proportional set size (PSS) of the command and all its
descendants. It prints seconds and MB of all but the processes named SERVER, and then those of the
servers. Processes that have ended count for their parent. --each lists all processes on stderr.
"""
import os
import subprocess
import sys
import time
from pathlib import Path


def measure(pid):
    """Yields the name, CPU seconds, MB and command line of a process and of each descendant."""
    folder = Path(f"/proc/{pid}")
    try:
        name, _, fields = (folder / "stat").read_text().partition("(")[2].rpartition(")")
        threads = list((folder / "task").iterdir())
        own_s = sum(int((one / "schedstat").read_text().split()[0]) for one in threads) / 1e9
        reaped_s = sum(map(int, fields.split()[13:15])) / os.sysconf("SC_CLK_TCK")
        pss_kb = int((folder / "smaps_rollup").read_text().partition("Pss:")[2].split()[0])
        words = (folder / "cmdline").read_text().replace("\0", " ")
        children = [child for one in threads for child in (one / "children").read_text().split()]
    except (FileNotFoundError, ProcessLookupError):
        return

    yield name, own_s + reaped_s, pss_kb / 1024, words
    for child in children:
        yield from measure(child)


def main():
    lists_each = sys.argv[1] == "--each"
    server, seconds, *command = sys.argv[1 + lists_each:]
    with subprocess.Popen(command, stdout=subprocess.DEVNULL) as run:
        time.sleep(float(seconds))
        processes = list(measure(run.pid))

    servers = [one for one in processes if one[0] == server]
    others = [one for one in processes if one[0] != server]
    if run.returncode != 0 or not servers:
        sys.exit(f"the run has ended with {run.returncode}, and had {len(servers)} servers")

    for name, cpu_s, pss_mb, words in processes if lists_each else ():
        print(f"{cpu_s:6.3f} s {pss_mb:5.1f} MB  {name:16}{words[-40:]!r}", file=sys.stderr)
    print(*(f"{sum(one[1] for one in group):.3f} {sum(one[2] for one in group):.1f}"
            for group in (others, servers)))


main()
