"""Parses brace-nested settings: Vault's HCL 1, the NATS format, and JSON."""

import json
import re
from collections.abc import Iterator
from typing import Any

from ringleader.config import ConfigFile
from ringleader.errors import UsageError

_GAP = re.compile(r"(?:[\s,;]|#.*|//.*|/\*[\s\S]*?\*/)*")
_STRING = r""""(?:[^"\\]|\\.)*"|'[^']*'"""
_NAME = re.compile(rf"""{_STRING}|[^\s:=,;{{}}\[\]"']+""")
_LABEL = re.compile(r'[ \t]*("[^"\n]*"|[\w-]+)(?=\s*\{)')
_ASSIGNMENT = re.compile(r"\s*[:=]?")
_SCALAR = re.compile(rf"""{_STRING}|[^\s,;}}\]"'][^\s,;}}\]]*""")
_HEREDOC = re.compile(r"<<-?(\w+)\n(.*?\n)\s*\1\b", re.DOTALL)
_TOKEN = re.compile(
    r"""#.*|(?<!:)//.*|/\*[\s\S]*?\*/|"(?:[^"\\\n]|\\.)*"|'.*?'|[{}\[\],;\n]|[\w$.-]+"""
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
        return self._file.error(problem, self._file.text.count("\n", 0, self._position) + 1)

    def _consume(self, pattern: re.Pattern[str]) -> re.Match[str] | None:
        if match := pattern.match(self._file.text, self._position):
            self._position = match.end()
        return match

    def _accept(self, sign: str) -> bool:
        """Consumes `sign` if it is next. "" matches the end of the file."""
        self._consume(_GAP)
        is_next = self._file.text[self._position : self._position + 1] == sign
        self._position += len(sign) * is_next
        return is_next

    def _word(self, pattern: re.Pattern[str], expected: str) -> str:
        if not (match := self._consume(pattern)):
            raise self._error(f"expected {expected}")
        if match[0][0] != '"':
            return match[0][1:-1] if match[0][0] == "'" else Bare(match[0])

        try:
            return str(json.loads(match[0], strict=False))
        except ValueError:
            raise self._error("this string has an unknown escape") from None

    def _value(self) -> Any:
        if self._accept("{"):
            return self._block("}")
        if self._accept("["):
            values = []
            while not self._accept("]"):
                values.append(self._value())
            return values

        heredoc = self._consume(_HEREDOC)
        return heredoc[2] if heredoc else self._word(_SCALAR, "a value")

    def _block(self, end: str) -> Block:
        block = Block()
        while not self._accept(end):
            name = self._word(_NAME, "the name of a setting" + (f", or {end}" if end else ""))
            label = self._consume(_LABEL)
            self._consume(_ASSIGNMENT)
            value = self._value()
            block.append((name, Block([(label[1].strip('"'), value)]) if label else value))
        return block

    def parse(self) -> Block:
        in_braces = self._block("}") if self._accept("{") else []
        return Block(in_braces + self._block(""))


def _top_level_names(text: str) -> Iterator[str]:
    """Yields the top-level names. Unlike the parser, tolerates syntax errors."""
    depth, expects_name = 0, True
    for token in _TOKEN.findall(re.sub(r"\A\s*\{", "", text)):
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
    names = [name for name in _top_level_names(file.text) if f"${name}" not in file.text]
    known = [name for name in names if re.fullmatch(common, name, re.IGNORECASE)]
    others = [name for name in names if name not in known and not name.isupper()]
    has_distinctive = any(re.fullmatch(distinctive, name, re.IGNORECASE) for name in names)
    return (has_distinctive or len(known) > len(others)) and not _YAML_SECTION.search(file.text)


def parse_blocks(file: ConfigFile) -> Block:
    try:
        return _Parser(file).parse()
    except RecursionError:
        raise file.error("its blocks are nested too deeply") from None
