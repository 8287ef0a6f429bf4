"""Detects unsupported files, such as Compose files, that users pass instead of a server's own.

They are not parsed, because their meaning depends on the release of the image, chart or operator.
"""

import re
from collections.abc import Mapping
from dataclasses import dataclass

from ringleader.config import ConfigFile
from ringleader.errors import UsageError

_COMPOSE = "docker compose exec -T SERVICE"
_DOCKER = "docker exec CONTAINER"
_KUBECTL = "kubectl exec POD --"


@dataclass(frozen=True)
class _Format:
    title: str
    pattern: str  # matches a line, or the whole text if it starts with \A
    shell: str  # command prefix for running inside the container


# No server reads these, so they are rejected even if they resemble its format.
_DEPLOYMENTS = (
    _Format("a Compose file", r"^services:\s*(#.*)?$", _COMPOSE),
    _Format(
        "Helm values",
        r"^(image|replicaCount|architecture|global|persistence|resources|(full)?nameOverride):",
        _KUBECTL,
    ),
    _Format("a Dockerfile", r"^FROM \S+", _DOCKER),
    _Format("a shell script", r"\A#!\s*/\S*\b(env +)?(ba|da|a)?sh\b", _DOCKER),
)
_OTHERS = (
    _Format(
        "a Kubernetes manifest or an operator's resource",
        r'^(apiVersion|[ \t]*"apiVersion"):',
        _KUBECTL,
    ),
    _Format("a systemd unit", r"^\[(Unit|Service)]", _DOCKER),
    _Format(
        "a file of environment variables",
        r"\A(?:[ \t]*(?:#.*)?\n)*(export +)?[A-Z][A-Z\d_]*=",
        _DOCKER,
    ),
    _Format("Helm values or other YAML", r"^[\w.-]+:[ \t]*\n\s+[\w.-]+:", _KUBECTL),
)

_POOLERS = {
    "PgBouncer": r"^\[(pgbouncer|databases)]",
    "Pgpool-II": r"^backend_hostname0\b",
    "ProxySQL": r"^(admin|mysql)_variables\s*=",
    "MaxScale": r"^\[maxscale]",
    "MySQL Router": r"^\[routing[]:]",
}


def _format_of(file: ConfigFile, formats: tuple[_Format, ...]) -> _Format | None:
    return next(
        (item for item in formats if re.search(item.pattern, file.text, re.MULTILINE)), None
    )


def is_deployment(file: ConfigFile) -> bool:
    return bool(_format_of(file, _DEPLOYMENTS))


def reject_pooler(file: ConfigFile) -> None:
    """Raises UsageError for the configuration of a proxy other than HAProxy."""
    for title, pattern in _POOLERS.items():
        if re.search(pattern, file.text, re.MULTILINE):
            raise file.error(
                f"this looks like a file of {title}, and a proxy node runs only HAProxy. Run "
                f"{title} as an --app alongside your application (ringleader help proxies)"
            )


def rejection(file: ConfigFile, sources: Mapping[str, str]) -> UsageError:
    """Returns the error for an unsupported file, without quoting its content. `sources` maps each
    supported file name to the command that prints it in a container."""
    expected = " or ".join(sources)
    found = _format_of(file, _DEPLOYMENTS + _OTHERS)
    problem = f"looks like {found.title}, not like" if found else "does not look like"
    shell = found.shell if found else _DOCKER
    commands = "; ".join(
        f"{source if source.startswith('kubectl ') else f'{shell} {source}'} > {name}"
        for name, source in sources.items()
    )
    return file.error(
        f"this {problem} {expected}. Give the file that the server reads instead, and flags after "
        f"the system's name. Its path depends on the image: {commands}"
    )
