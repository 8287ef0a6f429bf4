"""Lazy imports of optional drivers and parsers."""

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
    """A module that is imported on first use, so that an adapter can describe itself and print
    installation advice without its driver.

    `errors` names the module's exceptions that count as failures, as in "exceptions.AMQPError".
    `title` is the display name, if it differs from the module's."""

    def __init__(self, module: str, *, errors: tuple[str, ...] = (), title: str = "") -> None:
        self._name = module
        self._errors = errors
        self.package = module.partition(".")[0]
        self.title = title or self.package

    def is_installed(self) -> bool:
        """Returns true if the package exists, without importing it."""
        return importlib.util.find_spec(self.package) is not None

    def installed_version(self) -> str:
        """Returns the version, or "". Imports only as a last resort, which can take seconds."""
        if not (spec := importlib.util.find_spec(self.package)):
            return ""
        for record in Path(spec.origin or "/").parent.parent.glob(f"{self.package}-[0-9]*-info"):
            return record.stem.split("-")[1]
        return str(getattr(self.module, "__version__", "")).partition(" ")[0]

    @cached_property
    def module(self) -> ModuleType:
        """Imports the module. Its attributes are also available on this object."""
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
