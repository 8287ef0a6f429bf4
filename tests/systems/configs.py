"""Creates adapters from configuration files, for tests that need no cluster."""

import os
import pkgutil
import tempfile
from pathlib import Path
from unittest import mock

from ringleader import description, node, stores, systems
from ringleader.__main__ import find

DATA = Path(__file__).parents[1] / "data"
_MODULES = pkgutil.iter_modules([*systems.__path__, *stores.__path__])
BUILT_IN = {name.replace("_", "-"): find(name) for _, name, _ in _MODULES if name[0] != "_"}

node.NODES[:] = "ABC"  # as for the verb `describe`


def configured(name, *words, files=()):
    """Returns the adapter as the first node would see it.

    `files` maps each value of --config, such as "B:redis.conf", to its text or bytes. It is a
    dictionary, or a list of pairs if a value repeats.
    """
    files = list(files.items() if isinstance(files, dict) else files)
    with tempfile.TemporaryDirectory() as directory:
        copies = [Path(directory, str(number)) for number in range(len(files))]
        for copy, (_, text) in zip(copies, files, strict=True):
            copy.write_bytes(text if isinstance(text, bytes) else text.encode())

        variables = {
            "CONFIG_FILES": "\n".join(map(str, copies)),
            "CONFIG_ARGUMENTS": "\n".join(argument for argument, _ in files),
        }
        with mock.patch.dict(os.environ, variables):
            return BUILT_IN[name](words)


def head_values(system, key):
    """Returns the values of the adapter's `# KEY: VALUE` header lines."""
    lines = description.header(system).splitlines()
    return [line.removeprefix(f"# {key}: ") for line in lines if line.startswith(f"# {key}: ")]


def altered(system):
    """Returns the settings that the verdict names: those whose change is no relocation."""
    changes = (line.split("\t") for key in ("replaced", "dropped") for line in head_values(system, key))
    return {name for reason, _, name in changes if reason not in ("address", "peers", "path", "process")}


def assignment(system, nodes="ABC"):
    """Returns which of these nodes get each file, as in {"redis.conf": "AB"}."""
    lines = (line.split("\t") for line in head_values(system, "assigned"))
    return {file: "".join(one for one in letters if one in nodes) for letters, file in lines}
