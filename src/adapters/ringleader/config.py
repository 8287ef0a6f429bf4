"""The user's configuration files, and the record of what was changed in them.

A system parses its files, and asks `ConfigFile.keeps()` about each setting. A server is then given,
with the later winning: our defaults, what was kept, the command line, and what ties it to its node.
"""

import os
import re
from collections.abc import Iterator, Mapping, Sequence
from copy import deepcopy
from dataclasses import dataclass, field
from enum import Enum
from fnmatch import fnmatchcase
from functools import cache
from pathlib import Path
from typing import Any

from ringleader.errors import UsageError
from ringleader.library import Library
from ringleader.node import LETTERS
from ringleader.settings import Tree

yaml = Library("yaml", title="PyYAML")

_SECRET_NAME = re.compile(
    r"((?<!by)(?<!pg)pass|passwd|password|passphrase|secret|(?<!totem\.)token|cookie|credentials"
    r"|(secret|access|api|account|private)[-_]?key|(master|primary|sst_)auth)$",
    re.IGNORECASE,
)
_SECRET_IN_VALUE = re.compile(
    r"""(?:password|secret|token)\s*=\s*(?:'+((?:[^'\\]|\\.)+)'|"+((?:[^"\\]|\\.)+)"|"""
    r"""['"]*([^\s'"&;]+))|://[^\s/:@]*:([^\s@]+)@""",
    re.IGNORECASE,
)
# {{ GetPrivateIP }} and its like are no placeholders: HashiCorp's servers read them.
_PLACEHOLDER = re.compile(
    r"^[^#;\n]*?(\{\{[-\s.$]*(?!Get[A-Z])\w.*\}\}|\{%.*%\}|<%.*%>)", re.MULTILINE
)
_COMMON_HOST = re.compile(r"(^|//)(\*|0\.0\.0\.0|localhost|127\.0\.0\.1|\[?::[1*]?]?)?(:\d+)?/?$")


class Reason(Enum):
    """Why a setting cannot stay as it is."""

    ADDRESS = "address"
    PEERS = "peers"
    PATH = "path"
    CERTIFICATE = "certificate"
    COMMAND = "command"
    PROCESS = "process"  # how the server is run: as a daemon, its user, log and sizes
    ACCESS = "access"  # it would lock our clients or nodes out
    SERVICE = "service"  # one beside the cluster, as for mail or metrics
    INSTALLED = "installed"  # it needs a plugin, a locale or the like
    UNSET = "unset"  # see System.list_defaults()


@dataclass(frozen=True)
class Rules:
    """The settings of one kind of file that tie it to the user's machines. They are given as
    shell patterns with blanks between them, and case does not count. Nested names have dots.
    A setting that is only obsolete has no place here: it is for the server to refuse it."""

    replaced: Mapping[Reason, str] = field(default_factory=dict)  # the system gives its own value
    dropped: Mapping[Reason, str] = field(default_factory=dict)  # unless `replaced` has them
    secrets: str = ""  # those whose names do not show it, as `password` and `token` do


@dataclass(frozen=True)
class Change:
    name: str
    reason: Reason
    is_replaced: bool  # otherwise it is left out


def _matches(name: str, patterns: str) -> bool:
    return any(fnmatchcase(name.lower(), pattern) for pattern in patterns.lower().split())


def find_secrets(name: str, value: object, patterns: str = "") -> list[str]:
    """Returns the passwords and keys in a setting, at any depth."""
    if isinstance(value, Mapping):
        parts = (find_secrets(f"{name}.{key}", item, patterns) for key, item in value.items())
        return [secret for part in parts for secret in part]
    if isinstance(value, list):
        return [secret for item in value for secret in find_secrets(name, item, patterns)]
    if value is None or isinstance(value, bool):
        return []

    if _SECRET_NAME.search(name) or _matches(name, patterns):
        return str(value).strip("'\"").splitlines()
    return ["".join(groups) for groups in _SECRET_IN_VALUE.findall(str(value))]


@cache
def _load_yaml(text: str) -> Any:
    """A file is inspected several times, and PyYAML is slow."""
    return yaml.safe_load(text)


