"""An independent parser of log lines, timestamps and rules, which shares no code with the program."""
import calendar
import json
import re
from collections import namedtuple
from functools import lru_cache
from pathlib import Path

from recorded import read_lines

SYSTEMS = Path(__file__).resolve().parents[3] / "src/adapters/logs"
DAY_S = 86400

# ---- timestamps

MONTHS = "Jan Feb Mar Apr May Jun Jul Aug Sep Oct Nov Dec".split()
MONTH = "(?P<month>" + "|".join(MONTHS) + ")[a-z]*"
DATES = [re.compile(date + r"[ T@,:_-]+$") for date in (
    r"(?P<year>\d{4})[-/.](?P<month>\d\d)[-/.](?P<day>\d\d)",
    r"(?P<month>\d\d?)/(?P<day>\d\d?)/(?P<year>\d{4})",
    r"(?P<day>\d\d?)[ -]" + MONTH + r"(?:[ -](?P<year>\d{4}))?",
    MONTH + r" +(?P<day>\d\d?)(?:[a-z]*,? (?P<year>\d{4}))?",
    r"(?P<month>\d\d?)月 +(?P<day>\d\d?)",
    r"(?:[IWEF]|\b\d\d)(?P<month>[01]\d)(?P<day>\d\d)")]
TIME = re.compile(r"(?<!\d)(\d?\d):(\d\d):(\d\d(?:[.,]\d+)?)"
                  r"( ?[+-]\d\d(?::?\d\d)?\b|Z| UTC| GMT| CES?T)?")
NAMED_ZONES = {"Z": "+00", " UTC": "+00", " GMT": "+00", " CET": "+01", " CEST": "+02"}
EPOCH = re.compile(r'(?:^|"ts": ?)(1\d{9}(?:\.\d+)?|1\.\d+e\+?09)')


def utc_offset_s(zone):
    sign, hours, minutes = re.search(r"([+-])(\d\d):?(\d*)", NAMED_ZONES.get(zone, zone)).groups()
    return int(sign + "1") * (int(hours) * 3600 + int(minutes or 0) * 60)


def timestamps_in(text, year, local_s=0):
    """Finds the timestamps of a line, in seconds since 1970, or since midnight without a date.  `local_s` is the
    default UTC offset.
    """
    timestamps = [float(number) for number in EPOCH.findall(text)]
    for time in TIME.finditer(text):
        hour, minute, second, zone = time.groups()
        timestamp = int(hour) * 3600 + int(minute) * 60 + float(second.replace(",", "."))
        timestamp -= utc_offset_s(zone) if zone else local_s
        before = text[:time.start()][-30:]
        date = next(filter(None, (form.search(before) for form in DATES)), None)
        if date:
            month = MONTHS.index(date["month"]) + 1 if date["month"] in MONTHS else date["month"]
            day = (date.groupdict().get("year") or year, month, date["day"], 0, 0, 0)
            timestamp += calendar.timegm(tuple(map(int, day)))
        timestamps.append(timestamp)
    return timestamps


# ---- lines

TIMESTAMP_KEYS = ("ts", "timestamp", "@timestamp", "$date")


@lru_cache(None)
def lines_of(path):
    return [re.sub(r"\x1b\[[\d;]*m", "", line).rstrip() for line in read_lines(path)]


@lru_cache(None)
def local_zone_s(path):
    """Infers a file's time zone from a line that has the same time with and without a zone."""
    for line in lines_of(path):
        if [bool(time[3]) for time in TIME.findall(line)[:2]] == [False, True]:
            local, universal = timestamps_in(line, 2000)[:2]
            off_s = (local - universal + DAY_S / 2) % DAY_S - DAY_S / 2
            if abs(off_s - round(off_s / 1800) * 1800) < 2:
                return round(off_s / 1800) * 1800
    return 0


@lru_cache(None)
def timestamps_at(path, number, year):
    """Returns the timestamps of a line, or else of the previous line if that holds only a timestamp."""
    lines = lines_of(path)
    timestamps = timestamps_in(lines[number - 1], year, local_zone_s(path))
    if not timestamps and number > 1 and re.fullmatch(r"=\w+ REPORT=+ \S+ =+|[^A-Za-z]*", lines[number - 2]):
        return timestamps_in(lines[number - 2], year, local_zone_s(path))
    return timestamps


def fields_of(record):
    for key, value in record.items():
        if isinstance(value, dict):
            yield from fields_of(value)
        else:
            yield key, value if isinstance(value, str) else json.dumps(value, separators=",:")


