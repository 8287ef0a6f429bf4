"""repmgr.conf, whose syntax is that of postgresql.conf."""

from collections.abc import Mapping

from ringleader.config import ConfigFile, Reason, Rules, Tree
from ringleader.shared.postgres import psycopg2

RULES = Rules(
    replaced={
        Reason.ADDRESS: "conninfo.host* conninfo.port",
        Reason.PEERS: "node_id node_name",
        Reason.PATH: "data_directory *_bindir pg_basebackup_options",
        Reason.COMMAND: "promote_command follow_command service_*_command ssh_options",
    },
    left_out={
        Reason.ADDRESS: "conninfo.service",
        Reason.SERVICE: "barman_* pg_backupapi_*",
        Reason.PATH: "config_directory *file tablespace_mapping include*",
        Reason.CERTIFICATE: "conninfo.ssl* conninfo.gss* conninfo.channel_binding",
        Reason.COMMAND: "*_command pg_ctl_options rsync_options",
        Reason.PROCESS: "log_facility log_level",
        Reason.ACCESS: "conninfo.password use_primary_conninfo_password",
    },
)


def with_parsed_conninfo(file: ConfigFile, settings: Mapping[str, str]) -> Tree:
    if "conninfo" not in settings:
        return dict(settings)
    try:
        return {**settings, "conninfo": psycopg2.extensions.parse_dsn(settings["conninfo"])}
    except (psycopg2.Error, UnicodeError):
        raise file.error("conninfo is no connection string") from None


def kept_settings(file: ConfigFile, settings: Mapping[str, str]) -> Tree:
    if "node_id" not in settings:
        raise file.error("it has no node_id, so repmgr 4 and later refuse it; is it for repmgr 3?")
    return file.kept(with_parsed_conninfo(file, settings), RULES)
