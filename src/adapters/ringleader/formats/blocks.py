"""Parses brace-nested settings: Vault's HCL 1, the NATS format, and JSON."""

import json
import re
from collections.abc import Iterator
from functools import cache
from typing import Any

from ringleader.config import ConfigFile
from ringleader.errors import UsageError
from ringleader.user_files import MAX_DEPTH, check_depth, line_at

_GAP = re.compile(r"(?:[\s,;]|#.*|//.*|/\*[\s\S]*?\*/)*")
_STRING = r""""(?:[^"\\]|\\.)*"|'[^']*'"""
_NAME = re.compile(rf"""{_STRING}|[^\s:=,;{{}}\[\]"']+""")
_LABEL = re.compile(r'[ \t]*("[^"\n]*"|[\w-]+)(?=\s*\{)')
_ASSIGNMENT = re.compile(r"\s*[:=]?")
_SCALAR = re.compile(rf"""{_STRING}|[^\s,;}}\]"'][^\s,;}}\]]*""")
_HEREDOC = re.compile(r"<<-?(\w+)[ \t]*\n(?:(.*?\n)[ \t]*\1\b)?", re.DOTALL)
_TOKEN = re.compile(
    r"""#.*|(?<!:)//.*|(?<![\w.])/\*[\s\S]*?(?:\*/|\Z)|"(?:[^"\\\n]|\\.)*"?|'.*?'"""
    r"|[{}\[\],;\n]|[\w$.-]+"
)
_YAML_SECTION = re.compile(r"^[\w.-]+:[ \t]*\n(\s*#.*\n)*\s*(- |[\w.-]+:)", re.MULTILINE)


class Bare(str):
    """An unquoted value, such as 8GB, true or $NAME."""


class Block(list[tuple[str, Any]]):
    """Pairs of a name, which may repeat, and a Block, list or str. `name "label" { ... }` is
    equivalent to `name { label { ... } }`."""


class _Parser:
    def __init__(self, file: ConfigFile) -> None:
        self._file = file
        self._position = 0

    def _error(self, problem: str) -> UsageError:
        return self._file.error(problem, line_at(self._file.text, self._position))

    def _consume(self, pattern: re.Pattern[str]) -> re.Match[str] | None:
        if match := pattern.match(self._file.text, self._position):
            self._position = match.end()
        return match

    def _accept(self, sign: str) -> bool:
        """Consumes `sign` if it is next. "" matches the end of the file."""
        self._consume(_GAP)
        if self._file.text.startswith("/*", self._position):
            raise self._error("this comment is not closed")
        is_next = self._file.text[self._position : self._position + 1] == sign
        self._position += len(sign) * is_next
        return is_next

    def _word(self, pattern: re.Pattern[str], expected: str) -> str:
        if not (match := self._consume(pattern)):
            is_quote = self._file.text.startswith(("'", '"'), self._position)
            raise self._error("this quote is not closed" if is_quote else f"expected {expected}")
        if match[0][0] != '"':
            return match[0][1:-1] if match[0][0] == "'" else Bare(match[0])

        try:
            return str(json.loads(match[0], strict=False).encode().decode())  # no lone surrogate
        except ValueError:
            raise self._error("this string has an invalid escape") from None

    def _value(self, depth: int) -> Any:
        """`depth` counts the blocks and lists around the value."""
        sign = next((sign for sign in "{[" if self._accept(sign)), "")
        if sign and depth >= MAX_DEPTH:
            check_depth(self._file.name, depth + 1, line_at(self._file.text, self._position))
        if sign == "{":
            return self._block("}", depth + 1)
        if sign == "[":
            values = []
            while not self._accept("]"):
                values.append(self._value(depth + 1))
            return values

        if not (heredoc := self._consume(_HEREDOC)):
            return self._word(_SCALAR, "a value")
        if heredoc[2] is None:
            self._position = heredoc.start()
            raise self._error("this heredoc is not closed")
        return heredoc[2]

    def _block(self, end: str, depth: int = 1) -> Block:
        block = Block()
        while not self._accept(end):
            name = self._word(_NAME, "the name of a setting" + (f", or {end}" if end else ""))
            label = self._consume(_LABEL)
            self._consume(_ASSIGNMENT)
            value = self._value(depth + bool(label))
            block.append((name, Block([(label[1].strip('"'), value)]) if label else value))
        return block

    def parse(self) -> Block:
        in_braces = self._block("}") if self._accept("{") else []
        return Block(in_braces + self._block(""))


def _top_level_names(text: str) -> Iterator[str]:
    """Yields the top-level names. Unlike the parser, tolerates syntax errors."""
    depth, expects_name = 0, True
    for token in _TOKEN.findall(_GAP.sub("", text, count=1).removeprefix("{")):
        depth += (token in "{[") - (token in "}]")
        if token in ("\n", ",", ";", "}"):
            expects_name = True
        elif token[0] not in "#/":
            if expects_name and depth == 0 and token not in "{[]":
                yield token.strip("\"'")
            expects_name = False


def has_settings(file: ConfigFile, distinctive: str, common: str) -> bool:
    """Returns true if a top-level name matches the regular expression `distinctive`, or most match
    `common`. Variables are ignored."""
    variables = set(re.findall(r"\$([\w-]+)", file.text))
    names = [name for name in _top_level_names(file.text) if name not in variables]
    is_known = re.compile(common, re.IGNORECASE).fullmatch
    known = list(filter(is_known, names))
    others = [name for name in names if not is_known(name) and not name.isupper()]
    has_distinctive = any(re.fullmatch(distinctive, name, re.IGNORECASE) for name in names)
    return (has_distinctive or len(known) > len(others)) and not _YAML_SECTION.search(file.text)


@cache
def parse_blocks(file: ConfigFile) -> Block:
    """The result is cached, and must not be modified."""
    return _Parser(file).parse()
