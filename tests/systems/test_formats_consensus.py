"""The files and programs of etcd, ZooKeeper, NATS, Vault and Kubernetes."""

import os

import pytest
from configs import DATA, assignment, configured, head_values
from ringleader import UsageError
from ringleader.config import ConfigFile, Reason
from ringleader.formats.zookeeper import quorum_lines
from ringleader.settings import redact_values
from ringleader.formats.nats import with_setting_name
from ringleader.verbs import is_overridden

CLUSTER = "ETCD_INITIAL_CLUSTER=x=http://x:2380,y=http://y:2380,z=http://z:2380\n"
SCHEDULER = "kind: KubeSchedulerConfiguration\nleaderElection: {leaseDuration: 8s}\n"


@pytest.fixture(autouse=True)
def restore_path(monkeypatch):
    monkeypatch.setenv("PATH", os.environ["PATH"])


def zoo_cfg(own=0, observer=0, count=3):
    return "syncLimit=2\n" + "".join(
        f"server.{i}={'0.0.0.0' if i == own else f'zk{i}'}:2888:3888"
        f"{':observer' if i == observer else ''};2181\n"
        for i in range(11, 11 + count)
    )


def raft(node_id):
    return f'storage "raft" {{ node_id = "{node_id}" }}'


@pytest.mark.parametrize(
    "system, text",
    [
        ("etcd", "pre-vote: true"),
        ("etcd", '{"name": "one"}'),
        ("etcd", "TAG=it's\nETCD_VERSION=3.5\nexport ETCD_SNAPSHOT_COUNT=5"),
        ("zookeeper", "maxClientCnxns = 0"),
        ("nats", "port 4222"),
        ("nats", '{\n  "jetstream": {"max_file": 1}\n}'),
        ("nats", "secret = x\nauthorization\n{\n  token: $secret\n}"),
        ("vault", "ui = true"),
        ("vault", '{"listener": {"tcp": {}}}'),
        ("kubernetes", '{"apiVersion": "v1", "kind": "KubeSchedulerConfiguration"}'),
    ],
)
def test_a_tiny_file_is_accepted(system, text):
    assert assignment(configured(system, files={"file": text})) == {"file": "ABC"}


@pytest.mark.parametrize(
    "system, text",
    [
        ("etcd", "ETCD_IMAGE=etcd\nETCD_ROOT_PASSWORD=x"),
        ("etcd", "etcd:\n  data-dir: /data"),
        ("nats", "config:\n  jetstream:\n    enabled: true"),
        ("nats", "port 6379\nappendonly yes"),
        ("vault", 'path "secret/*" { capabilities = ["read"] }'),
        ("vault", 'vault {}\nauto_auth {}\nlistener "tcp" {}'),
        ("kubernetes", "kind: ConfigMap\ndata:\n  x: |\n    kind: KubeSchedulerConfiguration"),
    ],
)
def test_a_similar_file_is_foreign(system, text):
    with pytest.raises(UsageError, match="Give the file that the server reads"):
        configured(system, files={"file": text})


@pytest.mark.parametrize(
    "system, text, line",
    [
        ("etcd", "data-dir: /x\nname: a: b", 2),
        ("etcd", "ETCD_NAME=a\\\nb\nnonsense", 3),
        ("zookeeper", "tickTime=1\nnonsense", 2),
        ("nats", "jetstream {}\nport: ]", 2),
        ("vault", 'storage "raft" {}\nui = ]', 2),
        ("kubernetes", "kind: KubeSchedulerConfiguration\na: b: c", 2),
    ],
)
def test_a_syntax_error_is_reported_with_its_line(system, text, line):
    with pytest.raises(UsageError, match=f"^file:{line}: "):
        configured(system, files={"file": text})


@pytest.mark.parametrize(
    "system, text, counts",
    [
        ("etcd", "initial-cluster: a=http://a:1,a=http://a:2,b=http://b:1", ["2"]),
        ("etcd", "ETCD_INITIAL_CLUSTER=a=http://a:1,${OTHERS}", []),
        ("zookeeper", zoo_cfg(count=5), ["5"]),
        ("nats", (DATA / "configs/nats-server.conf").read_text(), []),
        ("vault", (DATA / "configs/vault.hcl").read_text(), []),
    ],
)
def test_only_a_complete_list_decides_the_number_of_nodes(system, text, counts):
    assert head_values(configured(system, files={"file": text}), "config-nodes") == counts


@pytest.mark.parametrize(
    "system, setting, text",
    [
        ("etcd", "name", "ETCD_NAME=x"),
        ("zookeeper", "myid", zoo_cfg(own=11)),
        ("nats", "server_name", "server_name: x"),
        ("vault", "node_id", raft("x")),
    ],
)
def test_equal_identities_stay_equal(system, setting, text):
    config = configured(system, files={"A:one": text, "C:two": text}).config
    assert [config.identity_owner(setting, node) for node in "ABC"] == [*"ABA"]


