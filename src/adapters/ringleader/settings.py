"""Helpers for dictionaries of settings and their values."""

import json
import re
from collections.abc import Iterable, Mapping
from typing import Any

Tree = dict[str, Any]  # nested settings, as from YAML
_SECONDS = {"us": 1e-6, "ms": 1e-3, "s": 1, "sec": 1, "m": 60, "min": 60, "h": 3600, "d": 86400}


def nested(path: str, value: object) -> Tree:
    name, _, rest = path.partition(".")
    return {name: nested(rest, value) if rest else value}


def flatten(settings: Mapping[str, Any], prefix: str = "") -> Tree:
    """Flattens nested settings to dotted names."""
    result: Tree = {}
    for key, value in settings.items():
        name = f"{prefix}{key}"
        result |= flatten(value, f"{name}.") if isinstance(value, Mapping) else {name: value}
    return result


def redact_values(message: str, settings: Mapping[str, Any]) -> str:
    """Replaces setting values in a server's message with the settings' names. Matches values in
    quotes or brackets, after a colon or equals sign, and at the end."""
    names: dict[str, list[str]] = {}
    for name, value in flatten(settings).items():
        if str(value):
            names.setdefault(str(value), []).append(name)
    if not names:
        return message

    def replacement(match: re.Match[str]) -> str:
        return f"<value of {' or '.join(names[match[match.lastindex or 0]])}>"

    values = "|".join(map(re.escape, sorted(names, key=len, reverse=True)))
    enclosed = rf"""(?<=["'\[])({values})(?:ms)?(?=\\?["'\]])"""
    bare = rf"(?:(?<=: )|(?<==))({values})(?![\w.])|(?<= )({values})$"
    return re.sub(f"{enclosed}|{bare}", replacement, message)


def _merge_into(result: Tree, tree: Mapping[str, Any]) -> None:
    for key, value in tree.items():
        if not isinstance(value, Mapping):
            result[key] = value
            continue
        if not isinstance(result.get(key), dict):
            result[key] = {}
        _merge_into(result[key], value)


def merge(*trees: Mapping[str, Any]) -> Tree:
    """Merges nested settings recursively. Later values win."""
    result: Tree = {}
    for tree in trees:
        _merge_into(result, tree)
    return result


def seconds(value: object, unit_s: float = 1) -> float:
    """Converts a duration such as 1500ms or 1m30s to seconds. A bare number is in units of
    `unit_s`. Invalid input yields 0, and is left for the server to reject."""
    parts = re.findall(r"(\d+(?:\.\d+)?)\s*([a-z]*)", str(value).lower())
    return sum(float(count) * (_SECONDS.get(unit, 0) if unit else unit_s) for count, unit in parts)


def parse_value(text: str) -> Any:
    """Parses `text` as JSON, or returns it unchanged if that fails."""
    try:
        return json.loads(text)
    except (ValueError, RecursionError):
        return text


def pick(settings: Mapping[str, Any], names: Iterable[str]) -> dict[str, Any]:
    """Returns the settings listed in `names` that exist, in that order."""
    return {name: settings[name] for name in names if name in settings}


def with_prefix(settings: Mapping[str, str], prefix: str) -> dict[str, str]:
    """Returns the settings that start with `prefix`, with the prefix removed."""
    return {
        name.removeprefix(prefix): value
        for name, value in settings.items()
        if name.startswith(prefix)
    }
