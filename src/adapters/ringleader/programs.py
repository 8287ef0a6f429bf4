"""The options `programs` and `upgrade-to`, which choose the release that a node runs."""

import os
import re
import shutil
from collections.abc import Sequence
from pathlib import Path

from ringleader.errors import UsageError
from ringleader.node import NODE, Marker

_INSTALLED_PATH = os.getenv("PATH", "")
_SUBFOLDERS = ("", "bin", "sbin")

UPGRADED = Marker(f"upgraded-{NODE}")  # this node starts the programs of `upgrade-to`


def find_folders(option: str, value: str, names: Sequence[str]) -> list[Path]:
    """Returns the absolute folders that an option's value stands for, which is a list like PATH.
    Raises UsageError unless each entry, or its bin or sbin, holds one of the programs. Their names
    may have wildcards."""
    folders = []
    for entry in value.split(":"):
        root = Path(os.path.abspath(os.path.expanduser(entry)))
        if not names:
            raise UsageError(f"invalid option {option}: the system sets no `program_names`")
        if not entry or not root.is_dir():
            raise UsageError(f"invalid option {option}={entry}: there is no such folder")

        candidates = (root / subfolder for subfolder in _SUBFOLDERS)
        found = [item for item in candidates if any(contains_program(item, name) for name in names)]
        if not found:
            expected = " or ".join(names)
            raise UsageError(f"invalid option {option}={entry}: there is no {expected} in it")
        folders += found
    return folders


def contains_program(folder: Path, name: str) -> bool:
    """Tells whether a folder has a program, or a jar, that would be used in place of another."""
    files = filter(Path.is_file, folder.glob(name))
    return any(file.suffix == ".jar" or os.access(file, os.X_OK) for file in files)


def find_selected(name: str) -> Path | None:
    """Returns a program only if a folder of put_on_path() has it, and never an installed one."""
    path = shutil.which(name, path=os.environ["PATH"].removesuffix(_INSTALLED_PATH).rstrip(":"))
    return Path(path) if path else None


def require_next_minor(old: str, new: str) -> None:
    """A check_upgrade() for servers that work only beside the minor release before their own."""
    before, after = ([*map(int, re.findall(r"\d+", version)[:2])] for version in (old, new))
    if after < before:
        raise UsageError(f"{new} is older than {old}, and a downgrade needs more than a restart")
    if after[0] == before[0] and after[1] > before[1] + 1:
        raise UsageError(f"{old} cannot go straight to {new}: no minor release may be skipped")


def put_on_path(folders: Sequence[Path]) -> None:
    """Makes these folders come before the installed programs, for this process and its children."""
    os.environ["PATH"] = ":".join([*map(str, folders), _INSTALLED_PATH])