@pytest.mark.parametrize("system, text", [("etcd", "ETCD_NAME=%H"), ("nats", "server_name: $PATH")])
def test_a_variable_is_no_identity(system, text):
    assert not head_values(configured(system, files={"A,B:file": text}), "same-identity")


@pytest.mark.parametrize(
    "system, text", [("etcd", "pre-vote: true"), ("nats", "port: 1"), ("kubernetes", SCHEDULER)]
)
def test_files_without_layers_need_their_nodes(system, text):
    with pytest.raises(UsageError, match="--config A:one --config B:two"):
        configured(system, files={"one": text, "two": text})


def test_a_rejection_names_the_setting_in_place_of_its_value():
    settings = {"tickTime": "2s", "cluster": {"name": "2"}}
    assert redact_values("bad '2s' in line 23", settings) == "bad '<value of tickTime>' in line 23"
    assert redact_values("bad name: 2", settings) == "bad name: <value of cluster.name>"


def test_durations_are_compared_by_their_length():
    assert is_overridden("2s", "3s")
    assert not is_overridden("0.5s", "500ms")


# ---- etcd ----


def test_etcd_files_go_to_their_places_in_the_list_and_others_are_layered():
    files = {name: f"ETCD_NAME={name}\nETCD_ELECTION_TIMEOUT=1\n{CLUSTER}" for name in "zxy"}
    system = configured("etcd", files=files | {"all": "ETCD_ELECTION_TIMEOUT=2"})
    assert assignment(system) == {"x": "A", "y": "B", "z": "C", "all": "ABC"}
    assert system.user_config == {"election-timeout": "2"}


def test_an_etcd_node_has_yaml_or_variables():
    assert not configured("etcd", files={"A:one": CLUSTER, "B:two": "pre-vote: true"}).has_yaml
    with pytest.raises(UsageError, match="ignores its variables"):
        configured("etcd", files={"one": CLUSTER, "two": "pre-vote: true"})


def test_etcd_is_upgraded_by_one_minor_release():
    system = configured("etcd")
    system.check_upgrade("etcd 3.4.23", "etcd 3.5.1")
    for new in "etcd 3.6.0", "etcd 3.3.9":
        with pytest.raises(UsageError):
            system.check_upgrade("etcd 3.4.23", new)


# ---- ZooKeeper ----


def test_a_wildcard_entry_names_the_node_of_a_zoo_cfg():
    files = {str(own): zoo_cfg(own) for own in (13, 11, 12)}
    assert assignment(configured("zookeeper", files=files)) == {"11": "A", "12": "B", "13": "C"}


def test_the_dynamic_file_accompanies_zoo_cfg():
    dynamic = zoo_cfg(observer=11, count=4).partition("\n")[2]
    files = {"servers": dynamic, "zoo.cfg": "dynamicConfigFile=/conf/zoo.cfg.dynamic.100"}
    system = configured("zookeeper", files=files)
    assert assignment(system) == {"servers": "ABC", "zoo.cfg": "ABC"}
    assert head_values(system, "config-nodes") == ["4"]
    assert system.observes


def test_the_list_of_servers_wins_over_peer_type():
    observer = "peerType=observer\n"
    assert configured("zookeeper", files={"A:own": observer}).observes
    assert not configured("zookeeper", files={"all": observer}).observes

    system = configured("zookeeper", files={"A:own": observer + zoo_cfg()})
    assert not system.observes
    assert system.configured_settings()["peerType"] == "observer"


def test_a_zookeeper_without_a_file_has_our_defaults():
    system = configured("zookeeper", files={"B:own": "syncLimit=2"})
    assert system.failover_s() == 12
    system.effective_settings = {"tickTime": "1000"}
    assert system.failover_s() == 7


@pytest.mark.parametrize("subdirectory", ["", "bin", "lib"])
def test_zookeeper_runs_the_jars_of_a_release(tmp_path, subdirectory):
    jars = [tmp_path / "lib" / name for name in ("zookeeper-jute-3.9.9.jar", "zookeeper-3.9.9.jar")]
    for path in *jars, tmp_path / "bin/zkServer.sh":
        path.parent.mkdir(exist_ok=True)
        path.touch(0o755)
    assert configured("zookeeper", f"programs={tmp_path / subdirectory}").jars() == jars


def test_a_zookeeper_release_without_jars_is_rejected(tmp_path):
    (tmp_path / "zkServer.sh").touch(0o755)
    with pytest.raises(UsageError, match="no lib/zookeeper-VERSION.jar"):
        configured("zookeeper", f"programs={tmp_path}").jars()


