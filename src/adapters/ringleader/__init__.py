"""Starts, watches and uses the real systems that ringleader tests.

Each system is a subclass of `System`. ringleader runs one process for each of its verbs, such as
`start`, `state` and `write`, inside the sandbox of a node. `ringleader help embedded` has the
contract, and `ringleader new mine.py -- redis` writes a subclass to begin with.
"""

from ringleader.client import Client
from ringleader.errors import Failed, Refused, UsageError
from ringleader.library import Library
from ringleader.options import Option
from ringleader.system import Advice, Cost, Role, System, action
from ringleader.verbs import main

__all__ = [
    "Client",
    "Cost",
    "Failed",
    "Library",
    "Option",
    "Refused",
    "Advice",
    "Role",
    "System",
    "UsageError",
    "action",
    "main",
]
