"""zoo.cfg."""

from ringleader.config import ConfigFile, Reason, Rules, Tree

RULES = Rules(
    replaced={
        Reason.ADDRESS: "clientPort admin.enableServer",
        Reason.PEERS: "server.* dynamicConfigFile standaloneEnabled",
        Reason.PATH: "dataDir dataLogDir",
        Reason.ACCESS: "4lw.commands.whitelist",
    },
    left_out={
        Reason.ADDRESS: "clientPortAddress admin.* observerMasterPort",
        Reason.SERVICE: "metricsProvider.*",
        Reason.PEERS: "peerType group.* weight.* version",
        Reason.PATH: "oraclePath traceFile",
        Reason.CERTIFICATE: "*ssl* secureClientPort* *portUnification",
        Reason.ACCESS: "authProvider.* *sasl* quorum.auth.* kerberos.* enforce.auth.* "
        "requireClientAuthScheme",
    },
    secrets="*superDigest",
)


def kept_settings(file: ConfigFile) -> Tree:
    return file.kept(file.assignments("#!"), RULES)