# ---- NATS ----


def test_nats_includes_accompany_their_parents():
    files = {}
    for node in "ba":
        files[f"{node}/nats.conf"] = "include own.conf\ncluster { include ../cluster.conf }"
        files[f"{node}/own.conf"] = f"server_name: {node.upper()}\nping_max: {ord(node)}"
    system = configured("nats", files=files | {"cluster.conf": "name: east"})
    assert list(assignment(system).values()) == ["BC", "BC", "A", "A", "ABC"]
    assert system.configuration["cluster"] == {"name": "east"}
    assert system.configured_settings() == {"ping_max": "97"}


def test_a_nats_node_without_a_file_is_in_the_cluster_of_the_others():
    system = configured("nats", files={"B:own": "cluster { name: east }\nping_max: 9"})
    assert system.configuration["cluster"] == {"name": "east"}
    assert not system.configured_settings()


def test_a_nats_error_names_the_setting_in_place_of_its_position():
    settings = {"cluster": {"name": "east"}, "max_payload": "x", "port": 1}
    assert with_setting_name("/run/n.conf:4:2: no number", settings) == "max_payload: no number"


# ---- Vault ----


def test_vault_files_are_merged_as_by_the_server():
    files = {
        "1": 'storage "file" { path = "/x" }\nui = true\nmax_lease_ttl = "2h"\ncache_size = 1',
        "2": 'storage "raft" { performance_multiplier = 2 }\nlistener "tcp" { a = 1 }',
        "3": 'storage "raft" { trailing_logs = 5 }\nlistener "tcp" { b = 2 }',
        "4": 'ui = false\nmax_lease_ttl = "90m"\ncache_size = 2',
    }
    system = configured("vault", files=files)
    assert system.parameters == {"trailing_logs": 5}
    listener = {"tcp": {"a": 1, "b": 2}}
    assert system.user_config == {
        "ui": True,
        "max_lease_ttl": "2h",
        "cache_size": 2,
        "listener": listener,
    }


def test_vault_files_with_their_own_ids_go_to_one_node_each():
    files = {name: raft(name) for name in "xyz"} | {"all": "ui = true"}
    assert list(assignment(configured("vault", files=files)).values()) == [*"ABC", "ABC"]


def test_all_vault_nodes_have_one_storage():
    consul = 'storage "consul" { path = "ours/" }'
    assert configured("vault", files={"B:own": consul}).parameters == {"path": "ours/"}
    with pytest.raises(UsageError, match="same type of `storage`"):
        configured("vault", files={"A:one": raft("x"), "B:two": consul})


def test_vault_rejects_a_dir_whose_programs_it_would_not_run(tmp_path):
    (tmp_path / "consul").touch(0o755)
    configured("vault", f"programs={tmp_path}", files={"file": 'storage "consul" {}'})
    with pytest.raises(UsageError, match="there is no vault in it"):
        configured("vault", f"programs={tmp_path}")


# ---- Kubernetes ----


def test_a_scheduler_prefers_the_durations_in_force():
    system = configured("kubernetes", files={"file": SCHEDULER})
    assert system.failover_s() == 13
    system.effective_settings = {"leader-elect-lease-duration": "1m0s"}
    assert system.failover_s() == 65


def test_a_pod_needs_the_configuration_that_it_names():
    pod = (DATA / "configs/kube-scheduler.yaml").read_text()
    with pytest.raises(UsageError, match="give that file, too"):
        configured("kubernetes", files={"pod": pod, "B:own": SCHEDULER})


# ---- an empty, missing or partial list of peers stays so ----


def untested(system):
    """Returns the settings that the verdict line names."""
    changes = (change for file in system.config_files for change in file.changes)
    relocations = Reason.ADDRESS, Reason.PEERS, Reason.PATH, Reason.PROCESS
    return {change.name for change in changes if change.reason not in relocations}


def nats_conf(number, routes):
    urls = ", ".join(f"nats://route:secret@n{route}.example.com:6222" for route in routes)
    return f"server_name: n{number}\njetstream {{}}\ncluster {{ name: c, routes: [{urls}] }}"


def vault_hcl(number, peers):
    joins = "".join(
        f'retry_join {{ leader_api_addr = "https://n{peer}:8200" }}\n' for peer in peers
    )
    return f'storage "raft" {{\nnode_id = "n{number}"\n{joins}}}'


