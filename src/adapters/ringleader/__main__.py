"""python3 -m ringleader NAME VERB [OPTION...] calls a verb of a shipped system or store."""

import importlib
import importlib.util
import inspect
import sys

from ringleader import System, main


def find(name: str) -> type[System]:
    """Returns the class of a name such as `redis-cluster`."""
    for package in "systems", "stores":
        path = f"ringleader.{package}.{name.replace('-', '_')}"
        if importlib.util.find_spec(path):
            for _, kind in inspect.getmembers(importlib.import_module(path), inspect.isclass):
                if kind.__module__ == path and issubclass(kind, System):
                    return kind
    sys.exit(f"there is no system {name}")


if __name__ == "__main__":
    if len(sys.argv) < 3:
        sys.exit(__doc__)
    main(find(sys.argv[1]), sys.argv[2:])
