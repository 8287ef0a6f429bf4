"""Parses rabbitmq.conf."""

import re
from collections.abc import Mapping

from ringleader.assignment import FileKind, Member
from ringleader.config import ConfigFile, Reason, Rules, specific_host
from ringleader.settings import with_prefix

RULES = Rules(
    replaced={
        Reason.ADDRESS: "listeners.tcp*",
        Reason.PEERS: "cluster_formation.*",
        Reason.PROCESS: "log.*",
        Reason.ACCESS: "loopback_users*",
    },
    dropped={
        Reason.CERTIFICATE: "*ssl* trust_store.*",
        Reason.PATH: "*load_definitions definitions.* *data_dir",
        Reason.ADDRESS: "distribution.listener.* proxy_protocol",
        Reason.INSTALLED: "management* prometheus.* mqtt.* stomp.* web_* stream.*",
        Reason.ACCESS: "auth_* default_permissions.*",
        Reason.PROCESS: "disk_free_limit.* total_memory_available_override_value",
    },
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
    return file.filter(_settings(file), RULES)


def _has_settings(file: ConfigFile) -> bool:
    """Requires only a third of the names to be known, because plugins add their own."""
    lines = [line for _, line in file.lines()]
    return 3 * sum(bool(_KNOWN_SETTING.match(line)) for line in lines) >= len(lines)


def _address(file: ConfigFile) -> dict[str, str]:
    listeners = with_prefix(_settings(file), "listeners.tcp.")
    return {"listeners.tcp": " ".join(filter(specific_host, listeners.values()))}


def _members(file: ConfigFile) -> list[Member]:
    """Only the classic backend uses the list. A single entry is just a seed."""
    formation = with_prefix(_settings(file), "cluster_formation.")
    backend = formation.get("peer_discovery_backend", "classic_config")
    nodes = dict.fromkeys(with_prefix(formation, "classic_config.nodes.").values())
    return [Member()] * len(nodes) if "classic" in backend and len(nodes) > 1 else []


RABBITMQ_FILE = FileKind(
    "rabbitmq.conf",
    matches=lambda file: _has_settings(file) or _ERLANG_TERMS.search(file.text),
    source="sh -c 'cat /etc/rabbitmq/rabbitmq.conf /etc/rabbitmq/conf.d/*'",
    is_layered=True,
    address=_address,
    members=_members,
)
