"""Helpers for dictionaries of settings and their values."""

import json
import re
from collections.abc import Iterable, Mapping
from typing import Any

Tree = dict[str, Any]  # nested settings, as from YAML
_SECONDS = {"us": 1e-6, "ms": 1e-3, "s": 1, "sec": 1, "m": 60, "min": 60, "h": 3600, "d": 86400}


def flatten(settings: Mapping[str, Any], prefix: str = "") -> Tree:
    """Returns nested settings by names with dots."""
    result: Tree = {}
    for key, value in settings.items():
        name = f"{prefix}{key}"
        result |= flatten(value, f"{name}.") if isinstance(value, Mapping) else {name: value}
    return result


def redact_values(message: str, settings: Mapping[str, Any]) -> str:
    """Returns a server's message with the names of these settings in place of their values, where
    these stand in quotes, in brackets, after a colon or an equals sign, or at the end."""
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


def merge(*trees: Mapping[str, Any]) -> Tree:
    """Returns all these nested settings in one. A later value wins."""
    result: Tree = {}
    for tree in trees:
        for key, value in tree.items():
            if isinstance(value, Mapping):
                earlier = result.get(key)
                value = merge(earlier if isinstance(earlier, Mapping) else {}, value)
            result[key] = value
    return result


def seconds(value: object, unit_s: float = 1) -> float:
    """Returns a duration such as 1500ms or 1m30s in seconds. A bare number counts in `unit_s`.
    Anything else is 0: it is left to the server to refuse it."""
    parts = re.findall(r"(\d+(?:\.\d+)?)\s*([a-z]*)", str(value).lower())
    return sum(float(count) * (_SECONDS.get(unit, 0) if unit else unit_s) for count, unit in parts)


def parse_value(text: str) -> Any:
    """Returns a value that is JSON, such as 3 or true, parsed, and any other as it is."""
    try:
        return json.loads(text)
    except ValueError:
        return text


def pick(settings: Mapping[str, Any], names: Iterable[str]) -> dict[str, Any]:
    """Returns the settings with these names, in the order of the names, as far as they exist."""
    return {name: settings[name] for name in names if name in settings}


def with_prefix(settings: Mapping[str, str], prefix: str) -> dict[str, str]:
    """Returns the settings whose names begin with the prefix, without it."""
    return {
        name.removeprefix(prefix): value
        for name, value in settings.items()
        if name.startswith(prefix)
    }
