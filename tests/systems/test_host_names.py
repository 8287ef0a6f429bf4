"""The user's host names stay names, and the user's addresses stay unable to follow a node."""

import pytest
from configs import configured
from ringleader import addresses

# Each file has `{}` where a node finds a peer.
PEER_SETTINGS = [
    ("etcd", "initial-cluster", "ETCD_INITIAL_CLUSTER=x=http://x:2380,y=http://{}:2380"),
    ("etcd", "initial-advertise-peer-urls", "initial-advertise-peer-urls: http://{}:2380"),
    ("zookeeper", "server.2", "tickTime=9\nserver.1=0.0.0.0:2888:3888\nserver.2={}:2888:3888"),
    ("patroni", "etcd3.hosts", "scope: s\netcd3:\n  hosts: 'x:2379,{}:2379'"),
    ("nats", "cluster.routes", 'cluster {{ routes = ["nats://{}:6222"] }}'),
    ("rabbitmq", "nodes.1", "cluster_formation.classic_config.nodes.1 = rabbit@{}"),
    ("vault", "cluster_addr", 'cluster_addr = "https://{}:8201"\nstorage "raft" {{}}'),
    ("galera", "wsrep_cluster_address", "[galera]\nwsrep_cluster_address=gcomm://x,{}"),
]


def reason_for(system, text):
    return configured(system, files={"file": text}).fixed_addresses()


@pytest.mark.parametrize("system, setting, text", PEER_SETTINGS)
def test_the_address_of_a_peer_is_fixed_and_its_name_is_not(system, setting, text):
    for host in "192.0.2.12", "[2001:db8::12]", "${POD_IP}":
        assert setting in reason_for(system, text.format(host))
    for host in "db-2", "192.0.2.12.example.com":
        assert reason_for(system, text.format(host)) == ""


@pytest.mark.parametrize(
    "system, text",
    [
        ("etcd", "listen-peer-urls: http://192.0.2.1:2380\nadvertise-client-urls: http://192.0.2.1"),
        ("zookeeper", "tickTime=9\nserver.1=[::]:2888:3888\nserver.2=x:2888:3888;192.0.2.2:2181"),
        ("patroni", "restapi: {connect_address: '192.0.2.1:8008'}\netcd3: {host: '192.0.2.1:2379'}"),
        ("patroni", "scope: s\netcd3: {hosts: '127.0.0.1:2379,x:2379,y:2379'}"),
        ("mongodb", "net: {bindIp: 192.0.2.1}"),
    ],
)
def test_an_address_that_a_node_gets_at_each_start_is_not_fixed(system, text):
    assert reason_for(system, text) == ""


@pytest.mark.parametrize(
    "host, announced",
    [("db1.example.com", "A"), ("192.0.2.1", "10.77.0.1"), ("${POD_IP}", "10.77.0.1")],
)
def test_patroni_announces_the_kind_of_host_that_its_file_has(host, announced, monkeypatch):
    monkeypatch.setattr(addresses, "NODE", "A")
    monkeypatch.setattr(addresses, "IP", "10.77.0.1")
    monkeypatch.setattr("ringleader.systems.patroni.address_of", lambda _: "10.77.0.1")
    text = f"restapi: {{connect_address: '{host}:8008'}}\netcd3: {{host: '{host}:2379'}}"
    patroni = configured("patroni", files={"patroni.yml": text})

    assert patroni._own_host("restapi") == patroni._etcd_host("A") == announced
    assert patroni._own_host("postgresql") == "10.77.0.1"


@pytest.mark.parametrize("host, announced", [("nats-1.example.com", "A"), ("192.0.2.1", None)])
def test_nats_announces_a_name_if_its_file_does(host, announced, monkeypatch):
    monkeypatch.setattr("ringleader.formats.nats.NODE", "A")
    text = f'client_advertise: "{host}:4222"\ncluster {{ advertise: "{host}:6222" }}'
    settings = configured("nats", files={"nats.conf": text}).configuration

    assert settings.get("client_advertise") == settings["cluster"].get("advertise") == announced
