"""How the files of --config are assigned to nodes, using Redis, and Redis's file format."""

import pytest
from configs import altered, assignment, configured, head_values
from ringleader import UsageError
from ringleader.formats.redis import SENTINEL_ID, SERVER_FILE, Directive

MONITOR = "sentinel monitor shop 192.0.2.1 6379 2\n"
SAME_ID = f"{MONITOR}sentinel myid {'1' * 40}\n"


def redis(files, *words):
    return configured("redis", *words, files=files)


def server_lines(system):
    return list(map(str, system.server_lines()))


def test_a_single_file_is_a_template_and_its_identity_is_replaced():
    system = redis({"sentinel.conf": SAME_ID, "redis.conf": "port 7000"})
    assert assignment(system) == {"sentinel.conf": "ABC", "redis.conf": "ABC"}
    assert system.config.identity_owner(SENTINEL_ID, "C") == "C"
    assert not head_values(system, "same-identity")


def test_files_that_name_no_node_are_layered_on_all():
    base = "bind 127.0.0.1\nport 6379\nmin-replicas-to-write 1\nhz 5"
    system = redis({"base.conf": base, "extra.conf": "bind 0.0.0.0\nhz 6"})
    assert assignment(system) == {"base.conf": "ABC", "extra.conf": "ABC"}
    assert server_lines(system) == ["min-replicas-to-write 1", "hz 5", "hz 6"]


def test_a_file_with_a_scope_is_the_last_layer_of_its_nodes():
    system = redis({"A,C:own.conf": "hz 6", "base.conf": "hz 5"})
    assert assignment(system) == {"own.conf": "AC", "base.conf": "ABC"}
    assert server_lines(system) == ["hz 5", "hz 6"]


def test_files_that_differ_in_their_address_go_to_one_node_each():
    files = {f"{number}/redis.conf": f"bind 192.0.2.{number}" for number in range(1, 6)}
    system = redis(files | {"common.conf": "hz 5"})
    assert list(assignment(system, "ABCDE").values()) == [*"ABCDE", "ABCDE"]
    assert head_values(system, "config-nodes") == ["5"]


def test_a_file_goes_to_the_node_that_it_names():
    files = {name: f"replica-announce-ip {name}" for name in "CAB"}
    assert assignment(redis(files)) == {"C": "C", "A": "A", "B": "B"}


def test_a_node_for_which_no_file_is_left_is_reported():
    system = redis({"master.conf": "port 6379", "replica.conf": "port 6379\nreplicaof m 6379"})
    assert head_values(system, "without-file") == ["CDEFGHIJ\tredis.conf"]


def test_equal_identities_in_the_files_of_different_nodes_stay_equal():
    system = redis([(f"{node}:same.conf", SAME_ID) for node in "BC"])
    assert [system.config.identity_owner(SENTINEL_ID, node) for node in "ABC"] == [*"ABB"]
    assert head_values(system, "same-identity") == ["BC\tsentinel myid"]


def test_equal_identities_without_a_scope_are_rejected_with_the_form_to_type():
    with pytest.raises(UsageError, match="same `sentinel myid`.* --config A:s.conf --config B:s"):
        redis([("s.conf", SAME_ID)] * 3)


def test_a_sentinels_record_of_the_cluster_is_a_member_list():
    known = "sentinel known-replica shop 192.0.2.2 6379\n"
    known += "".join(f"sentinel known-sentinel shop 192.0.2.{n} 26379 {n}\n" for n in (2, 3))
    system = redis({"sentinel.conf": MONITOR + known})
    assert head_values(system, "config-nodes") == ["3"]
    assert "C=monitor" in head_values(system, "kinds")[0].split()
    assert not head_values(redis({"sentinel.conf": MONITOR}), "config-nodes")


def test_a_wildcard_includes_fragments_but_no_sentinel_conf():
    main = "include /etc/redis/conf.d/*.conf\nhz 1"
    system = redis({"redis.conf": main, "sentinel.conf": MONITOR, "more.conf": "hz 2"})
    assert server_lines(system) == ["hz 2", "hz 1"]
    assert system.master_name == "shop"


def test_files_with_the_same_wildcard_do_not_include_each_other():
    files = {f"{port}.conf": f"include conf.d/*.conf\nport {port}" for port in (7001, 7002, 7003)}
    assert list(assignment(redis(files)).values()) == [*"ABC"]


