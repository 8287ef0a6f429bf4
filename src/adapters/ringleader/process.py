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
from ringleader.node import RUN_DIR, log_path, write_lines

Command = Sequence[str | Path]
Process = subprocess.Popen[str]

WRAPPER_DIR = RUN_DIR / "wrappers"  # first on the PATH of `ringleader exec`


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


def spawn_logged(command: Command, log_name: str) -> Process:
    """Starts a helper that a shutdown's SIGTERM does not reach. Its output goes to
    log_path(log_name), or to the node's own log if there is no such file or name."""
    if not (path := log_name and log_path(log_name)):
        return subprocess.Popen(command, start_new_session=True, text=True)
    with open(path, "ab") as file:
        return subprocess.Popen(
            command, start_new_session=True, text=True, stdout=file, stderr=file
        )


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


def _write_script(path: Path, command: str) -> None:
    write_lines(path, ["#!/bin/sh", f'{command} "$@"'])
    path.chmod(0o755)


def write_launcher(path: Path, module: str) -> None:
    """Writes a shell script that runs a module of this package."""
    directory = shlex.quote(str(Path(__file__).parents[1]))
    python = shlex.join([sys.executable, "-m", module])
    _write_script(path, f"cd {directory} && exec {python}")


def add_wrapper(program: str, flags: Sequence[str], prefix: Sequence[str] = ()) -> None:
    """Makes `ringleader exec` run a program as `PREFIX PROGRAM FLAGS`, followed by the user's
    arguments. `program` is a name on the PATH, or a path. Does nothing if it is not installed."""
    if path := shutil.which(program):
        WRAPPER_DIR.mkdir(exist_ok=True)
        _write_script(WRAPPER_DIR / Path(path).name, f"exec {shlex.join([*prefix, path, *flags])}")
