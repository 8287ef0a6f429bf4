"""Prints each row of `ringleader help limits` whose numbers are not those of the source."""

import re
from pathlib import Path

# The numbers of each row, in order. A name is a constant, after its file if that is ambiguous.
# `FILE:"TEXT"` is the number after that text.
ROWS = {
    "nodes": "NODES_MAX",
    "options": "PARSED_OPTIONS_MAX",
    "`--seeds` of `run`": "SERIES_SEEDS_MAX",
    "`--repeat`": 'campaign_options.h:".max = "',
    "`--jobs`": "JOBS_MAX",
    "a command, such as `--app`": "PROGRAM_BYTES-1",
    "`--app`": "APP_PROCESSES_MAX",
    "`--send`, `--with`": "OPTIONS_REPEATED_MAX",
    "`--works`, `--begins`, `--ends`": "PATTERNS_MAX; PATTERN_BYTES-1",
    "`--publish`, `--host-port`": "PORT_LIST_MAX",
    "forwarded connections": "CONNECTIONS_MAX",
    "a setting": "setting.c:LINE_BYTES-1",
    "a node's name": "NODE_NAME_LENGTH_MAX",
    "a duration": 'reader.h:"STATEMENT_DURATION_MAX_US (INT64_C("',
    "model checker": "EXPLORE_NODES_MAX; EXPLORE_TERMS_MAX; BOUND_MAX",
    "a scenario": "SCENARIO_BYTES_MAX; SCENARIO_LINES_MAX",
    "a line in a loop": 'scenario.c:"filled = text_local("-1',
    "`repeat`": 'scenario.c:"a number from 1 to "',
    "`name`": "header.h:NAME_BYTES-1",
    "`send`, `say`, `choice`": "NOTE_BYTES-1",
    "`note`": "NOTE_BYTES-1",
    "choices of a question": 'scenario.c:"choices < "; scenario.h:CHOICES_MAX',
    "a text to search for": "SEARCH_TEXT_BYTES-1",
    "`demands`": "EXTRA_REQUIREMENTS_MAX; EXTRA_REQUIREMENT_BYTES-1",
    "a clock step": 'reader.c:"max_us = "',
    "active `block` rules": "PACKET_RULES_MAX",
    "pending expectations": "SESSION_EXPECTS_MAX",
    "`do`": "CONTROL_REQUEST_BYTES_MAX; CALLERS_MAX; BATCH_INVARIANTS_MAX",
    "all paths": "PROGRAM_BYTES-1",
    "a file": "CONFIG_BYTES_MAX",
    "with its includes, aliases, variables or HAProxy's `defaults` expanded": "MAX_EXPANDED_MIB",
    "includes": "MAX_INCLUDES",
    "nesting": "MAX_DEPTH",
    "a line": "MAX_LINE_KIB",
    "a name, with its sections": "MAX_NAME_LENGTH",
    "a number": "MAX_DIGITS",
    "keepalived's `@host` names": "MAX_HOSTS",
    "matching Pacemaker's `target-pattern`": "PATTERN_TIMEOUT_S",
    "all passwords, with those of the command line": "KNOWN_SECRETS_LIST_BYTES",
    "all secrets, with those of the environment": "KNOWN_SECRETS_POOL_BYTES; REDACT_VALUES_MAX",
    "settings that `explain` compares": "_MAX_FILE_SETTINGS",
    "expected file": "EXPECTED_FILE_BYTES-1",
    "key script": "SCRIPT_BYTES_MAX-1; script.c:TEXT_BYTES_MAX-1",
    "the dashboard's configuration": "XDG_FILE_BYTES_MAX",
    "adapter script": "SOURCE_BYTES_MAX; ACTIONS_MAX",
    "an adapter's reply": "VERB_OUTPUT_BYTES_MAX",
    "a failover time derived from settings": "_MAX_FAILOVER_S",
    "a line of a trace": "TRACE_LINE_READ_BYTES",
    "a line of results": "LINE_BYTES_MAX",
    "nesting of JSON": "JSON_DEPTH_MAX",
    "rule file": "RULES_BYTES_MAX; RULES_MAX",
    "a rule's pattern": "PATTERN_BYTES_MAX; PATTERN_TOKENS_MAX",
    "a rule's advice": "SENTENCE_BYTES_MAX",
    "a log line": "LOG_LINE_BYTES",
    "distinct lines about elections": "FACTS_MAX",
    "nodes in logs": "LOG_NODES_MAX",
    "sources": "ALL_ORIGINS_MAX",
    "sources in one file": "ORIGINS_MAX",
    "all names": "NAMES_MIB_MAX",
    "files in archives": "files.c:MEMBERS_MAX",
    "decompression window": "STREAM_WINDOW_MIB_MAX",
    "a line of output": "PROGRAM_LINE_BYTES",
    "a node's response": "PROGRAM_LINES_MAX; RESPONSE_BYTES_MAX",
    "a node's unread input": "PROCESS_BACKLOG_BYTES",
    "a message type or role": "EVENT_WORD_BYTES-1",
    "a line of `--state`": "STATE_LINE_BYTES_MAX",
    "a `--request`": "OUTPUT_MAX_BYTES",
    "a log that is not saved": "LOG_BYTES_MAX",
    "matching a line": "MATCH_STEPS_MAX",
    "locks": "WORK_LOCKS_MAX",
    "jobs in progress": "OPEN_JOBS_MAX",
    "jobs checked for duplicates": "JOB_HISTORY_MAX",
}
SHIFTS = {"": 0, "KIB": 10, "MIB": 20, "GIB": 30}

ROOT = Path(__file__).resolve().parents[3]
SOURCES = [
    (path.name, path.read_text())
    for directory in ("src", "include")
    for path in (ROOT / directory).rglob("*")
    if path.suffix in (".c", ".h", ".py")
]


def value_of(reference):
    file, name, less = re.fullmatch(r'(?:([\w.]+):)?(\w+|".+")(-1)?', reference).groups()
    before = re.escape(name[1:-1]) if name[0] == '"' else rf"\b{name} (?:= )?"
    pattern = re.compile(rf"{before}(\d+(?: (?:<<|\*) \d+)?)")
    texts = (text for source, text in SOURCES if file in (None, source) and name.strip('"') in text)
    values = {eval(number) for text in texts for number in pattern.findall(text)}
    shift = SHIFTS["".join(re.findall(r"_([KM]IB)", name))]
    return (values.pop() << shift) - bool(less) if len(values) == 1 else f"{name}?"


table = (ROOT / "assets/manual/limits.md").read_text()
stated = dict(re.findall(r"(?m)^\| (.+?) \| ([^|]*\d[^|]*) \|", table))
for label in stated | ROWS:
    numbers = re.findall(r"(\d[\d,]*)(?: ([KMG]iB))?", stated.get(label, ""))
    found = [int(count.replace(",", "")) << SHIFTS[unit.upper()] for count, unit in numbers]
    expected = [value_of(reference) for reference in ROWS.get(label, "unlisted").split("; ")]
    if found != expected:
        print(f"{label}: the manual has {found}, and the source {expected}")
