"""Each adapter accepts its own files, and rejects all others without quoting them."""

import pytest
from configs import DATA, BUILT_IN, configured
from ringleader import UsageError

REDIS = {"redis.conf", "sentinel.conf"}
MY_CNF = {"galera.cnf", "mariadb.cnf", "mysql.cnf"}

# The files of tests/data/configs that are in a format of each system.
OWN_FILES = {
    "etcd": {"etcd.conf.yml", "etcd.env"},
    "galera": MY_CNF,
    "keepalived": {"keepalived.conf", "keepalived-weight-nopreempt.conf"},
    "kubernetes": {"kube-scheduler.yaml", "scheduler-config.yaml"},
    "mariadb": MY_CNF,
    "memcached": {"memcached.conf"},
    "mongodb": {"mongod.conf"},
    "mysql": MY_CNF,
    "nats": {"nats-server.conf"},
    "pacemaker": {"cib.xml", "cib-unmonitored.xml", "corosync.conf"},
    "patroni": {"patroni.yml", "postgresql.conf"},
    "postgres": {"postgresql.conf"},
    "rabbitmq": {"rabbitmq.conf"},
    "redis": REDIS,
    "redis-cluster": {"redis.conf"},
    "repmgr": {"repmgr.conf", "postgresql.conf"},
    "valkey": REDIS,
    "valkey-cluster": {"redis.conf"},
    "vault": {"vault.hcl", "vault-consul.json", "vault-etcd.hcl"},
    "zookeeper": {"zoo.cfg"},
}


def rejection(system, path):
    """Returns the error if the system rejects the file as foreign, or None."""
    try:
        configured(system, files={"given": path.read_text()})
    except UsageError as error:
        return str(error) if "Give the file that the server reads" in str(error) else None
    return None


@pytest.mark.parametrize("system", BUILT_IN)
def test_the_files_of_other_systems_are_rejected(system):
    if system == "repmgr":
        pytest.importorskip("psycopg2")  # parses `conninfo`
    accepted = {path.name for path in DATA.glob("configs/*") if not rejection(system, path)}
    assert accepted == OWN_FILES[system]


@pytest.mark.parametrize("system", BUILT_IN)
def test_deployment_files_are_rejected_without_their_values(system):
    for path in DATA.glob("foreign/*"):
        error = rejection(system, path)
        assert error, path.name
        assert "example-phrase" not in error
        assert len(error) < 440, "ringleader would cut it"


@pytest.mark.parametrize(
    "file, title, command",
    [
        ("compose.yaml", "a Compose file", "docker compose exec -T SERVICE cat /"),
        ("values.yaml", "Helm values", "kubectl exec POD -- cat /"),
        ("nested-values.yaml", "Helm values or other YAML", "kubectl exec POD -- cat /"),
        ("operator.yaml", "a Kubernetes manifest", "kubectl exec POD -- cat /"),
        ("variables.env", "a file of environment variables", "docker exec CONTAINER cat /"),
    ],
)
def test_the_error_names_the_format_and_a_command_for_the_real_file(file, title, command):
    error = rejection("redis", DATA / "foreign" / file)
    assert f"looks like {title}" in error
    assert command in error
