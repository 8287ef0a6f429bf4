"""postgresql.conf and pg_hba.conf, and the installation that is to run them."""

import re
import shutil
from collections.abc import Iterator, Mapping, Sequence
from pathlib import Path, PurePath
from typing import Any

from ringleader import Failed
from ringleader.config import ConfigFile, Reason, Rules, Tree
from ringleader.errors import attempt
from ringleader.node import write_lines

HBA_LINES = ("local all all trust", "host all all all trust", "host replication all all trust")

RULES = Rules(
    replaced={
        Reason.ADDRESS: "listen_addresses port",
        Reason.PATH: "data_directory config_file hba_file ident_file unix_socket_director*",
        Reason.PROCESS: "shared_buffers log_destination log_line_prefix log_timezone",
        Reason.INSTALLED: "lc_*",
    },
    left_out={
        Reason.PEERS: "primary_conninfo primary_slot_name recovery_target*",
        Reason.CERTIFICATE: "ssl ssl_* krb_*",
        Reason.PATH: "include* *_file *_directory dynamic_library_path *_tablespace* log_file*",
        Reason.COMMAND: "*_command archive_library",
        Reason.PROCESS: "logging_collector log_error_verbosity log_min_messages syslog_* "
        "huge_page* *shared_memory* unix_socket_*",
    },
)

_QUOTED = r"'((?:[^'\\]|''|\\.)*)'"
_SETTING = re.compile(rf"([\w.]+)(?:\s*=\s*|\s+)(?:{_QUOTED}\s*|([^#']*))(?:#.*)?")


def program(name: str) -> Path:
    """Returns the path of one of PostgreSQL's programs, which Debian keeps off the PATH."""
    versions = Path("/usr/lib/postgresql").glob("*/bin/postgres")
    newest = max(versions, key=lambda path: float(path.parts[-3]), default=None)
    if not (server := shutil.which("postgres") or newest):
        raise Failed("PostgreSQL is missing")
    return Path(server).resolve().with_name(name)


def is_on(value: object) -> bool:
    return str(value).lower() in ("on", "true", "yes", "1")


def write_settings(path: Path, settings: Mapping[str, object]) -> None:
    texts = {name: str(value).replace("'", "''") for name, value in settings.items()}
    write_lines(path, (f"{name} = '{text}'" for name, text in texts.items()))


# ---- parsing ----


def _is_hba(file: ConfigFile) -> bool:
    return any(re.match(r"(local|host\w*)(\s+[^\s=]\S*){3}", line) for _, line in file.lines())


def _parse(file: ConfigFile) -> Iterator[tuple[str, str]]:
    """Backslashes stay in the values, and are written as they were."""
    for number, line in file.lines():
        if not (match := _SETTING.fullmatch(line)):
            raise file.error("expected NAME = VALUE, as in postgresql.conf", number)
        name, quoted, bare = match.groups()
        yield name.lower(), bare.strip() if quoted is None else re.sub(r"['\\]'", "'", quoted)


def _included(name: str, value: str, files: Sequence[ConfigFile]) -> list[ConfigFile]:
    is_include = name in ("include", "include_if_exists")
    return [file for file in files if is_include and file.name == PurePath(value).name]


def _with_includes(file: ConfigFile, files: Sequence[ConfigFile]) -> dict[str, str]:
    others = [other for other in files if other is not file]
    settings: dict[str, str] = {}
    for name, value in _parse(file):
        if parts := _included(name, value, others):
            file.replace(name, Reason.PATH)
            settings |= _with_includes(parts[0], others)
        else:
            settings[name] = value
    return settings


def parse_files(files: Sequence[ConfigFile]) -> list[tuple[ConfigFile, dict[str, str]]]:
    """Returns the settings of each file. One that another includes becomes a part of that.
    A pg_hba.conf has none: it speaks of the user's networks, and is replaced as a whole."""
    for file in filter(_is_hba, files):
        file.replace("all lines", Reason.ACCESS)

    files = [file for file in files if not _is_hba(file)]
    parts = [
        part
        for file in files
        for name, value in _parse(file)
        for part in _included(name, value, files)
        if part is not file
    ]
    return [(file, _with_includes(file, files)) for file in files if file not in parts]


# ---- what stays ----


def libraries_in(value: object) -> list[str]:
    return [PurePath(word).stem for word in re.findall(r"""[^\s,'"]+""", str(value))]


def _is_installed(library: str) -> bool:
    server = attempt(program, "postgres")
    folders = "lib", "lib/postgresql", "lib64/pgsql"
    return not server or any(
        (server.parent.parent / folder / f"{library}.so").exists() for folder in folders
    )


def _installed_libraries(file: ConfigFile, name: str, value: object) -> str:
    libraries = libraries_in(value)
    for library in libraries:
        if not _is_installed(library):
            file.leave_out(f"{name} {library}", Reason.INSTALLED)
    return ",".join(filter(_is_installed, libraries))


def _any_standbys(file: ConfigFile, name: str, value: str) -> str:
    """Keeps how many standbys must confirm a commit, but not their names."""
    count, bracket, _ = value.partition("(")
    ours = f"{count}(*)" if bracket else "*"
    if ours != value:
        file.replace(name, Reason.PEERS)
    return ours


def kept_parameters(file: ConfigFile, parameters: Mapping[str, Any]) -> Tree:
    """Returns these settings of PostgreSQL as they can be used here."""
    kept = {}
    for name, value in parameters.items():
        if name.endswith("_preload_libraries"):
            kept[name] = _installed_libraries(file, name, value)
        elif name == "synchronous_standby_names" and value:
            kept[name] = _any_standbys(file, name, str(value))
        elif name == "archive_command" and value and not file.runs_commands:
            file.replace(name, Reason.COMMAND)
            kept[name] = "true"  # without any, WAL piles up, and repmgr refuses a switchover
        elif file.keeps(name, value, RULES):
            kept[name] = value
    return kept


def server_files(parsed: Sequence[tuple[ConfigFile, Mapping[str, str]]]) -> list[Tree]:
    """Returns what stays of each postgresql.conf. A file counts as a part of the one before it if
    that has `include_dir` and it has not, or if ALTER SYSTEM has written it."""
    servers: list[Tree] = []
    takes_parts = False
    for file, settings in parsed:
        is_part = takes_parts and "include_dir" not in settings
        if not servers or not (is_part or "overwritten by the ALTER SYSTEM" in file.text):
            servers.append({})
            takes_parts = "include_dir" in settings
        servers[-1] |= kept_parameters(file, settings)
    return servers
