"""Implements the options `programs` and `upgrade-to`, which select a node's release."""

import os
import re
import shutil
from collections.abc import Sequence
from pathlib import Path

from ringleader.errors import UsageError
from ringleader.node import NODE, Marker

_INSTALLED_PATH = os.getenv("PATH", "")
_SUBDIRECTORIES = ("", "bin", "sbin")

UPGRADED = Marker(f"upgraded-{NODE}")  # the node runs the `upgrade-to` programs


def find_dirs(option: str, value: str, names: Sequence[str]) -> list[Path]:
    """Resolves a PATH-like option value to absolute directories. Raises UsageError unless each
    entry, or its bin or sbin, contains a program that matches one of the globs in `names`."""
    directories = []
    for entry in value.split(":"):
        root = Path(os.path.abspath(os.path.expanduser(entry)))
        if not names:
            raise UsageError(f"invalid option {option}: the system sets no `program_names`")
        if not entry or not root.is_dir():
            raise UsageError(f"invalid option {option}={entry}: there is no such directory")

        candidates = (root / subdirectory for subdirectory in _SUBDIRECTORIES)
        found = [item for item in candidates if any(contains_program(item, name) for name in names)]
        if not found:
            expected = " or ".join(names)
            raise UsageError(f"invalid option {option}={entry}: there is no {expected} in it")
        directories += found
    return directories


def contains_program(directory: Path, name: str) -> bool:
    """Returns true if `directory` has an executable or jar that matches `name`."""
    files = filter(Path.is_file, directory.glob(name))
    return any(file.suffix == ".jar" or os.access(file, os.X_OK) for file in files)


def find_selected(name: str) -> Path | None:
    """Looks up a program only in the directories passed to put_on_path()."""
    path = shutil.which(name, path=os.environ["PATH"].removesuffix(_INSTALLED_PATH).rstrip(":"))
    return Path(path) if path else None


def require_next_minor(old: str, new: str) -> None:
    """Implements check_upgrade() for servers that must upgrade one minor release at a time."""
    before, after = ([*map(int, re.findall(r"\d+", version)[:2])] for version in (old, new))
    if after < before:
        raise UsageError(f"{new} is older than {old}, and a downgrade needs more than a restart")
    if after[0] == before[0] and after[1] > before[1] + 1:
        raise UsageError(f"{old} cannot go straight to {new}: no minor release may be skipped")


def put_on_path(directories: Sequence[Path]) -> None:
    """Prepends `directories` to the original PATH, for this process and its children."""
    os.environ["PATH"] = ":".join([*map(str, directories), _INSTALLED_PATH])
