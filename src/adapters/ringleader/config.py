"""The user's configuration files, and the changes that a test makes to them.

An adapter passes each setting to `ConfigFile.accepts()`. A server then gets, in increasing
precedence: our defaults, the accepted settings, the command line, and node-specific settings.
"""

import os
import re
from collections.abc import Iterator, Mapping, Sequence
from copy import deepcopy
from dataclasses import dataclass, field
from enum import Enum
from fnmatch import translate
from functools import cache
from pathlib import Path
from typing import Any

from ringleader.errors import UsageError
from ringleader.node import LETTERS
from ringleader.secret_names import is_secret_name, secrets_in_text
from ringleader.settings import Tree
from ringleader.user_files import check_lines, file_error, line_at, read_text
from ringleader.yaml_files import FAST_LOADER, load_yaml

# Excludes {{ GetPrivateIP }} and similar, which HashiCorp's servers expand themselves.
_PLACEHOLDER = re.compile(
    r"^[^#;\n]*?(\{\{[-\s.$]*(?!Get[A-Z])\w((?!\{\{).)*\}\}|\{%((?!\{%).)*%\}|<%((?!<%).)*%>)",
    re.MULTILINE,
)
_PLAIN_WORD = re.compile(
    r"(-|PT)?\d{1,12}(\.\d+)?[a-zA-Z%]{0,3}(\d{1,2}s)?|[a-z_-]{1,24}|[A-Z_]{1,24}"
)
# Excludes the wildcards. Includes what stands for one, such as $POD_IP and {{ GetPrivateIP }}.
_IP_ADDRESS = re.compile(
    r"(?<![\w.-])(?!0\.0\.0\.0)\d+(\.\d+){3}(?![\w.=-])|\w::|::\w|(:\w{1,4}){7}"
    r"|\$[({]?\w*_IP\b|\{\{[-\s]*Get\w+IP\b"
)
_COMMON_HOST = re.compile(r"(^|//)(\*|0\.0\.0\.0|localhost|127\.0\.0\.1|\[?::[1*]?]?)?(:\d+)?/?$")


class Reason(Enum):
    """Why a setting is replaced or dropped. The reason decides whether the verdict line names it.

    The first four are relocations, and appear only in the notes. Use them only if the subject
    behaves as it does in production: each address, path or identity is mapped to one of ours, and
    an empty, missing or partial list stays so. A command that is only given our paths is PATH.

    ADDRESS and PEERS become BEHAVIOUR if the user's nodes could not reach each other at the value
    that was replaced or dropped: see addresses.py.

    With any other reason, the verdict line ends in "not tested as configured: NAME". Prefer keeping
    a setting to reporting it, and do not mark one whose value is already the one that we need."""

    ADDRESS = "address"
    PEERS = "peers"  # the names and IDs of nodes, and lists of them
    PATH = "path"
    PROCESS = "process"  # daemon mode, user, logging, sizes of caches

    BEHAVIOUR = "behaviour"  # affects replication, elections or recovery, and cannot be kept
    CERTIFICATE = "certificate"
    COMMAND = "command"
    ACCESS = "access"  # would lock out our clients or nodes
    SERVICE = "service"  # an external service, such as mail or metrics
    INSTALLED = "installed"  # needs a plugin, a locale or similar
    UNSET = "unset"  # in no file, but we set it: see System.list_defaults()


@dataclass(frozen=True)
class Rules:
    """Lists the settings of a format that depend on the user's machines, as space-separated,
    case-insensitive globs. Nested names have dots. Obsolete settings do not belong here: the server
    rejects them."""

    replaced: Mapping[Reason, str] = field(default_factory=dict)  # the adapter supplies a value
    dropped: Mapping[Reason, str] = field(default_factory=dict)  # `replaced` takes precedence
    secrets: str = ""  # secrets with names that are not in secret_names.inc
    local: str = ""  # addresses that no other node needs, so that loopback is no mistake
    # Where the nodes find each other for as long as the cluster exists. Excludes the addresses that
    # a node listens on or announces anew at each start. See addresses.find_fixed().
    lasting: str = ""


@dataclass(frozen=True)
class Change:
    name: str
    reason: Reason
    is_replaced: bool  # otherwise dropped


