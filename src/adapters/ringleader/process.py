"""Finds and runs external programs."""

import os
import pwd
import shlex
import shutil
import subprocess
import sys
from collections.abc import Sequence
from pathlib import Path
from typing import Any

from ringleader.errors import Failed
from ringleader.node import write_lines

Command = Sequence[str | Path]
Process = subprocess.Popen[str]


def run_program(*command: str | Path, reason: str = "", **keywords: Any) -> str:
    """Runs a program, and returns its combined stdout and stderr. On an error, raises Failed with
    the first line that contains `reason`, or else the last line. `keywords` go to
    subprocess.run()."""
    done = subprocess.run(
        command,
        stdout=subprocess.PIPE,
        stderr=subprocess.STDOUT,
        text=True,
        errors="replace",
        **keywords,
    )
    if done.returncode == 0:
        return str(done.stdout)

    lines = done.stdout.strip().splitlines() or [f"{command[0]} exits with {done.returncode}"]
    raise Failed(next((line for line in lines if reason and reason in line), lines[-1]))


def require_program(program: str) -> Path:
    """Returns the real path of a program on the PATH, or raises Failed."""
    if not (path := shutil.which(program)):
        raise Failed(f"{program} is missing")
    return Path(path).resolve()


def unprivileged_prefix() -> list[str]:
    """Returns a command prefix for programs that refuse to run as root, or [] if not root. It maps
    root to `nobody` in a user namespace, which preserves file ownership."""
    if os.getuid() != 0:
        return []
    entry = pwd.getpwnam("nobody")
    return ["unshare", f"--map-user={entry.pw_uid}", f"--map-group={entry.pw_gid}"]


def write_launcher(path: Path, module: str) -> None:
    """Writes a shell script that runs a module of this package."""
    directory = shlex.quote(str(Path(__file__).parents[1]))
    python = shlex.join([sys.executable, "-m", module])
    write_lines(path, ["#!/bin/sh", f'cd {directory} && exec {python} "$@"'])
    path.chmod(0o755)