@dataclass(eq=False)
class ConfigFile:
    """One file of --config."""

    name: str  # for messages: the last part of its path, unless another file has the same
    text: str
    runs_commands: bool = False  # the user has asked for the commands that would be left out
    path: str = ""  # as the user typed it; it is not for opening
    nodes: Sequence[int] = ()  # those of `B,C:FILE`, from 0
    # The given files that it includes, by the path in its text. See assignment.Include.
    parts: Mapping[str, Sequence["ConfigFile"]] = field(default_factory=dict)
    changes: list[Change] = field(default_factory=list)
    secrets: list[str] = field(default_factory=list)

    def error(self, problem: str, line: int = 0) -> UsageError:
        """Returns an error to raise. The problem must quote no value, for that may be secret."""
        return UsageError(f"{self.name}:{line}: {problem}" if line else f"{self.name}: {problem}")

    def is_empty(self) -> bool:
        return not any(self.lines("#;"))

    def reject_template(self) -> None:
        if placeholder := _PLACEHOLDER.search(self.text):
            line = self.text.count("\n", 0, placeholder.start()) + 1
            raise self.error("this is a template; give the file that is made from it", line)

    def lines(self, comments: str = "#") -> Iterator[tuple[int, str]]:
        """Yields the number and the stripped text of each line that is no comment and not empty."""
        for number, line in enumerate(self.text.split("\n"), 1):
            if (text := line.strip()) and text[0] not in comments:
                yield number, text

    def assignments(self, comments: str = "#") -> dict[str, str]:
        """Parses a file that consists of lines NAME = VALUE."""
        settings = {}
        for number, line in self.lines(comments):
            name, equals, value = line.partition("=")
            if not equals:
                raise self.error("expected NAME=VALUE", number)
            settings[name.strip()] = value.strip()
        return settings

    def yaml(self) -> Tree:
        """Parses a file of YAML or JSON. The system has to list `yaml` among its libraries."""
        try:
            tree = deepcopy(_load_yaml(self.text))
        except yaml.MarkedYAMLError as error:
            # A password that begins with * or ! would be quoted as an alias or a tag.
            problem = re.sub(r"""(alias|tag|handle) ['"].*""", r"\1", str(error.problem))
            raise self.error(f"invalid YAML: {problem}", error.problem_mark.line + 1) from None
        except (yaml.YAMLError, ValueError):
            raise self.error("invalid YAML") from None

        if not isinstance(tree, dict):
            raise self.error("expected YAML with lines NAME: VALUE")
        return tree

    def mark_replaced(self, name: str, reason: Reason) -> None:
        """Records that this setting gets a value of ours."""
        self.changes.append(Change(name, reason, is_replaced=True))

    def mark_dropped(self, name: str, reason: Reason) -> None:
        self.changes.append(Change(name, reason, is_replaced=False))

    def accepts(self, name: str, value: object, rules: Rules) -> bool:
        """Tells whether a setting stays. Records its secrets, and the change if it does not."""
        self.secrets += find_secrets(name, value, rules.secrets)
        for reason, patterns in rules.replaced.items():
            if _matches(name, patterns):
                self.mark_replaced(name, reason)
                return False

        for reason, patterns in rules.dropped.items():
            if _matches(name, patterns) and not (reason is Reason.COMMAND and self.runs_commands):
                self.mark_dropped(name, reason)
                return False
        return True

    def filter(self, settings: Mapping[str, Any], rules: Rules, prefix: str = "") -> Tree:
        """Returns the settings that keeps() allows, at any depth of dictionaries."""
        result = {}
        for key, value in settings.items():
            name = f"{prefix}{key}"
            if self.accepts(name, value, rules):
                is_nested = isinstance(value, Mapping)
                result[key] = self.filter(value, rules, f"{name}.") if is_nested else value
        return result


def read_files(runs_commands: bool) -> list[ConfigFile]:
    """Returns the files of --config, in their order. CONFIG_FILES has the paths of their copies,
    and CONFIG_ARGUMENTS the values of the option."""
    copies = os.getenv("CONFIG_FILES", "").splitlines()
    arguments = os.getenv("CONFIG_ARGUMENTS", "").splitlines() or copies
    files = []
    for copy, argument in zip(copies, arguments, strict=True):
        path = re.sub(r"^[A-J](,[A-J])*:", "", argument)
        letters = re.findall("[A-Z]", argument.removesuffix(path))
        if any(letter not in LETTERS for letter in letters):
            raise UsageError(f"--config {argument}: the system has no such node")

        text = Path(copy).read_text("utf-8-sig", "surrogateescape")
        nodes = [LETTERS.index(letter) for letter in letters]
        files.append(ConfigFile(Path(path).name, text, runs_commands, path, nodes))

    ambiguous = {a.name for a in files for b in files if a.name == b.name and a.path != b.path}
    for file in files:
        file.name = file.path if file.name in ambiguous else file.name
    return files


def specific_host(address: object) -> str:
    """Returns an address, with or without a scheme and a port, unless any node could have it."""
    return "" if address is None or _COMMON_HOST.search(str(address)) else str(address)


def literal_name(name: object) -> str:
    """Returns a node's name or ID, unless a variable in it gives each machine another."""
    return "" if name is None or re.search("[$%]", str(name)) else str(name)
