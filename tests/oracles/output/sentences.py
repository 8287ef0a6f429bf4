"""Sentence tables, and parsers for the numbers and node names in sentences."""
import re

from cluster import window

SHORTHANDS = {
    "<node>": r"([A-J])",
    "<nodes>": r"([A-J](?:(?:, | and | |)[A-J])*|\d+ nodes)",
    "<count>": r"(\d[\d,]*)",
    "<term>": r"(\d+)",
    "<span>": r"(<?\d+(?:\.\d+)? ?(?:ms|s|min))",
    "<time>": r"(\d+\.\d{3})(?: s)?",
    "<s>": r"s?",
}


class Sentences:
    """A table of (pattern, test) rows.  A pattern is a regular expression with SHORTHANDS.  The test receives the
    sentence's context and the pattern's groups.  TRUE marks a sentence that asserts nothing about the run.
    """

    def __init__(self, *rows):
        self.rows = [(re.compile(re.sub(r"<\w+>", lambda found: SHORTHANDS[found[0]], pattern)), test)
                     for pattern, test in rows]

    def verdict(self, text, about):
        """Returns whether the sentence is true, or None if it is unknown."""
        verdicts = [bool(test(about, *found.groups())) for pattern, test in self.rows
                    for found in [pattern.fullmatch(text)] if found]
        return verdicts[0] if verdicts else None

    def errors(self, text, about, where=""):
        verdict = self.verdict(text, about)
        if not verdict:
            yield f"{'unknown' if verdict is None else 'false'}: {where}`{text}` {about!r:.600}"


def TRUE(*_):
    return True


def require(holds, text, about=""):
    if not holds:
        yield f"false: `{text}` {about!r:.600}"


def nodes_in(text):
    return frozenset(re.findall("[A-J]", text))


def names_exactly(text, nodes):
    """Returns true if the text names exactly these nodes, or gives their count."""
    counted = re.fullmatch(r"(\d+) nodes", text)
    return int(counted[1]) == len(nodes) if counted else nodes_in(text) == frozenset(nodes)


def among(text, nodes):
    counted = re.fullmatch(r"(\d+) nodes", text)
    return int(counted[1]) <= len(nodes) if counted else nodes_in(text) <= frozenset(nodes)


def number(text):
    return int(text.replace(",", ""))


def span_range(text):
    """Returns the range of microseconds that round or truncate to the text."""
    below, digits, unit = re.fullmatch(r"(<?)([\d.]+) ?(\w+)", text).groups()
    unit_us = {"ms": 1000, "s": 1_000_000, "min": 60_000_000}[unit]
    step_us, us = unit_us // 10 ** len(digits.partition(".")[2]), round(float(digits) * unit_us)
    return (0, us) if below else (us - step_us // 2, us + step_us)


def matches_duration(text, least_us, most_us=None):
    """Returns true if the text can represent this duration, or one in this range."""
    low_us, high_us = span_range(text)
    return least_us is not None and least_us < high_us and low_us <= (least_us if most_us is None else most_us)


def is_at(printed, t_us):
    first_us, last_us = window(printed)
    return first_us <= t_us <= last_us
