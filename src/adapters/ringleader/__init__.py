"""Adapters for the real systems that ringleader tests.

Each adapter subclasses `System`. ringleader calls it with verbs, such as `start`, `state` or
`write`, in a node's sandbox. `ringleader help adapter` is the reference, and
`ringleader new adapter mine.py` writes a template.
"""

import sys

from ringleader import removed
from ringleader.client import Client
from ringleader.errors import Failed, Refused, UsageError
from ringleader.library import Library
from ringleader.options import Option
from ringleader.system import Advice, Cost, Role, System, action
from ringleader.verbs import main

sys.excepthook = removed.report_uncaught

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
