"""The names that earlier versions of this package had, so that errors can name the replacement."""

import inspect
import re
import sys
from types import TracebackType

_EXIT_USAGE = 2

# Modules, and the names in them.
_GLOBALS = {
    "foreign": "ringleader.unsupported",
    "haproxy": "ringleader.haproxy",
    "address": "ringleader.virtual_ip",
    "address_service": "ringleader.virtual_ip_service",
    "Remedies": "ringleader.Advice",
    "output": "ringleader.process.run_program",
    "require": "ringleader.process.require_program",
    "not_root": "ringleader.process.unprivileged_prefix",
    "start_again": "ringleader.server.start_server",
    "Link": "ringleader.network.Reconnector",
    "listens": "ringleader.network.is_listening",
    "ask_http": "ringleader.shared.http.http_request",
    "reason_of": "ringleader.errors.error_message",
    "Mark": "ringleader.node.Marker",
    "SHORT": "ringleader.node.USE_SHORT_TIMEOUTS",
    "ALONE": "ringleader.node.IS_SINGLE_NODE",
    "OUTSIDE": "ringleader.node.IS_EXTERNAL_CLIENT",
    "NEAREST": "ringleader.node.MEMBERS_LOCAL_FIRST",
    "HOME": "ringleader.node.CLIENT_HOSTS",
    "begin_as": "ringleader.membership.register_as",
    "end_spare": "ringleader.membership.activate_spare",
    "successor": "ringleader.membership.choose_successor",
    "require_same": "ringleader.membership.require_same_settings",
}

# What subclasses of System defined. Any other old name is free for an adapter's own use.
_OVERRIDES = {
    "System.remedies": "advice",
    "System.given_settings": "configured_settings",
    "System.in_force": "effective_settings",
    "System.has_outside_client": "has_external_client",
}

# The members and keyword arguments of classes.
_MEMBERS = _OVERRIDES | {
    "System.main": "ringleader.main(MySystem)",
    "System.theirs": "user_config",
    "Etcd.restore": "restore_snapshot",
    "Vault.restore": "restore_snapshot",
    "ConfigFile.keeps": "accepts",
    "ConfigFile.kept": "filter",
    "ConfigFile.replace": "mark_replaced",
    "ConfigFile.leave_out": "mark_dropped",
    "Rules.left_out": "dropped",
}


def _describe(old: str, new: str | None) -> str | None:
    return new and f"`{old}` was renamed to `{new}`"


def _is_ours(module: str | None) -> bool:
    return module is not None and module.split(".")[0] == "ringleader"


def describe_override(name: str) -> str | None:
    """Returns a message if a subclass of System once overrode `name`."""
    return _describe(name, _OVERRIDES.get(f"System.{name}"))


def _describe_member(owner: type, name: str) -> str | None:
    """Returns a message if a class of this package, or its subclass, once had the member `name`."""
    for base in owner.__mro__:
        if _is_ours(base.__module__) and (new := _MEMBERS.get(f"{base.__name__}.{name}")):
            return _describe(name, new)
    return None


def describe_error(error: BaseException) -> str | None:
    """Returns a message if a removed name has caused `error`."""
    if isinstance(error, ImportError) and _is_ours(error.name):
        missing = re.match(r"cannot import name '(\w+)'|No module named '.*\.(\w+)'", str(error))
        name = (missing[1] or missing[2]) if missing else ""
        return _describe(name, _GLOBALS.get(name))

    if isinstance(error, AttributeError) and error.name:
        owner = error.obj
        if not inspect.ismodule(owner):
            return _describe_member(owner if inspect.isclass(owner) else type(owner), error.name)
        if _is_ours(owner.__name__):
            return _describe(error.name, _GLOBALS.get(error.name))

    keyword = re.match(
        r"(\w+)\.__init__\(\) got an unexpected keyword argument '(\w+)'", str(error)
    )
    if isinstance(error, TypeError) and keyword:
        return _describe(keyword[2], _MEMBERS.get(f"{keyword[1]}.{keyword[2]}"))
    return None


def report_uncaught(
    kind: type[BaseException], error: BaseException, traceback: TracebackType | None
) -> None:
    """Replaces the traceback of an error that a removed name has caused. This is sys.excepthook,
    because an import fails before the adapter calls main()."""
    if not (message := describe_error(error)):
        sys.__excepthook__(kind, error, traceback)
        return

    while traceback and traceback.tb_next:
        traceback = traceback.tb_next
    print(f"line {traceback.tb_lineno}: {message}" if traceback else message, file=sys.stderr)
    sys.exit(_EXIT_USAGE)