@pytest.mark.parametrize("name, text", [("nats", nats_conf), ("vault", vault_hcl)])
@pytest.mark.parametrize(
    "peers, nodes", [("", ""), ("1", "A"), ("3", "C"), ("33", "C"), ("23", "BC"), ("123", "ABC")]
)
def test_each_seed_becomes_the_node_that_it_names(name, text, peers, nodes):
    system = configured(
        name, files={f"n{i}": text(i, peers if i == 1 else "123") for i in (1, 2, 3)}
    )
    assert system.seeds == [*nodes]


def test_seeds_that_name_no_node_are_for_the_verdict_line():
    system = configured("nats", files={f"n{i}": nats_conf(i, "9") for i in (1, 2, 3)})
    assert (system.seeds, untested(system)) == ([*"ABC"], {"cluster.routes"})


@pytest.mark.parametrize(
    "text, nodes",
    [
        ("ui = true", "ABC"),  # the storage is ours
        ('storage "raft" { retry_join { auto_join = "provider=aws" } }', "ABC"),
        ('{"storage": {"raft": {"retry_join": [{"leader_api_addr": "http://x"}]}}}', "A"),
    ],
)
def test_vault_has_other_forms_of_seeds(text, nodes):
    assert configured("vault", files={"file": text}).seeds == [*nodes]


@pytest.mark.parametrize(
    "line, nodes", [('address = "x:1,y:1"', "AB"), ("", "A"), ('discovery_srv = "x"', "ABC")]
)
def test_vault_knows_as_many_etcd_servers_as_its_file(line, nodes):
    system = configured(
        "vault", files={"file": f'storage "etcd" {{\nha_enabled = true\n{line}\n}}'}
    )
    assert system.etcd_hosts([*"ABC"]) == [*nodes]


@pytest.mark.parametrize(
    "seal, is_automatic",
    [
        ("", False),
        ('seal "shamir" {}', False),
        ('seal "awskms" { disabled = "true" }', False),
        ('seal "awskms" {}', True),
    ],
)
def test_vault_is_unsealed_by_an_operator_unless_its_file_has_a_seal(seal, is_automatic):
    system = configured("vault", files={"file": f"{raft('x')}\n{seal}"})

    assert system.unseals_itself == is_automatic
    assert system.procedures.get("kill") == (None if is_automatic else "unseal")


@pytest.mark.parametrize(
    "name, text, expected",
    [
        ("etcd", f"{CLUSTER}ETCD_NAME=x\nETCD_ENABLE_GRPC_GATEWAY=true", ""),
        ("etcd", f"{CLUSTER}ETCD_NAME=other", "initial-cluster"),
        ("etcd", "pre-vote: true", "initial-cluster"),
        ("etcd", "discovery-srv: example.com\ndiscovery: ''", "initial-cluster discovery-srv"),
        ("zookeeper", f"{zoo_cfg()}4lw.commands.whitelist=*", ""),
        ("zookeeper", "tickTime=1\noraclePath=/x", "server.N oraclePath"),
        ("nats", nats_conf(1, "23"), ""),
        ("nats", "jetstream {}\nleafnodes {}", "cluster leafnodes"),
    ],
)
def test_a_change_of_behaviour_is_for_the_verdict_line(name, text, expected):
    assert untested(configured(name, files={"file": text})) == set(expected.split())


def test_a_member_without_the_list_of_the_others_is_alone():
    assert configured("etcd", files={"A:a": "ETCD_NAME=x", "B,C:b": CLUSTER}).is_alone
    assert not configured("etcd", files={"A:a": "ETCD_NAME=x", "b": CLUSTER}).is_alone
    assert configured("zookeeper", files={"A:a": "tickTime=1", "B,C:b": zoo_cfg()}).is_standalone
    assert not configured("zookeeper", files={"a": "tickTime=1"}).is_standalone


@pytest.mark.parametrize(
    "name, one, other",
    [
        ("etcd", CLUSTER, CLUSTER.replace("z=", "w=")),
        ("zookeeper", zoo_cfg(), zoo_cfg(observer=13)),
    ],
)
def test_lists_of_other_members_are_not_merged(name, one, other):
    with pytest.raises(UsageError, match="lists other members"):
        configured(name, files={"A:one": one, "B:other": other})


def test_etcd_keeps_the_flags_that_decide_how_it_starts_again():
    text = f"{CLUSTER}ETCD_FORCE_NEW_CLUSTER=true\nETCD_INITIAL_CLUSTER_STATE=existing"
    kept = {"force-new-cluster": "true", "initial-cluster-state": "existing"}
    assert configured("etcd", files={"file": text}).user_config == kept


def test_a_hierarchical_quorum_gets_our_ids():
    file = ConfigFile("zoo.cfg", f"{zoo_cfg()}group.1=11:13\ngroup.2=12\nweight.13=11")
    assert quorum_lines(file) == ["group.1=1:3", "group.2=2", "weight.3=11"]
