"""python3 -m ringleader NAME VERB [OPTION...] runs a verb of a built-in system or store.

The NAME `adapter` with the verb `help` prints the reference for this package.
"""

import importlib
import importlib.util
import inspect
import sys

from ringleader import System, main
from ringleader.reference import reference_text


def find(name: str) -> type[System]:
    """Returns the adapter class for a name such as `redis-cluster`."""
    for package in "systems", "stores":
        path = f"ringleader.{package}.{name.replace('-', '_')}"
        if importlib.util.find_spec(path):
            for _, system_class in inspect.getmembers(
                importlib.import_module(path), inspect.isclass
            ):
                if system_class.__module__ == path and issubclass(system_class, System):
                    return system_class
    sys.exit(f"there is no system {name}")


if __name__ == "__main__":
    if len(sys.argv) < 3:
        sys.exit(__doc__)
    if sys.argv[1:] == ["adapter", "help"]:
        print(reference_text())
    else:
        main(find(sys.argv[1]), sys.argv[2:])