def test_only_the_numbers_and_keywords_of_a_file_are_saved():
    server = "port 1\nsave 900 1\nsave 60 5\nrequirepass phrase\nrename-command CONFIG x7f3a9"
    system = redis({"redis.conf": server, "sentinel.conf": f"{MONITOR}sentinel auth-pass shop word"})
    saved = dict(line.split("\t") for line in head_values(system, "file-setting"))

    assert saved.pop("save") == "900 1, 60 5"
    assert saved.keys() == {"requirepass", "rename-command", "sentinel monitor", "sentinel auth-pass"}
    assert set(saved.values()) == {"(not shown)"}


def test_an_acl_file_accompanies_its_parent_under_any_name():
    files = {"B:redis.conf": "aclfile /run/secrets/accounts", "users.acl": "user a on >phrase"}
    system = redis(files)
    assert assignment(system) == {"redis.conf": "B", "users.acl": "B"}
    assert head_values(system, "secret") == ["phrase"]


def test_an_included_file_is_found_beside_its_parent_or_by_its_scope():
    files = {}
    for number in 1, 2:
        files[f"{number}/redis.conf"] = f"port 700{number}\ninclude /etc/local.conf"
        files[f"{number}/local.conf"] = f"hz {number}"
    assert list(assignment(redis(files), "AB").values()) == [*"AABB"]

    system = redis({"redis.conf": "include local", "A:a/local": "hz 1", "B:b/local": "hz 2"})
    parts = (system.config.files(SERVER_FILE, node)[0].parts["local"] for node in "ABC")
    assert [[part.text for part in found] for found in parts] == [["hz 1"], ["hz 2"], []]


def test_files_that_include_each_other_give_no_endless_loop():
    system = redis({"one": "hz 1\ninclude two", "two": "hz 2\ninclude one"})
    assert server_lines(system) == ["hz 1", "hz 2"]


@pytest.mark.parametrize("name", ['"pidfile"', "'pidfile'", 'PID"file"', r'"\x70idfile"'])
def test_quotes_do_not_hide_a_directive_from_the_rules(name):
    system = redis({"redis.conf": f"hz 5\n{name} /run/redis.pid"})
    assert server_lines(system) == ["hz 5"]
    assert head_values(system, "dropped") == ["path\tredis.conf\tpidfile"]


def test_a_malformed_line_is_rejected_without_being_quoted():
    with pytest.raises(UsageError, match="^redis.conf:3: expected a directive[^=]*$"):
        redis({"redis.conf": "hz 5\nport 1\nrequirepass=phrase"})


def test_arguments_are_split_as_by_the_server():
    words = Directive("x", r'''one "two\x20words" 'it\'s' ""''').words
    assert words == ["one", "two words", "it's", ""]


def etcd_env(number, listen, peer="192.0.2.{}:2380"):
    members = ",".join(f"e{n}=http://{peer.format(n)}" for n in (1, 2, 3))
    return f"ETCD_NAME=e{number}\nETCD_LISTEN_PEER_URLS={listen}\nETCD_INITIAL_CLUSTER={members}\n"


def etcd_files(third):
    urls = "http://192.0.2.1:2380", "http://0.0.0.0:2380", third
    return {f"{n}.env": etcd_env(n, url) for n, url in enumerate(urls, 1)}


def zoo_cfg(*servers):
    return "tickTime=2000\n" + "".join(f"server.{n}={one}\n" for n, one in enumerate(servers, 1))


def vault_hcl(*listeners):
    stanzas = (f'listener "tcp" {{\n address = "{one}:8200"\n tls_disable = true\n}}\n' for one in listeners)
    return 'storage "consul" {\n address = "127.0.0.1:8500"\n}\n' + "".join(stanzas)


LOCAL_MONITOR = "sentinel monitor shop 127.0.0.1 6379 2\n"
FOLLOWS = "replicaof 192.0.2.1 6379\n"
FOLLOWS_LOCALLY = "bind 127.0.0.1\nreplicaof 127.0.0.1 6379\n"
ANNOUNCES = "replica-announce-ip 192.0.2.2\n"


