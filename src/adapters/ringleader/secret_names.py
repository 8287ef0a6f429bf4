"""Recognizes secrets, as secret_names.inc defines them."""

import re
from collections.abc import Iterator
from pathlib import Path

_DEFINITION = Path(__file__).with_suffix(".inc").read_text(encoding="utf-8")
_KINDS: list[tuple[str, str]] = re.findall(r'^X\("(.+)", (\w+)\)', _DEFINITION, re.MULTILINE)
_SECRET_KINDS = ("SECRET", "PASSWORD", "TOKEN", "DIRECTIVE", "LOGIN")

_NAME = re.compile(r"[\w.-]+")
_VALUE = re.compile(
    r"""(?:\s*=>?\s*|\\*["']\s*[:=]\s*|\s*:\s*(?=["'])|(?P<loose>:|\s*(?=["'])))"""
    r"""(?:'+((?:[^'\\]|\\.)+)'|"+((?:[^"\\]|\\.)+)"|['"]*([^\s'"&;]+))"""
)
_NUMBER = re.compile(r"\d{0,20}([,)\]}]|\.?$)")
_URL_PASSWORD = re.compile(r"://[^\s/:\[]*:(?!\d+[/,])((?:(?!://)\S)+)@")


def _kind_of(name: str) -> str:
    letters = re.sub("[-_]", "", name.lower())
    return next((kind for word, kind in _KINDS if letters.endswith(word)), "PUBLIC")


def is_secret_name(name: str) -> bool:
    return _kind_of(name) in _SECRET_KINDS


def secrets_in_text(text: str) -> Iterator[str]:
    yield from _URL_PASSWORD.findall(text)
    for name in _NAME.finditer(text):
        kind = _kind_of(name[0])
        found = _VALUE.match(text, name.end()) if kind in _SECRET_KINDS else None
        if not found or (found["loose"] is not None and kind != "PASSWORD"):
            continue
        value = found[found.lastindex or 0]
        if kind != "TOKEN" or not _NUMBER.match(value):
            yield value
