"""Parses postgresql.conf and pg_hba.conf, and locates the PostgreSQL installation."""

import os
import re
import shutil
from collections.abc import Callable, Iterator, Mapping, Sequence
from functools import partial
from pathlib import Path, PurePath
from typing import Any

from ringleader import Failed, Library, UsageError
from ringleader.assignment import FileKind, Include
from ringleader.config import ConfigFile, Reason, Rules, specific_host
from ringleader.errors import attempt
from ringleader.node import write_lines
from ringleader.programs import find_selected
from ringleader.settings import Tree

psycopg2 = Library("psycopg2", errors=("Error",))

HBA_LINES = ("local all all trust", "host all all all trust", "host replication all all trust")

RULES = Rules(
    replaced={
        Reason.ADDRESS: "listen_addresses port",
        Reason.PATH: "data_directory config_file hba_file ident_file unix_socket_director*",
        Reason.PROCESS: "shared_buffers log_destination log_line_prefix log_timezone lc_*",
    },
    dropped={
        Reason.PEERS: "primary_conninfo primary_slot_name",
        Reason.BEHAVIOUR: "recovery_target*",
        Reason.CERTIFICATE: "ssl ssl_* krb_*",
        Reason.PATH: "include* *_file *_directory dynamic_library_path *_tablespace* log_file*",
        Reason.COMMAND: "*_command archive_library",
        Reason.PROCESS: "logging_collector log_error_verbosity log_min_messages syslog_* "
        "huge_page* *shared_memory* unix_socket_*",
    },
)

_QUOTED = r"'((?:[^'\\]|''|\\.)*)'"
_SETTING = re.compile(rf"([\w.]+)(?:\s*=\s*|\s+)(?!\s)(?:{_QUOTED}\s*|([^#']*))(?:#.*)?")
_LEADING_NAME = re.compile(r"[\w.]{1,200}(?=\s*=)|(\w{1,99}_\w{1,99}|include)(?=\s|$)")
_AUTO_FILE = "postgresql.auto.conf"
# Names and prefixes of the settings of PostgreSQL and its common extensions.
_KNOWN_NAME = re.compile(
    r"(allow|archive|array|authentication|autovacuum|backend|bgwriter|bonjour|bytea|check"
    r"|checkpoint|client|commit|compute|constraint|cpu|cursor|deadlock|debug|dynamic|effective"
    r"|enable|event|extra|from|full|geqo|gin|hash|hot|huge|idle|ignore|io|jit|join|krb|lc|lock|log"
    r"|logging|logical|maintenance|max|min|old|parallel|plan|primary|promote|random|recovery"
    r"|reserved|restart|restore|row|seq|session|shared|ssl|standard|statement|stats|summarize"
    r"|superuser|synchroniz\w+|sync|syslog|tcp|temp|timezone|track|transaction|unix|update|vacuum"
    r"|wal|work)_\w+|synchronous_\w+|default_(stat|ta|te|to|tr)\w+|data_(directory|sync_retry)"
    r"|(config|hba|ident|external_pid)_file|include(_dir|_if_exists)?|listen_addresses|port|fsync"
    r"|autovacuum|bonjour|geqo|jit|ssl|timezone|(date|interval)style|cluster_name|search_path"
    r"|backslash_quote|escape_string_warning|exit_on_error|local_preload_libraries|xml\w+"
    r"|password_encryption|(pg\w+|auto_explain|citus|cron|repmgr|timescaledb)\.\w+"
)


def program(name: str) -> Path:
    """Returns the path of one of PostgreSQL's programs, which Debian keeps off the PATH."""
    versions = Path("/usr/lib/postgresql").glob("*/bin/postgres")
    newest = max(versions, key=lambda path: float(path.parts[-3]), default=None)
    if not (server := shutil.which("postgres") or newest):
        raise Failed("PostgreSQL is missing")

    path = Path(server).resolve().with_name(name)
    if find_selected("postgres") and not path.with_name("initdb").exists():
        raise UsageError(f"{path.parent} has postgres, but not PostgreSQL's other programs")
    return path


def is_on(value: object) -> bool:
    return str(value).lower() in ("on", "true", "yes", "1")


def write_settings(path: Path, settings: Mapping[str, object]) -> None:
    texts = {name: str(value).replace("'", "''") for name, value in settings.items()}
    write_lines(path, (f"{name} = '{text}'" for name, text in texts.items()))


# ---- parsing ----


def _parse(file: ConfigFile) -> Iterator[tuple[str, str]]:
    """Yields each name and value. Backslashes in values are preserved."""
    for number, line in file.lines():
        if not (match := _SETTING.fullmatch(line)):
            raise file.error("expected NAME = VALUE, as in postgresql.conf", number)
        name, quoted, bare = match.groups()
        yield name.lower(), bare.strip() if quoted is None else re.sub(r"['\\]'", "'", quoted)


def _is_from_alter_system(file: ConfigFile) -> bool:
    return "overwritten by the ALTER SYSTEM" in file.text


def _included_path(name: str, value: str) -> str:
    if name == "include_dir":
        return f"{value}/*.conf"
    return value if name in ("include", "include_if_exists") else ""


def includes(file: ConfigFile) -> list[Include]:
    paths = (_included_path(name, value) for name, value in _parse(file))
    return [Include(path) for path in paths if path]


def _with_includes(file: ConfigFile) -> Iterator[tuple[ConfigFile, str, str]]:
    """Yields each setting with its file, in the order in which the server reads them."""
    for name, value in _parse(file):
        yield file, name, value
        parts = file.parts.get(_included_path(name, value), ())
        for part in sorted(parts, key=lambda part: PurePath(part.path).name):
            yield from _with_includes(part)

    for part in file.parts.get(_AUTO_FILE, ()):
        yield from _with_includes(part)


