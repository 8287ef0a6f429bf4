"""Generates the help text of a system, and the subclass that `ringleader new` writes."""

import inspect
import textwrap
from collections.abc import Mapping

from ringleader.description import file_kinds, node_kinds, target_of
from ringleader.system import System

_WIDTH = 100

_SUBCLASS = '''#!/usr/bin/env python3
"""ringleader survey -- ./THIS-FILE"""

from ringleader import action, main
from ringleader.node import NODE
from {module} import {name}


class My{name}({name}):
    """Any attribute or method of {name} can be overridden here."""

    title = "My {title}"

    # Settings and options, as on the command line. A whole file is given with --config.
    settings = {{}}

    @action
    def greet(self) -> str:
        """A scenario runs this on a node with `call greet A`."""
        return f"{{NODE}} runs {{self.version()}}"


if __name__ == "__main__":
    main(My{name})
'''


def _table(heading: str, rows: Mapping[str, str]) -> str:
    width = min(max(map(len, rows)) + 6, 32)
    lines = (
        textwrap.fill(
            " ".join(text.split()) or "-",
            _WIDTH,
            initial_indent=f"    {name}  ".ljust(width),
            subsequent_indent=" " * width,
            break_on_hyphens=False,
        )
        for name, text in rows.items()
    )
    return "\n".join([heading, *lines])


def help_text(system: System) -> str:
    driver = system.driver if isinstance(system.driver, str) else system.driver.title
    facts = {
        "install": system.install,
        "--config": ", ".join(file_kinds(system, bool(system.proxy))),
        "--app gets": " ".join({**system.variables(), **system.cluster_variables()}),
        "--set kinds": ", ".join(node_kinds(system)),
        "our client": driver and f"{driver}, with a timeout of {system.client_timeout_s:g} s",
    }
    options = {
        f"{option.name}={'|'.join(option.choices) or option.default or '...'}": option.help
        for option in system.options()
    }
    endings = {"none": "", "optional": " [TARGET]", "required": " TARGET"}
    actions = {
        name + endings[target_of(action)]: (inspect.getdoc(action) or "").partition("\n\n")[0]
        for name, action in system.actions().items()
    }

    tables = {
        "In short:": {name: text for name, text in facts.items() if text},
        "Options, each with its default first:": options,
        "Actions:": actions,
    }
    parts = (_table(heading, rows) for heading, rows in tables.items() if rows)
    return "\n\n".join([inspect.getdoc(type(system)) or system.title, *parts])


def subclass(system: System) -> str:
    """Returns the file that `ringleader new` writes."""
    system_class = type(system)
    return _SUBCLASS.format(
        module=system_class.__module__, name=system_class.__name__, title=system.title
    )
