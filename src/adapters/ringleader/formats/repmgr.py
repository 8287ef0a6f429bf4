"""Parses repmgr.conf, which has the syntax of postgresql.conf."""

import re
from collections.abc import Mapping, Sequence

from ringleader.assignment import FileKind
from ringleader.config import ConfigFile, Reason, Rules, specific_host
from ringleader.formats.postgres import (
    are_mostly,
    filter_with_includes,
    includes,
    names_in,
    psycopg2,
    settings_in,
)
from ringleader.settings import Tree

RULES = Rules(
    replaced={
        Reason.ADDRESS: "conninfo.host* conninfo.port",
        Reason.PEERS: "node_id node_name",
        Reason.PATH: "data_directory *_bindir",
        Reason.PROCESS: "ssh_options",
        Reason.BEHAVIOUR: "pg_basebackup_options",
        Reason.COMMAND: "promote_command follow_command service_*_command",
    },
    dropped={
        Reason.ADDRESS: "conninfo.service",
        Reason.SERVICE: "barman_* pg_backupapi_*",
        Reason.PATH: "config_directory *file tablespace_mapping include*",
        Reason.CERTIFICATE: "conninfo.ssl* conninfo.gss* conninfo.channel_binding",
        Reason.COMMAND: "*_command pg_ctl_options rsync_options",
        Reason.PROCESS: "log_facility log_level",
        Reason.ACCESS: "conninfo.password use_primary_conninfo_password",
    },
    lasting="conninfo.host*",
)

# The usual commands, which only need our paths. Captures the arguments of repmgr.
_OPTION = r"(?:-f|--config-file)[ =]?[\w./-]+|--log-to-file|--verbose|-v|(?:-L|--log-level)[ =]?\w+"
_ARGUMENT = (
    r"standby|promote|follow|--siblings-follow|--upstream-node-id[ =]%n|--(?:no-)?wait|-[wW]"
)
_REPMGR_COMMAND = re.compile(rf"(?:[\w./-]*/)?repmgr((?: +(?:{_OPTION}|{_ARGUMENT}))+)")
_SERVICE_COMMAND = re.compile(
    r"(sudo +)?([\w./-]*/)?(systemctl|service|pg_ctl(cluster)?) [\w@./ -]+"
)

_DISTINCTIVE_NAME = re.compile(
    r"node_(id|name)|conninfo|failover|priority|location|(promote|follow)_command|always_promote"
    r"|(reconnect|monitor|monitoring|connection_check|promote_check|repmgrd?|service|child_nodes"
    r"|event_notification|failover|election|degraded|sibling|witness|standby|barman|async)_\w+"
    r"|primary_(visibility|notification|follow)_\w+|use_replication_slots|replication_(user|type)"
)
_KNOWN_NAME = re.compile(
    rf"{_DISTINCTIVE_NAME.pattern}|cluster|node|passfile|(log|include)\w*"
    r"|\w+_(directory|bindir|options|command|timeout|warning|critical)"
)


def with_parsed_conninfo(file: ConfigFile, settings: Mapping[str, str]) -> Tree:
    if "conninfo" not in settings:
        return dict(settings)
    try:
        return {**settings, "conninfo": psycopg2.extensions.parse_dsn(settings["conninfo"])}
    except (psycopg2.Error, UnicodeError):
        raise file.error("conninfo is not a valid connection string") from None


def _filter(file: ConfigFile, settings: Tree) -> Tree:
    """Filters one setting. A command that only runs repmgr becomes the list of its arguments."""
    [(name, value)] = settings.items()
    if name in ("promote_command", "follow_command") and (
        match := _REPMGR_COMMAND.fullmatch(value)
    ):
        file.mark_replaced(name, Reason.PATH)
        return {name: re.sub(rf"(?<= )({_OPTION})", "", match[1]).split()}

    verb = name.removeprefix("service_").removesuffix("_command")
    if (
        name == f"service_{verb}_command"
        and _SERVICE_COMMAND.fullmatch(value)
        and verb in value.split()
    ):
        file.mark_replaced(name, Reason.PROCESS)
        return {}
    return file.filter(with_parsed_conninfo(file, settings), RULES)


def filter_settings(layers: Sequence[ConfigFile]) -> Tree:
    """Returns the accepted settings of one node's files."""
    if not any("node_id" in settings_in(file) for file in layers):
        problem = "it has no node_id, so repmgr 4 and later reject it; is it for repmgr 3?"
        raise layers[0].error(problem)
    return {
        name: value
        for file in layers
        for name, value in filter_with_includes(file, _filter).items()
    }


def _is_for_repmgr(file: ConfigFile) -> bool:
    names = names_in(file)
    return are_mostly(names, _KNOWN_NAME) and any(map(_DISTINCTIVE_NAME.fullmatch, names))


def _address(file: ConfigFile) -> dict[str, object]:
    conninfo = with_parsed_conninfo(file, settings_in(file)).get("conninfo", {})
    return {"host": specific_host(conninfo.get("host")), "port": conninfo.get("port")}


MANAGER_FILE = FileKind(
    "repmgr.conf",
    matches=_is_for_repmgr,
    source="cat /opt/bitnami/repmgr/conf/repmgr.conf",
    is_layered=True,
    identity=lambda file: {name: settings_in(file).get(name) for name in ("node_id", "node_name")},
    address=_address,
    includes=includes,
)