@pytest.mark.parametrize(
    "system, files, name, is_named",
    [
        ("redis", {"a": "bind 127.0.0.1 -::1"}, "bind", True),
        ("redis", {"a": "bind 192.0.2.1 127.0.0.1"}, "bind", False),
        ("redis", {"a": "bind 0.0.0.0\nbind localhost"}, "bind", True),
        ("redis", {"a": "bind 0.0.0.0", "B:b": "bind 127.0.0.1"}, "bind", True),
        ("redis", {"a": "bind 127.0.0.1", "A,B,C:b": "bind 0.0.0.0"}, "bind", False),
        ("redis", {"a": "include /etc/b\nbind 0.0.0.0", "b": "bind 127.0.0.1"}, "bind", False),
        ("redis", {"A:a": "port 6379", "B,C:b": FOLLOWS_LOCALLY + "port 6379"}, "replicaof", True),
        ("redis", {"A:a": "port 6379", "B,C:b": FOLLOWS_LOCALLY + "port 6380"}, "replicaof", False),
        ("redis", {"A:a": "port 6379", "B,C:b": FOLLOWS + "bind ::1\nport 6380"}, "bind", True),
        ("redis", {"a": "port 6379", "s": LOCAL_MONITOR + "port 26379"}, "sentinel monitor", True),
        ("redis", {"a": "port 6379", "b": "port 6380", "s": LOCAL_MONITOR}, "sentinel monitor", False),
        ("redis", {"s": MONITOR, "C:t": LOCAL_MONITOR}, "sentinel monitor", True),
        ("redis", {"B:b": ANNOUNCES, "C:c": ANNOUNCES}, "replica-announce-ip", True),
        ("redis", {"B:b": ANNOUNCES + "port 1", "C:c": ANNOUNCES + "port 2"}, "replica-announce-ip", False),
        ("redis", {"template": ANNOUNCES}, "replica-announce-ip", False),
        ("etcd", etcd_files("http://127.0.0.1:2380"), "listen-peer-urls", True),
        ("etcd", etcd_files("http://[::1]:2380"), "listen-peer-urls", True),
        ("etcd", etcd_files("http://127.0.0.1:2380,http://e3:2380"), "listen-peer-urls", False),
        ("etcd", {"a": etcd_env(1, "http://localhost:12380", "localhost:{}2380")}, "listen-peer-urls", False),
        ("etcd", {"a": "ETCD_LISTEN_METRICS_URLS=http://127.0.0.1:2381"}, "listen-metrics-urls", False),
        ("zookeeper", {"a": zoo_cfg("a:2888:3888", "b:2888:3888", "localhost:2888:3888")}, "server.3", True),
        ("zookeeper", {"a": zoo_cfg(*(f"localhost:288{n}:388{n}" for n in "123"))}, "server.3", False),
        ("patroni", {"a": "scope: x\nrestapi: {listen: '127.0.0.1:8008'}"}, "restapi.listen", True),
        ("patroni", {"a": "scope: x\netcd3: {host: '127.0.0.1:2379'}"}, "etcd3", False),
        ("galera", {"a": "[mysqld]\nwsrep_node_address=127.0.0.1"}, "wsrep_node_address", True),
        ("mysql", {"a": "[mysqld]\nmysqlx-bind-address=127.0.0.1"}, "mysqlx_bind_address", False),
        ("mongodb", {"a": "net:\n  bindIp: 127.0.0.1"}, "net.bindIp", True),
        ("nats", {"a": "cluster { listen: 127.0.0.1:6222 }"}, "cluster.listen", True),
        ("nats", {"a": "http: localhost:8222\ncluster { port: 6222 }"}, "http", False),
        ("vault", {"a": vault_hcl("127.0.0.1")}, "listener.tcp.address", True),
        ("vault", {"a": vault_hcl("192.0.2.1", "127.0.0.1")}, "listener.tcp.address", False),
        ("vault", {"a": vault_hcl("0.0.0.0")}, "storage.consul.address", False),
    ],
)
def test_an_address_that_other_nodes_could_not_reach_is_named(system, files, name, is_named):
    system = configured(system, files=files)
    changes = [*head_values(system, "replaced"), *head_values(system, "dropped")]

    assert any(line.endswith(f"\t{name}") for line in changes)
    assert (name in altered(system)) == is_named
