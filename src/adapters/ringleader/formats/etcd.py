"""etcd's YAML, and its file of variables."""

import re
import shlex

from ringleader.config import ConfigFile, Reason, Rules, Tree
from ringleader.options import parse_flags

ELECTION_SETTINGS = ("heartbeat-interval", "election-timeout", "pre-vote")
RULES = Rules(
    replaced={
        Reason.ADDRESS: "name listen-peer-urls listen-client-urls *advertise-*-urls",
        Reason.PEERS: "initial-cluster initial-cluster-state",
        Reason.PATH: "data-dir",
        Reason.ACCESS: "enable-grpc-gateway",
    },
    left_out={
        Reason.ADDRESS: "listen-*",
        Reason.SERVICE: "*distributed-tracing*",
        Reason.PEERS: "discovery* force-new-cluster",
        Reason.PATH: "wal-dir config-file",
        Reason.CERTIFICATE: "*-transport-security *-file *cert-* *tls* cipher-suites",
        Reason.PROCESS: "log-* debug enable-log-rotation *memory-mlock",
        Reason.ACCESS: "host-whitelist",
    },
)


def is_environment(file: ConfigFile) -> bool:
    """Debian's file has nothing but comments."""
    first = next((line for _, line in file.lines("#;")), "")
    return bool(re.match(r"(export\s+)?\w+\s*=", first)) or not first


def parse_environment(file: ConfigFile) -> Tree:
    """Returns the settings by the names of their flags."""
    if not re.search("ETCD_|DAEMON_ARGS", file.text):
        raise file.error("expected etcd's YAML, or lines ETCD_NAME=VALUE")

    file.text = file.text.replace("\\\n", "")
    settings: Tree = {}
    for left, right in file.assignments("#;").items():
        name = left.removeprefix("export").strip()
        try:
            value = " ".join(shlex.split(right, comments=True))
        except ValueError:
            raise file.error(f"the value of {name} lacks a closing quote") from None

        if name in ("DAEMON_ARGS", "ETCD_OPTS"):
            settings |= parse_flags(value.split())
        elif not name.startswith("ETCD_"):
            file.leave_out(name, Reason.PROCESS)
        elif value:
            settings[name.removeprefix("ETCD_").lower().replace("_", "-")] = value
    return settings


def parse_yaml(file: ConfigFile) -> Tree:
    """etcd ignores names that it does not know, and so would accept the file of any program."""
    usual = "data-dir|listen-|initial-|advertise-|snapshot-|quota-|auto-compaction-"
    if not re.search(rf"({usual}|{'|'.join(ELECTION_SETTINGS)})[\w-]*['\"]?\s*:", file.text):
        raise file.error("expected etcd's YAML, or lines ETCD_NAME=VALUE")

    settings = {str(name): value for name, value in file.yaml().items() if value is not None}
    if not any(re.match(usual, name) or name in ELECTION_SETTINGS for name in settings):
        raise file.error("etcd's settings have to be at the top level of this YAML")
    return settings


def kept_settings(file: ConfigFile) -> Tree:
    settings = parse_environment(file) if is_environment(file) else parse_yaml(file)
    if settings.get("proxy") in ("on", "readonly"):
        raise file.error("this is the file of a proxy; give that of a member")
    if "key=" in str(settings.get("auth-token")):
        file.leave_out("auth-token", Reason.CERTIFICATE)
        del settings["auth-token"]

    no_secrets = ("auth-token", "initial-cluster-token")
    tokens = {name: settings.pop(name) for name in no_secrets if name in settings}
    return file.kept(settings, RULES) | tokens
