"""Parses rabbitmq.conf."""

import re
from collections.abc import Iterable, Mapping

from ringleader.assignment import FileKind, Member
from ringleader.config import ConfigFile, Reason, Rules, specific_host
from ringleader.settings import merge, with_prefix

RULES = Rules(
    replaced={
        Reason.ADDRESS: "listeners.tcp*",
        Reason.PEERS: "cluster_formation.*_backend cluster_formation.classic_config.* "
        "cluster_formation.dns.* cluster_formation.k8s.* cluster_formation.consul.* "
        "cluster_formation.etcd.* cluster_formation.aws.*",
        Reason.PROCESS: "log.*",
        Reason.ACCESS: "loopback_users*",
    },
    dropped={
        Reason.CERTIFICATE: "*ssl* trust_store.*",
        Reason.PATH: "*data_dir",
        Reason.ADDRESS: "distribution.listener.*",
        Reason.BEHAVIOUR: "*load_definitions definitions.* disk_free_limit.* "
        "cluster_formation.node_cleanup.* cluster_formation.proxy.*",
        Reason.INSTALLED: "management* prometheus.* mqtt.* stomp.* web_* stream.*",
        Reason.ACCESS: "auth_* default_permissions.* proxy_protocol",
        Reason.PROCESS: "total_memory_available_override_value",
    },
    local="listeners.tcp* *.consul.* *.etcd.* *.k8s.*",
    lasting="cluster_formation.classic_config.nodes.*",
)

# Prefixes of the most common setting names.
_KNOWN_SETTING = re.compile(
    r"((listeners|log|management\w*|prometheus|mqtt|stomp|stream|web_\w+|amqp1_0|raft|distribution"
    r"|definitions|ssl_options|tcp_listen_options|num_acceptors|quorum_queue|classic_queue|aws"
    r"|deprecated_features|message_interceptors|credential_validator|trust_store|shovel|sysmon\w*"
    r"|(cluster|node)_tags|metadata_store|auth_(backends|mechanisms|ldap|http|oauth2|cache))\."
    r"|cluster_(formation|partition_handling|keepalive|name|queue_limit|exchange_limit)"
    r"|default_(user|pass|vhost|permissions|queue_type|limits|policies|consumer)|anonymous_login"
    r"|loopback_users|vm_memory_|disk_free_limit|total_memory_|memory_monitor|net_ticktime"
    r"|heartbeat\b|(frame|channel|connection|consumer|session|link|vhost)_max|initial_frame_max"
    r"|max_message_size|consumer_timeout|(ssl_)?handshake_timeout|ssl_cert_login|load_definitions"
    r"|collect_statistics|queue_(master|leader|index)_|mnesia_|mirroring_sync|hipe_compile"
    r"|background_gc|delegate_count|reverse_dns|proxy_protocol|password_hashing)[^\s=]*\s*="
)
_ALLOWS_GUEST = (("loopback_users", "none"), ("loopback_users.guest", "false"))
_ERLANG_TERMS = re.compile(r"\{\s*rabbit\w*\s*,\s*\[")


def _settings(file: ConfigFile) -> Mapping[str, str]:
    for number, line in file.lines("#%"):
        if line.startswith("["):
            raise file.error("Erlang terms cannot be read: give rabbitmq.conf", number)

    return {
        name: value if value.startswith("'") else value.partition("#")[0].strip()
        for name, value in file.assignments().items()
    }


def filter_settings(file: ConfigFile) -> Mapping[str, str]:
    settings = _settings(file).items()
    return file.filter(dict(item for item in settings if item not in _ALLOWS_GUEST), RULES)


def seeds_of(files: Iterable[ConfigFile]) -> list[str] | None:
    """Returns the nodes that a blank node contacts, or None if a service discovers all of them."""
    formation = with_prefix(merge(*map(_settings, files)), "cluster_formation.")
    if "classic" not in formation.get("peer_discovery_backend", "classic_config"):
        return None
    return list(dict.fromkeys(with_prefix(formation, "classic_config.nodes.").values()))


def _has_settings(file: ConfigFile) -> bool:
    """Requires only a third of the names to be known, because plugins add their own."""
    lines = [line for _, line in file.lines()]
    return 3 * sum(bool(_KNOWN_SETTING.match(line)) for line in lines) >= len(lines)


def _address(file: ConfigFile) -> dict[str, str]:
    listeners = with_prefix(_settings(file), "listeners.tcp.")
    return {"listeners.tcp": " ".join(filter(specific_host, listeners.values()))}


def _members(file: ConfigFile) -> list[Member]:
    """A single entry is just a seed."""
    nodes = seeds_of([file]) or ()
    return [Member()] * len(nodes) if len(nodes) > 1 else []


RABBITMQ_FILE = FileKind(
    "rabbitmq.conf",
    matches=lambda file: _has_settings(file) or _ERLANG_TERMS.search(file.text),
    source="sh -c 'cat /etc/rabbitmq/rabbitmq.conf /etc/rabbitmq/conf.d/*'",
    is_layered=True,
    address=_address,
    members=_members,
)
