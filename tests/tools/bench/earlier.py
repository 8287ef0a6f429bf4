"""Builds an earlier commit, for comparisons in one run."""

import os
import subprocess
from pathlib import Path


def build_commit(commit):
    """Returns the program of that commit, built with its default flags."""
    directory = Path(f"build/baseline-{commit}").resolve()
    if not (directory / "Makefile").exists():
        archive = subprocess.check_output(["git", "archive", commit])
        directory.mkdir(parents=True, exist_ok=True)
        subprocess.run(["tar", "-x"], input=archive, cwd=directory, check=True)

    environment = {name: os.environ[name] for name in ("PATH", "HOME", "CC") if name in os.environ}
    subprocess.check_output(["make", f"-j{os.cpu_count()}"], cwd=directory, env=environment)
    return directory / "build/ringleader"
