"""Parses MySQL and MariaDB option files: my.cnf and its fragments."""

import re
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass, replace

from ringleader.assignment import FileKind, Include
from ringleader.config import ConfigFile, Reason, Rules, find_secrets, specific_host

_RULES = Rules(
    replaced={
        Reason.ADDRESS: "bind_address port report_host",
        Reason.PATH: "datadir socket pid_file log_error",
        Reason.PROCESS: "innodb_buffer_pool_size innodb_use_native_aio",
    },
    dropped={
        # Semisynchronous replication would wait for replicas outside the cluster.
        Reason.BEHAVIOUR: "rpl_semi_sync_* skip_networking proxy_protocol_networks",
        Reason.COMMAND: "wsrep_notify* init_file",
        Reason.ADDRESS: "*_address *_port *_endpoints mysqlx*",
        Reason.CERTIFICATE: "ssl* *_ssl* tls_* *_tls_* require_secure_transport encrypt_* "
        "*_encrypt_* *_encryption innodb_*encrypt* *_key_management* keyring*",
        Reason.PATH: "*dir *_dirs *_directory *_directories *_file *_filename *_path chroot "
        "language log_basename log_bin_index relay_log_index log_tc secure_file_priv",
        Reason.INSTALLED: "early_plugin_load provider_* query_response_time*",
        Reason.PROCESS: "user daemonize memlock large_pages log_error_* log_output log_syslog* "
        "general_log server_audit* audit_log* key_buffer* aria_pagecache_buffer_size "
        "innodb_buffer_pool_size_* innodb_buffer_pool_chunk_size innodb_buffer_pool_instances "
        "innodb_log_buffer_size innodb_log_file_size innodb_log_files_in_group "
        "innodb_dedicated_server innodb_numa_interleave",
        # Replication filters would exclude our clients' table.
        Reason.ACCESS: "skip_grant_tables validate_password* *_password_check* "
        "connection_control* pam_* binlog_do_db replicate_*do_* *allowlist *whitelist",
    },
    local="admin_* mysqlx*",
)
_SERVER_GROUP = re.compile(r"(mysqld|mariadbd?)(-[\d.]+)?|server|client-server|galera")
_LINE = re.compile(r"""([\w.-]+)\s*(?:=\s*((?:"[^"]*"|'[^']*'|[^#])*))?(?:#.*)?""")
_INCLUDE = re.compile(r"!include\s+(.+)")
_DISTINCTIVE_LINE = re.compile(
    r"(?i:\[\s*(mysql|maria|galera|client-|sst]|xtrabackup))|!include(dir)?\s"
    r"|(loose[-_])?(innodb|wsrep|group[-_]replication)[-_][\w-]+\s*="
)


@dataclass(frozen=True)
class Setting:
    """A line of my.cnf. The last line with a given name wins."""

    spelling: str  # the name as written, possibly with dashes or `loose`
    text: str | None  # the value with its quotes; None for a flag

    @property
    def name(self) -> str:
        return self.spelling.lower().replace("-", "_").removeprefix("loose_")

    @property
    def value(self) -> str:
        return "on" if self.text is None else self.text.strip("'\"")

    def __str__(self) -> str:
        return self.spelling if self.text is None else f"{self.spelling}={self.text}"


def as_lines(settings: Mapping[str, object]) -> list[Setting]:
    """Converts settings to lines. An empty value becomes a flag."""
    return [Setting(name, str(value) or None) for name, value in settings.items()]


def value_of(lines: Sequence[Setting], name: str, default: str = "") -> str:
    return next((line.value for line in reversed(lines) if line.name == name), default)


def is_off(value: str) -> bool:
    return value.lower() in ("0", "off", "false")


def parse(file: ConfigFile) -> Iterator[tuple[ConfigFile, Setting]]:
    """Yields each server setting with its file, following !include. Drops other groups."""
    group = ""
    for number, line in file.lines(comments="#;"):
        if (include := _INCLUDE.match(line)) and (parts := file.parts.get(include[1])):
            file.mark_replaced("!include", Reason.PATH)
            yield from (setting for part in parts for setting in parse(part))
        elif line.startswith("!include"):
            file.mark_missing_include(line.split()[0], include[1] if include else "*")
        elif header := re.match(r"\[(.+?)\]", line):
            group = header[1].strip().lower()
        elif not group:
            raise file.error("expected a group such as [mysqld], as in a my.cnf", number)
        elif not (match := _LINE.fullmatch(line)):
            raise file.error("expected NAME or NAME=VALUE", number)
        else:
            setting = Setting(match[1], match[2] and match[2].strip())
            if _SERVER_GROUP.fullmatch(group):
                yield file, setting
            else:
                file.secrets += find_secrets(setting.name, setting.text)
                file.mark_dropped(f"[{group}]", Reason.PROCESS)


def _filter_plugins(file: ConfigFile, line: Setting) -> Iterator[Setting]:
    """Accepts only the clone plugin. The `mysql` adapter loads group_replication itself."""
    for library in re.findall(r"(?<![\w-])([\w-]+)(?:\.so|\.dll)?\s*(?:;|$)", line.value):
        if library == "mysql_clone":
            yield Setting("plugin_load_add", "mysql_clone.so")
        elif library != "group_replication":
            file.mark_dropped(f"{line.name} {library}", Reason.INSTALLED)


def filter_setting(file: ConfigFile, line: Setting, rules: Rules) -> Iterator[Setting]:
    """Yields the accepted form of `line`, applying `rules` and the common rules."""
    # A boolean is no secret.
    value = None if line.value.lower() in ("on", "off", "0", "1") else line.value
    if line.name in ("plugin_load", "plugin_load_add"):
        yield from _filter_plugins(file, line)
    elif line.name in ("log_bin", "relay_log") and "/" in line.value:
        file.mark_replaced(line.name, Reason.PATH)
        yield replace(line, text=line.name)
    elif line.name == "default_time_zone" and re.match(r"(?i)(?!system)[a-z]", line.value):
        file.mark_dropped(line.name, Reason.INSTALLED)  # the time zone tables are empty
    elif file.accepts(line.name, value, rules) and file.accepts(line.name, value, _RULES):
        file.record(line.name, line.value)
        yield line


def _is_option_file(file: ConfigFile) -> bool:
    """Other formats also have [client] or [server] sections, but never only these."""
    lines = [line for _, line in file.lines(comments="#;")]
    groups = {line.lower() for line in lines if line.startswith("[")}
    return any(map(_DISTINCTIVE_LINE.match, lines)) or bool(
        groups and groups <= {"[client]", "[server]"}
    )


def _includes(file: ConfigFile) -> list[Include]:
    """!includedir is not followed: the fragments may be for different nodes, and are layered."""
    return [Include(match[1]) for _, line in file.lines() if (match := _INCLUDE.match(line))]


def option_file(identity: str = "", address: str = "") -> FileKind:
    """Returns the my.cnf FileKind for a system. The arguments are space-separated setting names."""

    def values(file: ConfigFile, names: str) -> dict[str, str]:
        lines = [line for _, line in parse(file)]
        return {name: specific_host(value_of(lines, name)) for name in names.split()}

    return FileKind(
        "my.cnf",
        matches=_is_option_file,
        source="sh -c 'echo [mysqld]; my_print_defaults mysqld mariadb galera | cut -c3-'",
        is_layered=True,
        identity=lambda file: values(file, identity),
        address=lambda file: values(file, address),
        includes=_includes,
    )