@lru_cache(None)
def variants_of_line(line):
    """Returns the line with its quotes escaped and without, or else its JSON as `message key=value`."""
    try:
        record, end = json.JSONDecoder(strict=False).raw_decode(line, line.index('{"'))
    except ValueError:
        return [line, re.sub(r'[\\"]"', '"', line)]

    fields = list(fields_of(record))
    messages = [value for key, value in fields if key in ("msg", "message", "@message", "log")]
    pairs = " ".join(f"{key}={value}" for key, value in fields if key not in TIMESTAMP_KEYS)
    flat = " ".join([line[:line.index('{"')], *messages[:1], pairs]).replace("\n", " ")
    return [flat] if line.startswith("{") and end == len(line) else [flat, line]


# ---- rules

Rule = namedtuple("Rule", "regex literal means block says has_least")
NAME = r"[\w\[][\w.:@/*%\]' -]*?"
FIELDS = {**dict.fromkeys(("me", "who", "as", "ip", "key"), NAME), "w": f":?{NAME}",
          **dict.fromkeys(("port", "term", "count", "ns", "ms", "s"), r"[\d.]+"),
          "n": r"[\da-fA-Fx]+", "hex": r"[\da-fA-Fx]+", "long": r"\d[\w.]*", "group": r".+?"}
TOKEN = re.compile(r"(\.\.\.|\$$|\{(?:%s|[^{}]*\|[^{}]*)\}|\|)" % "|".join(FIELDS))


def translate(token, earlier):
    if token in ("{me}", "{who}", "{key}"):  # a repeated name must match the same text
        return f"(?P={token[1:-1]})" if token in earlier else f"(?P<{token[1:-1]}>{NAME})"
    if token in ("...", "|"):  # a bar stands for the timestamp
        return ".*?"
    if token == "$":
        return "$"
    return FIELDS.get(token[1:-1]) or "(?:%s)" % "|".join(map(re.escape, token[1:-1].split("|")))


def make_rule(pattern, means, block=None, says=None, has_least=False):
    parts = TOKEN.split(pattern)
    regex = "".join(translate(part, parts[:i]) if i % 2 else re.escape(part)
                    for i, part in enumerate(parts))
    return Rule((r"(?<![\w])" if parts[:2] in (["", "{me}"], ["", "{who}"]) else "") + regex.removeprefix(".+?"), max(parts[::2], key=len),
                frozenset(means), block, says, has_least)


@lru_cache(None)
def rules_in(system):
    """The rule of a block means the kind of that block, such as "cause"."""
    rules = []
    for line in lines_of(SYSTEMS / f"{system}.logs"):
        if found := re.fullmatch(r"(cause|request|obstacle|symptom) (\S+)", line):
            kind, block = found.groups()
        elif found := re.fullmatch(r" +message +(.*)", line):
            says, has_least = found[1], False
        elif re.match(r" +min ", line):
            has_least = not line.endswith("times")
        elif found := re.fullmatch(r" +(?:shared-)?line +(.*)", line):
            rules.append(make_rule(found[1], [kind], block, says, has_least))
        elif found := re.fullmatch(r"([^#= ].*?)  +(.*)", line):
            rules.append(make_rule(found[2], found[1].split('"')[0].split()))
    return rules


@lru_cache(None)
def rules_for(system):
    """Returns the system's rules, and the blocks of the files that it includes."""
    text = (SYSTEMS / f"{system}.logs").read_text()
    others = " ".join(re.findall(r"^= (?:depends on|includes|embeds) (.*)", text, re.M)).split()
    return rules_in(system) + [rule for other in (*others, "machine") for rule in rules_in(other)
                               if rule.block]


compiled = lru_cache(None)(re.compile)


def can_produce(rule, sentence):
    return re.search(".*".join(map(re.escape, re.split(r"\{\w+\}", rule.says))), sentence)


def matches(rule, line):
    return any(rule.literal in text and compiled(rule.regex).search(text) for text in variants_of_line(line))


@lru_cache(None)
def texts_of(path):
    return ["\n".join(variants_of_line(line)) for line in lines_of(path)]


@lru_cache(None)
def search(rule, path):
    """Returns the numbers of the lines that match."""
    return [number for number, text in enumerate(texts_of(path), 1)
            if rule.literal in text and matches(rule, lines_of(path)[number - 1])]
