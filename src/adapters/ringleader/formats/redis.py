"""redis.conf and sentinel.conf."""

import shlex
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass
from pathlib import PurePath

from ringleader.config import ConfigFile, Reason, Rules

RULES = Rules(
    replaced={
        Reason.ADDRESS: "bind port",
        Reason.ACCESS: "protected-mode",
        Reason.PEERS: "replicaof slaveof sentinel?known-* sentinel?myid",
        Reason.PATH: "dir logfile cluster-config-file",
    },
    left_out={
        Reason.ADDRESS: "*announce-ip* *announce-*port *announce-hostname *announce-client-* "
        "bind-source-addr cluster-port cluster-preferred-endpoint-type rdma-*",
        Reason.PEERS: "sentinel?*-epoch",
        Reason.PATH: "pidfile unixsocket* include aclfile",
        Reason.INSTALLED: "loadmodule",
        Reason.CERTIFICATE: "tls-*",
        Reason.COMMAND: "sentinel?*-script",
        Reason.PROCESS: "daemonize supervised syslog-* *proc-title* *cpulist",
    },
)


@dataclass(frozen=True)
class Directive:
    """A line of redis.conf or sentinel.conf. Of two with the same name, the later counts."""

    name: str  # in small letters; those of Sentinel have two words, as "sentinel monitor"
    text: str  # its arguments, as they were written

    @property
    def words(self) -> list[str]:
        try:
            return shlex.split(self.text) or [""]
        except ValueError:  # the server will say what is wrong with the quotes
            return self.text.split()

    def __str__(self) -> str:
        return f"{self.name} {self.text}"


def directives(settings: Mapping[str, object]) -> list[Directive]:
    return [Directive(name, str(value) or '""') for name, value in settings.items()]


def value_of(lines: Sequence[Directive], *names: str) -> str:
    """Returns the last argument of the last directive with one of these names, or ""."""
    return next((line.words[-1] for line in reversed(lines) if line.name in names), "")


def _parse(file: ConfigFile) -> Iterator[Directive]:
    for _, line in file.lines():
        count = 2 if line.split()[0].lower() == "sentinel" else 1
        words = line.split(maxsplit=count)
        yield Directive(" ".join(words[:count]).lower(), "".join(words[count:]))


def _included(line: Directive, files: Sequence[ConfigFile]) -> list[ConfigFile]:
    """Returns those of the files that a directive refers to, by the last part of its path."""
    pattern = PurePath(line.words[0]).name if line.name in ("include", "aclfile") else ""
    return [file for file in files if pattern and PurePath(file.name).match(pattern)]


def _kept(file: ConfigFile, files: Sequence[ConfigFile]) -> Iterator[Directive]:
    others = [other for other in files if other is not file]
    for line in _parse(file):
        if line.name == "user":
            file.secrets += [word[1:] for word in line.words if word.startswith((">", "#"))]

        if parts := _included(line, others):
            file.replace(line.name, Reason.PATH)
            for part in parts:
                yield from _kept(part, others)
        elif file.keeps(line.name, line.words[-1], RULES):
            yield line


def read_config(files: Sequence[ConfigFile]) -> list[tuple[ConfigFile, list[Directive]]]:
    """Returns what stays of each file. One that another includes becomes a part of that."""
    parts = [
        part
        for file in files
        for line in _parse(file)
        for part in _included(line, files)
        if part is not file
    ]
    return [(file, list(_kept(file, files))) for file in files if file not in parts]


def is_for_sentinel(file: ConfigFile) -> bool:
    return any(line.name.startswith("sentinel ") for line in _parse(file))
