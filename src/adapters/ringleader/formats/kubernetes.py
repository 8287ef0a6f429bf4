"""Parses the scheduler's Pod manifest and KubeSchedulerConfiguration."""

import re

from ringleader.assignment import FileKind
from ringleader.config import ConfigFile, Reason, Rules, literal_name, specific_host
from ringleader.options import parse_flags
from ringleader.settings import Tree

RULES = Rules(
    replaced={
        Reason.ADDRESS: "bind-address secure-port",
        Reason.PATH: "kubeconfig config clientConnection.kubeconfig",
        Reason.ACCESS: "authorization-always-allow-paths",
    },
    dropped={
        Reason.ADDRESS: "master address port *BindAddress",
        Reason.SERVICE: "extenders",
        Reason.CERTIFICATE: "tls-* cert-dir *-ca-file requestheader-*",
        Reason.ACCESS: "authentication-* authorization-*",
        Reason.PATH: "*-file write-config-to",
        Reason.PROCESS: "log*",
        Reason.INSTALLED: "profiles",  # a profile may name plugins of another build
    },
    local="*",
)


def _has_kind(file: ConfigFile, kind: str) -> bool:
    """Checks the top-level `kind` of a YAML or JSON file, ignoring embedded objects."""
    start = r'[{,]\s*"kind"' if file.text.lstrip().startswith("{") else "^kind"
    return bool(re.search(rf"""{start}\s*:\s*["']?{kind}\b""", file.text, re.MULTILINE))


def filter_configuration(file: ConfigFile) -> Tree:
    tree = file.yaml()
    if not isinstance(tree.get("leaderElection") or {}, dict):
        raise file.error("expected lines NAME: VALUE under leaderElection")
    return file.filter(tree, RULES)


def scheduler_flags(file: ConfigFile) -> dict[str, str]:
    pod = file.yaml()
    try:
        container = pod["spec"]["containers"][0]
        program, *words = map(str, container["command"] + container.get("args", []))
    except (LookupError, TypeError, ValueError):
        program = ""

    if not program.endswith("kube-scheduler"):
        raise file.error("expected kube-scheduler as the command of the Pod's first container")
    return parse_flags(words)


POD_FILE = FileKind(
    "kube-scheduler.yaml",
    matches=lambda file: _has_kind(file, "Pod") and "kube-scheduler" in file.text,
    source="kubectl -n kube-system get pod SCHEDULER -o yaml",
    address=lambda file: {
        "bind-address": specific_host(literal_name(scheduler_flags(file).get("bind-address")))
    },
)
CONFIGURATION_FILE = FileKind(
    "scheduler-config.yaml",
    matches=lambda file: _has_kind(file, "KubeSchedulerConfiguration"),
    source="",
)
