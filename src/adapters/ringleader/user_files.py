"""Reads the user's files, and has the limits that all their parsers share.

`name` is always the file's name in messages. The manual's page `limits` states each limit.
"""

import re
from pathlib import Path

from ringleader.errors import UsageError

MAX_EXPANDED_MIB = 1  # as for the file itself, so a small file costs no more than the largest
MAX_DEPTH = 32
MAX_INCLUDES = 1000
MAX_NAME_LENGTH = 1000  # each setting's name repeats those of its sections
MAX_LINE_KIB = 64
MAX_DIGITS = 300  # more would overflow a float

_LONG_LINE = re.compile(rf"^.{{{(MAX_LINE_KIB << 10) + 1}}}", re.MULTILINE)
_LONG_NUMBER = re.compile(rf"(?<![\d:_])\d(?:[:_]*\d){{{MAX_DIGITS}}}")


def file_error(name: str, problem: str, line: int = 0) -> UsageError:
    return UsageError(f"{name}:{line}: {problem}" if line else f"{name}: {problem}")


def line_at(text: str, position: int) -> int:
    return text.count("\n", 0, position) + 1


def read_text(path: str, name: str) -> str:
    """Returns a file's text, without a byte order mark, and with LF for CRLF."""
    try:
        text = Path(path).read_text("utf-8-sig")
    except OSError as error:
        raise file_error(name, str(error.strerror)) from None
    except UnicodeDecodeError as error:
        line = error.object.count(b"\n", 0, error.start) + 1
    else:
        if "\0" not in text:
            return text
        line = line_at(text, text.index("\0"))
    raise file_error(name, "this is not UTF-8 text; save the file as UTF-8", line)


def check_lines(name: str, text: str) -> None:
    for pattern, problem in (
        (_LONG_LINE, f"this line is longer than {MAX_LINE_KIB} KiB"),
        (_LONG_NUMBER, f"a number has more than {MAX_DIGITS} digits"),
    ):
        if found := pattern.search(text):
            raise file_error(name, problem, line_at(text, found.start()))


def check_depth(name: str, depth: int, line: int = 0) -> None:
    if depth > MAX_DEPTH:
        raise file_error(name, f"this is nested more than {MAX_DEPTH} levels deep", line)


def check_name(name: str, length: int, line: int = 0) -> None:
    if length > MAX_NAME_LENGTH:
        problem = f"a name, with those of its sections, exceeds {MAX_NAME_LENGTH:,} characters"
        raise file_error(name, problem, line)


def check_expansion(name: str, length: int, expanded: str, line: int = 0) -> None:
    """`length` is that of the text after replacing what `expanded` names, such as "aliases"."""
    if length > MAX_EXPANDED_MIB << 20:
        problem = f"with its {expanded} expanded, the file exceeds {MAX_EXPANDED_MIB} MiB"
        raise file_error(name, problem, line)


def check_tree(name: str, tree: object, expanded: str = "variables") -> None:
    """Applies the limits to parsed settings. Their parts may be shared, so this stops early."""
    length = 0
    pending = [(tree, 1, 0)]
    while pending:
        value, depth, name_length = pending.pop()
        check_name(name, name_length)
        if isinstance(value, dict):
            keys = [len(str(key)) + 1 for key in value]
            items = zip(value.values(), keys, strict=True)
            pending += [(item, depth + 1, name_length + key) for item, key in items]
            length += sum(keys)
        elif isinstance(value, list | tuple):
            pending += [(item, depth + 1, name_length) for item in value]
            length += len(value)
        else:
            length += len(str(value))
            depth = 0
        check_depth(name, depth)
        check_expansion(name, length, expanded)
