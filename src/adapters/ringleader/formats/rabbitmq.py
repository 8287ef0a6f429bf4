"""rabbitmq.conf."""

from collections.abc import Mapping

from ringleader.config import ConfigFile, Reason, Rules

RULES = Rules(
    replaced={
        Reason.ADDRESS: "listeners.tcp*",
        Reason.PEERS: "cluster_formation.*",
        Reason.PROCESS: "log.*",
        Reason.ACCESS: "loopback_users*",
    },
    left_out={
        Reason.CERTIFICATE: "*ssl* trust_store.*",
        Reason.PATH: "*load_definitions definitions.* *data_dir",
        Reason.ADDRESS: "distribution.listener.* proxy_protocol",
        Reason.INSTALLED: "management* prometheus.* mqtt.* stomp.* web_* stream.*",
        Reason.ACCESS: "auth_* default_permissions.*",
        Reason.PROCESS: "disk_free_limit.* total_memory_available_override_value",
    },
)


def kept_settings(file: ConfigFile) -> Mapping[str, str]:
    for number, line in file.lines("#%"):
        if line.startswith("["):
            raise file.error("Erlang terms cannot be read: give rabbitmq.conf", number)

    settings = {
        name: value if value.startswith("'") else value.partition("#")[0].strip()
        for name, value in file.assignments().items()
    }
    return file.kept(settings, RULES)
