"""The scheduler's Pod, and its KubeSchedulerConfiguration."""

from ringleader.config import ConfigFile, Reason, Rules, Tree
from ringleader.options import parse_flags

RULES = Rules(
    replaced={
        Reason.ADDRESS: "bind-address secure-port",
        Reason.PATH: "kubeconfig config clientConnection.kubeconfig",
        Reason.ACCESS: "authorization-always-allow-paths",
    },
    left_out={
        Reason.ADDRESS: "master address port *BindAddress",
        Reason.SERVICE: "extenders",
        Reason.CERTIFICATE: "tls-* cert-dir *-ca-file requestheader-*",
        Reason.ACCESS: "authentication-* authorization-*",
        Reason.PATH: "*-file write-config-to",
        Reason.PROCESS: "log*",
        Reason.INSTALLED: "profiles",  # a profile may name plugins of another build
    },
)


def scheduler_flags(file: ConfigFile, pod: Tree) -> dict[str, str]:
    try:
        container = pod["spec"]["containers"][0]
        program, *words = map(str, container["command"] + container.get("args", []))
    except (LookupError, TypeError, ValueError):
        program = ""

    if not program.endswith("kube-scheduler"):
        raise file.error("expected a KubeSchedulerConfiguration, or the Pod of kube-scheduler")
    return parse_flags(words)