def settings_in(file: ConfigFile) -> dict[str, str]:
    """Returns the settings of a file and its includes."""
    return {name: value for _, name, value in _with_includes(file)}


def filter_with_includes(
    file: ConfigFile, filter_settings: Callable[[ConfigFile, Tree], Tree]
) -> Tree:
    """Filters a file and its includes. Each change is recorded on the file that has the line."""
    settings: Tree = {}
    for owner, name, value in _with_includes(file):
        if owner.parts.get(_included_path(name, value)):
            owner.mark_replaced(name, Reason.PATH)
        elif name == "include":
            owner.mark_missing_include(name, value)
        else:
            settings |= filter_settings(owner, {name: value})
    return settings


# ---- filtering ----


def libraries_in(value: object) -> list[str]:
    return [PurePath(word).stem for word in re.findall(r"""[^\s,'"]+""", str(value))]


def is_installed(library: str) -> bool:
    server = attempt(program, "postgres")
    directories = "lib", "lib/postgresql", "lib64/pgsql"
    return not server or any(
        os.path.exists(server.parent.parent / directory / f"{library}.so")
        for directory in directories
    )


def _installed_libraries(file: ConfigFile, name: str, value: object) -> str:
    libraries = libraries_in(value)
    for library in libraries:
        if not is_installed(library):
            file.mark_dropped(f"{name} {library}", Reason.INSTALLED)
    return ",".join(filter(is_installed, libraries))


def _relocate_standbys(file: ConfigFile, name: str, value: str, nodes: Mapping[str, str]) -> str:
    """Replaces the standby names with those of their nodes, or else all with a wildcard. Preserves
    the required count."""
    count, _, listed = value.rpartition("(")
    standbys = re.findall(r'[^\s,")]+', listed.lower())
    known = {"*": "*", **{old.lower(): f'"{new}"' for old, new in nodes.items()}}
    is_known = all(standby in known for standby in standbys)
    if standbys != ["*"]:
        file.mark_replaced(name, Reason.PEERS if is_known else Reason.BEHAVIOUR)

    replacement = ", ".join(known[standby] for standby in standbys) if is_known else "*"
    return f"{count}({replacement})" if count else replacement


def _is_harmless(name: str, value: object) -> bool:
    """Returns true for a setting that RULES would drop, but that needs nothing from its machine."""
    is_disabled = value == "" if name.endswith("_command") else name == "ssl" and not is_on(value)
    return is_disabled or (name == "recovery_target_timeline" and value in ("latest", "current"))


def filter_parameters(
    file: ConfigFile, parameters: Mapping[str, Any], nodes: Mapping[str, str]
) -> Tree:
    """Returns the PostgreSQL settings, adapted to the test. `nodes` maps the user's names of
    standbys to nodes."""
    kept = {}
    for name, value in parameters.items():
        if name.endswith("_preload_libraries"):
            kept[name] = _installed_libraries(file, name, value)
        elif name == "synchronous_standby_names" and value:
            kept[name] = _relocate_standbys(file, name, str(value), nodes)
        elif name == "archive_command" and value and not file.runs_commands:
            file.mark_replaced(name, Reason.COMMAND)
            kept[name] = "true"  # if unset, WAL piles up and repmgr refuses a switchover
        elif _is_harmless(name, value) or file.accepts(name, value, RULES):
            kept[name] = value
            file.record(name, value)
    return kept


def filter_server_settings(file: ConfigFile, nodes: Mapping[str, str]) -> Tree:
    return filter_with_includes(file, partial(filter_parameters, nodes=nodes))


# ---- file detection ----


def names_in(file: ConfigFile) -> list[str]:
    """Returns the setting name on each line, or "" for lines typical of other formats, such as
    uppercase names or a plain word without an equals sign. Returns [] for a file with sections."""
    lines = [line for _, line in file.lines()]
    if any(re.fullmatch(r"\[.+]", line) for line in lines):
        return []

    matches = map(_LEADING_NAME.match, lines)
    return [match[0].lower() if match and not match[0].isupper() else "" for match in matches]


def are_mostly(names: Sequence[str], pattern: re.Pattern[str]) -> bool:
    return 0 < len(names) <= 2 * sum(bool(pattern.fullmatch(name)) for name in names)


def _is_for_server(file: ConfigFile) -> bool:
    names = names_in(file)
    return are_mostly(names, _KNOWN_NAME) and not {"node_id", "node_name", "conninfo"} & {*names}


def _server_includes(file: ConfigFile) -> list[Include]:
    """Adds postgresql.auto.conf, which the server implicitly reads last."""
    if _is_from_alter_system(file):
        return []
    return [*includes(file), Include(_AUTO_FILE, _is_from_alter_system)]


def _address(file: ConfigFile) -> dict[str, object]:
    settings = settings_in(file)
    hosts = map(specific_host, re.findall(r"[^\s,]+", settings.get("listen_addresses", "")))
    return {
        "listen_addresses": ",".join(filter(None, hosts)),
        **{name: settings.get(name) for name in ("port", "cluster_name")},
    }


def _is_hba(file: ConfigFile) -> bool:
    rule = re.compile(r"(local|host(no)?(ssl|gssenc)?)(\s+[^\s=]\S*){3}.*")
    return are_mostly([line for _, line in file.lines() if not line.startswith("include")], rule)


SERVER_FILE = FileKind(
    "postgresql.conf",
    matches=_is_for_server,
    source="sh -c 'cat $PGDATA/postgresql.conf'",
    is_layered=True,
    address=_address,
    includes=_server_includes,
)
# Refers to the user's networks, so it is replaced entirely.
HBA_FILE = FileKind("pg_hba.conf", matches=_is_hba, source="", is_layered=True)
