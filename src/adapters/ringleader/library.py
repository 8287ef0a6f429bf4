"""Drivers and parsers that need not be installed."""

import gc
import importlib
import importlib.util
from functools import cached_property
from operator import attrgetter
from pathlib import Path
from types import ModuleType
from typing import Any

from ringleader.errors import register_failure


class Library:
    """Stands for a module, which is imported when one of its attributes is first used. So a system
    can describe itself, and say what to install, on a machine that lacks its driver.

    `errors` names the module's exceptions that count as failures, as in "exceptions.AMQPError".
    `title` is the name by which people know it, if that is not the module's."""

    def __init__(self, module: str, *, errors: tuple[str, ...] = (), title: str = "") -> None:
        self._name = module
        self._errors = errors
        self.package = module.partition(".")[0]
        self.title = title or self.package

    def is_installed(self) -> bool:
        return importlib.util.find_spec(self.package) is not None

    def installed_version(self) -> str:
        """Returns "" if it is unknown. An import can take seconds, and is the last resort."""
        if not (spec := importlib.util.find_spec(self.package)):
            return ""
        for record in Path(spec.origin or "/").parent.parent.glob(f"{self.package}-[0-9]*-info"):
            return record.stem.split("-")[1]
        return str(getattr(self.module, "__version__", "")).partition(" ")[0]

    @cached_property
    def module(self) -> ModuleType:
        # A run starts dozens of short processes. Scanning a driver's objects, which all stay
        # alive, would take a fifth of their CPU time.
        gc.disable()
        try:
            module = importlib.import_module(self._name)
            gc.freeze()
        finally:
            gc.enable()

        for name in self._errors:
            register_failure(attrgetter(name)(module))
        return module

    def __getattr__(self, name: str) -> Any:
        if name.startswith("__"):  # introspection must not import it
            raise AttributeError(name)
        return getattr(self.module, name)