@cache
def _compile_globs(patterns: str) -> re.Pattern[str]:
    return re.compile("|".join(map(translate, patterns.lower().split())) or "(?!)")


def _matches(name: str, patterns: str) -> bool:
    return bool(_compile_globs(patterns).match(name.lower()))


def _as_text(value: object) -> str:
    """Returns the values in a setting, at any depth, with spaces between."""
    if isinstance(value, Mapping):
        value = list(value.values())
    if isinstance(value, list):
        return " ".join(map(_as_text, value))
    return "" if value is None else str(value)


def find_secrets(name: str, value: object, patterns: str = "") -> list[str]:
    """Returns the passwords and keys in a setting, at any depth."""
    if isinstance(value, Mapping):
        parts = (find_secrets(f"{name}.{key}", item, patterns) for key, item in value.items())
        return [secret for part in parts for secret in part]
    if isinstance(value, list):
        return [secret for item in value for secret in find_secrets(name, item, patterns)]
    if value is None or isinstance(value, bool):
        return []

    if is_secret_name(name) or _matches(name, patterns):
        return str(value).strip("'\"").splitlines()
    return list(secrets_in_text(str(value)))


@dataclass(eq=False)
class ConfigFile:
    """A file passed with --config."""

    name: str  # for messages: the base name, or the path if that is ambiguous
    text: str
    runs_commands: bool = False  # set by run-commands=yes
    path: str = ""  # as the user typed it; do not open it
    nodes: Sequence[int] = ()  # zero-based indexes from `B,C:FILE`
    # Included files, keyed by the path in the directive. See assignment.Include.
    parts: Mapping[str, Sequence["ConfigFile"]] = field(default_factory=dict)
    changes: list[Change] = field(default_factory=list)
    secrets: list[str] = field(default_factory=list)
    # The last value of each setting that was changed for the reason ADDRESS or PEERS, as text.
    addresses: dict[str, str] = field(default_factory=dict)
    fixed: list[str] = field(default_factory=list)  # see record_peers()
    values: list[tuple[str, str]] = field(default_factory=list)  # see record()

    def error(self, problem: str, line: int = 0) -> UsageError:
        """Returns a UsageError for this file. `problem` must not quote possibly secret values."""
        return file_error(self.name, problem, line)

    def is_empty(self) -> bool:
        return not any(self.lines("#;"))

    def reject_template(self) -> None:
        if placeholder := _PLACEHOLDER.search(self.text):
            line = line_at(self.text, placeholder.start())
            raise self.error("this is a template; give the file that is generated from it", line)

    def lines(self, comments: str = "#") -> Iterator[tuple[int, str]]:
        """Yields the number and stripped text of each line, except comments and empty lines."""
        for number, line in enumerate(self.text.split("\n"), 1):
            if (text := line.strip()) and text[0] not in comments:
                yield number, text

    def assignments(self, comments: str = "#") -> dict[str, str]:
        """Parses a file of NAME = VALUE lines."""
        settings = {}
        for number, line in self.lines(comments):
            name, equals, value = line.partition("=")
            if not equals:
                raise self.error("expected NAME=VALUE", number)
            settings[name.strip()] = value.strip()
        return settings

    def yaml(self, loader: str = FAST_LOADER) -> Tree:
        """Parses a YAML or JSON file. The adapter must list `yaml` in its `libraries`."""
        tree = deepcopy(load_yaml(self.name, self.text, loader))
        if not isinstance(tree, dict):
            raise self.error("expected YAML with lines NAME: VALUE, with a space after the colon")
        return tree

    def mark_replaced(self, name: str, reason: Reason) -> None:
        self.changes.append(Change(name, reason, is_replaced=True))

    def mark_dropped(self, name: str, reason: Reason) -> None:
        self.changes.append(Change(name, reason, is_replaced=False))

    def mark_missing_include(self, name: str, path: str) -> None:
        """Marks an include directive whose files were not given. A wildcard may match nothing."""
        self.mark_dropped(name, Reason.PATH if {*path} & {*"*?["} else Reason.BEHAVIOUR)

    def accepts(self, name: str, value: object, rules: Rules) -> bool:
        """Returns true if a setting is used unchanged. Records its secrets and any change."""
        self.secrets += find_secrets(name, value, rules.secrets)
        if _matches(name, rules.lasting):
            self.record_peers(name, value)
        changes = [
            Change(name, reason, is_replaced)
            for is_replaced, table in ((True, rules.replaced), (False, rules.dropped))
            for reason, patterns in table.items()
            if _matches(name, patterns)
            and (is_replaced or reason is not Reason.COMMAND or not self.runs_commands)
        ]
        if not changes:
            return True

        self.changes.append(changes[0])
        if changes[0].reason in (Reason.ADDRESS, Reason.PEERS) and not _matches(name, rules.local):
            self.addresses[name] = _as_text(value)
        return False

    def record_peers(self, name: str, value: object) -> None:
        """Adds a setting to `fixed` if it names a peer by IP address. Ignores the address for
        clients that ZooKeeper has after a semicolon."""
        if _IP_ADDRESS.search(_as_text(value).partition(";")[0]):
            self.fixed.append(name)

    def record(self, name: str, value: object) -> None:
        """Records a setting that is in effect, so that `explain` can compare two surveys."""
        text = " ".join(map(str, value)) if isinstance(value, list) else str(value)
        self.values.append((name, text.lower() if isinstance(value, bool) else text))

    def filter(self, settings: Mapping[str, Any], rules: Rules, prefix: str = "") -> Tree:
        """Returns the settings that accepts() allows, recursively."""
        result = {}
        for key, value in settings.items():
            name = f"{prefix}{key}"
            if not self.accepts(name, value, rules):
                continue
            if isinstance(value, Mapping):
                result[key] = self.filter(value, rules, f"{name}.")
            else:
                result[key] = value
                self.record(name, value)
        return result


