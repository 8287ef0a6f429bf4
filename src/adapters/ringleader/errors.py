"""Exceptions and retry helpers.

A *failure* is an exception that a fault can cause: OSError, Failed, or an error of a `Library`. The
verbs' loops tolerate failures. Any other exception is a bug, and ends in a traceback.
"""

import contextlib
import math
import signal
import time
from collections.abc import Callable, Iterator
from typing import NoReturn, ParamSpec, TypeVar

P = ParamSpec("P")
T = TypeVar("T")


class Failed(Exception):
    """A request failed, and may or may not have taken effect."""


class Refused(Failed):
    """A request failed, and certainly had no effect."""


class UsageError(Exception):
    """An option or configuration file is invalid. The message is shown to the user."""


_failures: set[type[Exception]] = {OSError, Failed}


def register_failure(kind: type[Exception]) -> None:
    _failures.add(kind)


def failures() -> tuple[type[Exception], ...]:
    """Returns all failure classes, for `except failures():`."""
    return tuple(_failures)


def error_message(error: BaseException) -> str:
    """Returns the message of `error` as a single line."""
    return " ".join(str(error).split()) or type(error).__name__


def attempt(function: Callable[P, T], *arguments: P.args, **keywords: P.kwargs) -> T | None:
    """Calls `function`, and returns its result, or None on a failure."""
    try:
        return function(*arguments, **keywords)
    except failures():
        return None


def wait_until(
    condition: Callable[[], T], timeout_s: float = math.inf, every_s: float = 0.1
) -> T | None:
    """Returns the first true value of condition(), or None after the timeout.
    A failure counts as false."""
    limit_s = time.monotonic() + timeout_s
    while not (value := attempt(condition)):
        if time.monotonic() > limit_s:
            return None
        time.sleep(every_s)
    return value


class _Alarm(BaseException):
    """Passes through code that catches Exception."""


@contextlib.contextmanager
def time_limit(timeout_s: float) -> Iterator[None]:
    """Raises TimeoutError in code that has no timeout of its own. Only for the main thread."""

    def interrupt(*_: object) -> NoReturn:
        raise _Alarm

    signal.signal(signal.SIGALRM, interrupt)
    signal.setitimer(signal.ITIMER_REAL, timeout_s)
    try:
        yield
    except _Alarm:
        raise TimeoutError from None
    finally:
        signal.setitimer(signal.ITIMER_REAL, 0)
