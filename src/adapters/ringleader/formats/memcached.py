"""Parses memcached.conf and /etc/sysconfig/memcached."""

import re
import shlex
from collections.abc import Iterator

from ringleader.assignment import FileKind
from ringleader.config import ConfigFile, Reason, Rules

RULES = Rules(
    replaced={Reason.ADDRESS: "listen port", Reason.PATH: "logfile"},
    dropped={
        Reason.PATH: "pidfile unix-*",
        Reason.BEHAVIOUR: "memory-file ext_*",
        Reason.CERTIFICATE: "enable-ssl ssl_*",
        Reason.PROCESS: "daemon user lock-memory enable-largepages enable-coredumps",
        Reason.ACCESS: "enable-sasl auth-file protocol",
    },
)
# The short flags that RULES covers, and the variables of /etc/sysconfig/memcached.
LONG_NAMES = {
    "a": "unix-mask",
    "B": "protocol",
    "d": "daemon",
    "e": "memory-file",
    "k": "lock-memory",
    "l": "listen",
    "L": "enable-largepages",
    "o": "extended",
    "p": "port",
    "P": "pidfile",
    "r": "enable-coredumps",
    "s": "unix-socket",
    "S": "enable-sasl",
    "u": "user",
    "Y": "auth-file",
    "Z": "enable-ssl",
}
VARIABLES = {"PORT": "-p", "USER": "-u", "MAXCONN": "-c", "CACHESIZE": "-m", "OPTIONS": ""}


def words_of(file: ConfigFile) -> Iterator[str]:
    """Yields the command line equivalent to a Debian or Red Hat file."""
    for number, line in file.lines():
        try:
            words = shlex.split(line, comments=True)
        except ValueError:
            raise file.error("a quote is not closed", number) from None

        name, _, value = words[0].partition("=")
        if name in VARIABLES:
            yield from f"{VARIABLES[name]} {value}".split()
        elif name.lower() == "logfile":
            yield "--logfile"
        elif name.startswith("-"):
            yield from words
        else:
            raise file.error("expected a flag of memcached, such as -m 64", number)


def as_flag(name: str, value: str) -> str:
    if len(name) == 1 or name in ("vv", "vvv"):
        return f"-{name}{value}"
    return f"--{name}={value}" if value else f"--{name}"


def filter_flags(file: ConfigFile) -> Iterator[str]:
    flags = re.findall(r"(?:--([\w-]+)=?|-(\w)) ?(?!-)(\S*)", " ".join(words_of(file)))
    for long, short, value in flags:
        name = long or LONG_NAMES.get(short, short)
        if name == "extended":
            for part in value.split(","):
                if file.accepts(part.partition("=")[0], part, RULES):
                    yield as_flag(name, part)
        elif file.accepts(name, value, RULES):
            yield as_flag(name, value)


def _has_flags(file: ConfigFile) -> bool:
    """PORT and USER alone could be the variables of any program."""
    lines = [line for _, line in file.lines()]
    distinctive = [
        line for line in lines if re.match(r"--?[A-Za-z]|(MAXCONN|CACHESIZE|OPTIONS)=", line)
    ]
    common = [line for line in lines if re.match(r"logfile\s|(PORT|USER)=", line)]
    return bool(distinctive) and 2 * len(distinctive + common) >= len(lines)


MEMCACHED_FILE = FileKind(
    "memcached.conf", matches=_has_flags, source="cat /etc/memcached.conf", is_layered=True
)