def shareable_values(files: Sequence[ConfigFile]) -> dict[str, str]:
    """Returns the recorded settings by name, with their distinct values in order. Results are
    shared and not every secret can be recognized, so only numbers and keywords are shown."""
    secrets: dict[str, set[str]] = {}  # by first word
    for secret in (secret for file in files for secret in file.secrets):
        secrets.setdefault(secret.partition(" ")[0], set()).add(secret)
    values: dict[str, dict[str, None]] = {}
    for name, value in (pair for file in files for pair in file.values):
        text = " ".join(word.strip("'\"") for word in value.split())
        is_plain = all(map(_PLAIN_WORD.fullmatch, text.split()))
        possible = (secret for word in {*text.split(" ")} for secret in secrets.get(word, ()))
        is_shown = is_plain and not any(f" {secret} " in f" {text} " for secret in possible)
        values.setdefault(name, {})[(text or "(empty)") if is_shown else "(not shown)"] = None
    return {name: ", ".join(texts) for name, texts in values.items()}


def read_files(runs_commands: bool) -> list[ConfigFile]:
    """Returns the --config files in order. CONFIG_FILES lists the paths of their copies, and
    CONFIG_ARGUMENTS the option values."""
    copies = re.findall(".+", os.getenv("CONFIG_FILES", ""))
    arguments = re.findall(".+", os.getenv("CONFIG_ARGUMENTS", "")) or copies
    files = []
    for copy, argument in zip(copies, arguments, strict=True):
        path = re.sub(r"^[A-J](,[A-J])*:", "", argument)
        letters = re.findall("[A-Z]", argument.removesuffix(path))
        if any(letter not in LETTERS for letter in letters):
            raise UsageError(f"--config {argument}: the system has no such node")

        text = read_text(copy, path)
        check_lines(path, text)
        nodes = [LETTERS.index(letter) for letter in letters]
        files.append(ConfigFile(Path(path).name, text, runs_commands, path, nodes))

    ambiguous = {a.name for a in files for b in files if a.name == b.name and a.path != b.path}
    for file in files:
        file.name = file.path if file.name in ambiguous else file.name
    return files


def specific_host(address: object) -> str:
    """Returns `address`, or "" if it is a wildcard or loopback address."""
    return "" if address is None or _COMMON_HOST.search(str(address)) else str(address)


def has_host_name(address: object) -> bool:
    """Returns true if `address` has a host name: no IP address, variable or localhost."""
    host = specific_host(literal_name(address))
    return bool(re.search("[a-zA-Z]", host)) and not _IP_ADDRESS.search(host)


def literal_name(name: object) -> str:
    """Returns a node's name or ID, or "" if it contains a variable."""
    return "" if name is None or re.search("[$%]", str(name)) else str(name)
