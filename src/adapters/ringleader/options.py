"""Parses the arguments after a system's name on the command line."""

from collections.abc import Iterable
from typing import Any, Generic, Protocol, TypeVar

from ringleader.errors import UsageError

T = TypeVar("T", bool, int, str)


class _HasOptions(Protocol):
    option_values: dict[str, Any]


class Option(Generic[T]):
    """Declares a NAME=VALUE option as a class attribute of a system, for choices that no
    configuration file covers. On an instance, the attribute is the value, with the default's type.

    `name` defaults to the attribute's name with dashes. `choices` lists the allowed values other
    than the default."""

    def __init__(
        self, default: T, help: str, *, choices: Iterable[str] = (), name: str = ""
    ) -> None:
        self.default: T = default
        self.help = help
        self.name = name
        self.choices: tuple[str, ...] = (str(default), *choices) if choices else ()
        if isinstance(default, bool):
            self.choices = ("yes", "no") if default else ("no", "yes")

    def __set_name__(self, owner: type, attribute: str) -> None:
        self.name = self.name or attribute.replace("_", "-")

    def __get__(self, system: _HasOptions, owner: type) -> T:
        value: T = getattr(system, "option_values", {}).get(self.name, self.default)
        return value

    def parse(self, text: str) -> bool | int | str:
        """Returns the value for `text`, or raises UsageError."""
        if self.choices and text not in self.choices:
            expected = ", ".join(self.choices)
            raise UsageError(f"invalid option {self.name}={text}: the value is one of {expected}")
        if isinstance(self.default, bool):
            return text == "yes"
        if isinstance(self.default, str):
            return text

        if not text.isdecimal():
            raise UsageError(f"invalid option {self.name}={text}: the value must be a whole number")
        return int(text)


def parse_words(words: Iterable[str]) -> dict[str, str]:
    """Returns the values by name. Understands `name=value`, `--name=value` and `--name value`.
    Further numbers belong to the value, as in `--save 60 1`. A flag has the value ""."""
    groups: list[list[str]] = []
    for word in words:
        is_value = groups and (word.isdecimal() or len(groups[-1]) == 1)
        if is_value and not word.startswith("--") and "=" not in word:
            groups[-1].append(word)
        else:
            groups.append(word.lstrip("-").split("=", 1))

    return {name: " ".join(values) for name, *values in groups}


def parse_flags(words: Iterable[str]) -> dict[str, str]:
    """Parses like parse_words(), but a bare flag is "true", as in Go programs."""
    return {name: value or "true" for name, value in parse_words(words).items()}
