"""The files of keepalived, Pacemaker, RabbitMQ, Redis, MongoDB and Memcached."""

import pytest
from configs import DATA, altered, assignment, configured, head_values
from ringleader import UsageError
from ringleader.formats import keepalived as keepalived_format
from ringleader.formats.keepalived import SOURCE_IP
from ringleader.formats.redis import SENTINEL_FILE, SERVER_FILE
from ringleader.systems import keepalived as keepalived_adapter
from ringleader.systems import pacemaker as pacemaker_adapter


def data(*names):
    return {name: (DATA / "configs" / name).read_text() for name in names}


def listed_nodes(system):
    return int((head_values(system, "config-nodes") or [system.nodes])[0])


@pytest.mark.parametrize(
    "name, text",
    [
        ("memcached", "-m 64"),
        ("memcached", 'PORT="11211"\nUSER="memcached"\nCACHESIZE="64"'),
        ("mongodb", "replication:\n  replSetName: shop"),
        ("mongodb", '{"net": {"port": 27018}}'),
        ("pacemaker", "quorum {\nprovider: corosync_votequorum\n}"),
        ("rabbitmq", "heartbeat = 5"),
        ("rabbitmq", "log.console = true\nsome_plugin.size = 3"),
    ],
)
def test_a_tiny_file_is_accepted(name, text):
    assert assignment(configured(name, files={"given": text})) == {"given": "ABC"}


@pytest.mark.parametrize(
    "name, text, problem",
    [
        ("memcached", "-m 64\nhidden", "given:2: expected a flag"),
        ("memcached", "PORT=3000\nUSER=hidden", "environment variables"),
        ("mongodb", "net:\n  port: 1\n hidden: 2", "given:3: invalid YAML"),
        ("mongodb", "dbpath=/hidden", "old format"),
        ("pacemaker", "totem {\nhidden\n}", "given:2: expected"),
        ("pacemaker", "primitive hidden IPaddr2", "cibadmin -Q > cib.xml"),
        ("rabbitmq", "heartbeat = 5\ndefault_pass hidden", "given:2: expected"),
        ("rabbitmq", "[{rabbit, [{default_pass, hidden}]}].", "Erlang terms"),
    ],
)
def test_an_error_names_the_problem_and_no_value(name, text, problem):
    with pytest.raises(UsageError, match=problem) as error:
        configured(name, files={"given": text})
    assert "hidden" not in str(error.value)


# ---- keepalived ----


def vrrp(*lines):
    block = ["virtual_router_id 7", "virtual_ipaddress { 192.0.2.50 }", *lines]
    return "\n".join(["vrrp_instance front {", *block, "}"])


def peers(*hosts):
    return "\n".join(["unicast_peer {", *(f"192.0.2.{host}" for host in hosts), "}"])


def keepalived(files):
    return configured("keepalived", files=files)


MASTER, BACKUP = vrrp("state MASTER", "priority 2"), vrrp("state BACKUP", "priority 1")
FIRST_SOURCE = "unicast_src_ip 192.0.2.1"


def test_the_files_of_a_master_and_a_backup_make_two_nodes():
    system = keepalived({"lb1.conf": MASTER, "lb2.conf": BACKUP})
    assert assignment(system, "AB") == {"lb1.conf": "A", "lb2.conf": "B"}
    assert listed_nodes(system) == 2


@pytest.mark.parametrize(
    "texts, count",
    [
        ([vrrp(FIRST_SOURCE, peers(2, 3))], 3),
        ([vrrp(FIRST_SOURCE, peers(1, 2))], 2),
        ([vrrp(peers(2, 3, 4))], 4),
        ([vrrp(peers(2)), vrrp(peers(1))], 2),
        ([vrrp("priority 9", peers(1, 2)), vrrp(peers(1, 2))], 2),
        ([vrrp(peers(2, 3)), vrrp(peers(1, 3))], 3),
    ],
)
def test_unicast_peers_decide_the_number_of_nodes(texts, count):
    system = keepalived({f"{number}.conf": text for number, text in enumerate(texts)})
    assert head_values(system, "config-nodes") == [str(count)]


@pytest.mark.parametrize(
    "argument, rank", [("lb.conf", "BACKUP 88"), ("A,B,C:lb.conf", "MASTER 90")]
)
def test_only_a_template_is_ranked_lower_on_further_nodes(argument, rank, monkeypatch):
    monkeypatch.setattr(keepalived_adapter, "NUMBER", 3)
    instance = keepalived({argument: vrrp("state MASTER", "priority 90")}).instance
    assert f"{instance.get('state')} {instance.get('priority')}" == rank


@pytest.mark.parametrize("has_sources", [True, False])
@pytest.mark.parametrize("listed, nodes", [((1, 3), "AC"), ((1,), "A"), ((), "")])
def test_a_partial_list_of_peers_stays_partial(has_sources, listed, nodes, monkeypatch):
    for name, value in {"NODE": "B", "IP": "B", "address_of": str}.items():
        monkeypatch.setattr(keepalived_format, name, value)
    monkeypatch.setattr(keepalived_adapter, "NUMBER", 2)
    source = "unicast_src_ip 192.0.2.{}" if has_sources else "priority {}"
    lists = {1: (2, 3), 2: listed, 3: (1, 2)}
    system = keepalived({f"{n}.conf": vrrp(source.format(n), peers(*lists[n])) for n in lists})

    assert [peer.name for peer in system.instance.all("unicast_peer")[0]] == [*nodes]
    assert not altered(system)


def test_a_source_address_that_was_copied_stays_equal():
    system = keepalived({"1.conf": vrrp(FIRST_SOURCE, "priority 9"), "2.conf": vrrp(FIRST_SOURCE)})
    assert [system.config.identity_owner(SOURCE_IP, node) for node in "ABC"] == [*"AAC"]


def test_conditional_lines_make_a_node_for_each_host():
    text = vrrp(*(f"@lb{host} unicast_src_ip 192.0.2.{host}" for host in (1, 2, 3)))
    system = keepalived({"A,B,C:keepalived.conf": text})
    assert listed_nodes(system) == 3
    assert not head_values(system, "same-identity")


def test_an_included_file_accompanies_its_parent():
    system = keepalived({"keepalived.conf": "include conf.d/*.conf", "conf.d/front.conf": MASTER})
    assert assignment(system) == {"keepalived.conf": "ABC", "front.conf": "ABC"}
    assert system.instance.get("priority") == "2"


def test_a_wildcard_does_not_swallow_the_file_of_another_node():
    with pytest.raises(UsageError, match="A:FILE"):
        keepalived({"lb1.conf": f"{MASTER}\ninclude conf.d/*.conf", "lb2.conf": BACKUP})


@pytest.mark.parametrize("text", [MASTER.removesuffix("}"), MASTER + "\n}"])
def test_unbalanced_braces_are_left_for_keepalived_to_warn_of(text):
    written = "".join(keepalived({"keepalived.conf": text}).root.lines())
    assert written.count("{") - written.count("}") == text.count("{") - text.count("}")


def test_a_node_without_a_file_cannot_join_one_that_has_it():
    with pytest.raises(UsageError, match="A needs a keepalived.conf"):
        keepalived({"B:lb2.conf": BACKUP}).check_options()


# ---- Pacemaker ----


def test_a_quorum_device_is_a_witness_after_the_nodelist():
    files = data("corosync.conf", "cib.xml")
    assert listed_nodes(configured("pacemaker", files=files)) == 2

    device = "device {\nmodel: net\n}"
    files["corosync.conf"] = files["corosync.conf"].replace("two_node: 1", device)
    system = configured("pacemaker", files=files)
    assert listed_nodes(system) == 3
    assert head_values(system, "kinds") == ["witness C=witness"]


def test_the_nodes_of_a_cib_count_without_a_nodelist():
    assert head_values(configured("pacemaker", files=data("cib.xml")), "config-nodes") == ["2"]


def test_a_node_that_does_not_run_leaves_the_cib(monkeypatch):
    monkeypatch.setattr(pacemaker_adapter, "MEMBERS", ["A"])
    system = configured("pacemaker", files=data("corosync.conf", "cib.xml"))
    assert system.cib.nodes() == {"A": "11"}


def test_a_nodelist_that_differs_between_nodes_is_named():
    text = data("corosync.conf")["corosync.conf"]
    other = text.replace("ring0_addr: ", "ring0_addr: other-", 1)
    assert "nodelist" not in altered(configured("pacemaker", files={"A:a": text, "B:b": text}))
    assert "nodelist" in altered(configured("pacemaker", files={"A:a": text, "B:b": other}))


def test_a_cib_is_not_for_one_node():
    with pytest.raises(UsageError, match="only one CIB"):
        configured("pacemaker", files={"B:cib.xml": data("cib.xml")["cib.xml"]})


@pytest.mark.parametrize("option", ["programs", "upgrade-to"])
def test_pacemaker_rejects_another_release(option):
    with pytest.raises(UsageError, match="compiled in"):
        configured("pacemaker", f"{option}=/usr")


def test_the_token_timeout_in_force_decides_the_failover_time():
    system = configured("pacemaker", "totem.token=5000")
    expected_s = system.failover_s()
    system.effective_settings = {"totem.token": "5650", "totem.consensus": "6780"}
    assert system.failover_s() == pytest.approx(expected_s)
    assert system.configured_settings()["totem.token"] == "5650"

    system.effective_settings = {"totem.token": "9000"}
    assert system.failover_s() > expected_s


# ---- RabbitMQ ----


@pytest.mark.parametrize(
    "backend, count, expected",
    [("classic_config", 2, ["2"]), ("classic_config", 1, []), ("k8s", 5, [])],
)
def test_only_the_classic_backend_lists_the_members(backend, count, expected):
    lines = [f"cluster_formation.peer_discovery_backend = rabbit_peer_discovery_{backend}"]
    lines += (f"cluster_formation.classic_config.nodes.{i} = rabbit@q{i}" for i in range(count))
    system = configured("rabbitmq", files={"rabbitmq.conf": "\n".join(lines)})
    assert head_values(system, "config-nodes") == expected


@pytest.mark.parametrize(
    "text, nodes",
    [
        ("heartbeat = 5", ""),
        ("cluster_formation.classic_config.nodes.1 = rabbit@q1", "A"),
        ("cluster_formation.peer_discovery_backend = dns", "ABC"),
    ],
)
def test_a_blank_node_contacts_only_the_seeds_in_its_file(text, nodes):
    assert configured("rabbitmq", files={"rabbitmq.conf": text}).seeds == [*nodes]


def test_fragments_are_layered_on_the_files_of_single_nodes():
    files = {f"{i}.conf": f"listeners.tcp.1 = 192.0.2.{i}:5672\nheartbeat = 5" for i in (1, 2, 3)}
    system = configured("rabbitmq", files=files | {"last.conf": "heartbeat = 7"})
    assert list(assignment(system).values()) == [*"ABC", "ABC"]
    assert system.configured_settings() == {"heartbeat": "7"}


# ---- Redis ----


@pytest.mark.parametrize(
    "follows, masters",
    [
        ("-11", "AAA"),
        ("2-2", "BBB"),
        ("-1-", "AAC"),
        ("-12", "AAB"),
        ("2-", "BBB"),
        ("---", "AAA"),
        ("9", "AAA"),
    ],
)
def test_each_redis_follows_the_node_that_its_file_names(follows, masters):
    """Each character is a file: the number of the host in its `replicaof`, or `-` for none."""
    files = {
        f"{i}.conf": f"bind 192.0.2.{i}\n"
        + ("" if host == "-" else f"replicaof 192.0.2.{host} 6379")
        for i, host in enumerate(follows, 1)
    }
    system = configured("redis", files=files)

    assert "".join(system.initial_masters([*"ABC"]).values()) == masters
    assert ("unset\t1.conf\treplicaof" in head_values(system, "replaced")) == (follows == "---")


BY_NAME = "sentinel monitor shop redis-0.shop 6379 2\nsentinel resolve-hostnames yes\n"
BY_ADDRESS = "sentinel monitor shop 192.0.2.1 6379 2\n"
ANNOUNCED = BY_NAME + "sentinel announce-hostnames yes\n"


@pytest.mark.parametrize(
    "server, sentinel, names, addresses",
    [
        ("", "", "", "replicaof monitor"),
        ("", BY_NAME, "replicaof monitor", ""),
        ("", BY_ADDRESS + "sentinel monitor other redis-9 6379 2", "", "replicaof monitor"),
        ("", ANNOUNCED, "replicaof monitor replica-announce-ip", ""),
        ("", ANNOUNCED + "sentinel known-replica shop 192.0.2.2 6379", "replicaof monitor", ""),
        ("save 9 1", ANNOUNCED + "sentinel announce-ip s-0", "replicaof monitor announce-ip", ""),
        ("slaveof redis-0 6379", "", "replicaof monitor announce-ip", ""),
        ("slaveof no one\nslave-announce-ip r-0", BY_ADDRESS, "replica-announce-ip", "replicaof monitor"),
        ("replicaof 192.0.2.1 6379\nreplica-announce-ip ::2", BY_NAME, "monitor", "replicaof replica-announce-ip"),
    ],
)
def test_redis_has_names_and_addresses_where_its_files_have_them(server, sentinel, names, addresses):
    system = configured("redis", files={"redis.conf": server, "sentinel.conf": sentinel})
    files = {"replica": SERVER_FILE, "sentinel": SENTINEL_FILE}
    forms = {
        name.removeprefix("sentinel "): is_name
        for prefix, kind in files.items()
        for name, is_name in system.host_forms(kind).items()
        if name.startswith(prefix)
    }

    assert forms == dict.fromkeys(names.split(), True) | dict.fromkeys(addresses.split(), False)
    resolves = "sentinel resolve-hostnames yes" in map(str, system.sentinel_lines())
    assert resolves == ("monitor" in names)


def test_redis_cluster_keeps_the_endpoint_that_it_gives_to_clients():
    text = "cluster-announce-hostname redis-0.shop\ncluster-preferred-endpoint-type hostname\n"
    system = configured("redis-cluster", files={"redis.conf": text})

    assert system.host_forms(SERVER_FILE) == {"cluster-announce-hostname": True}
    assert "cluster-preferred-endpoint-type hostname" in map(str, system.server_lines())


@pytest.mark.parametrize(
    "command, text, reason",
    [
        ("redis", BY_NAME + "bind * -::*\nsentinel known-replica shop 192.0.2.2 6379", ""),
        ("redis", BY_ADDRESS, "`sentinel monitor`"),
        ("redis files=fresh", BY_ADDRESS, "`sentinel monitor`"),
        ("redis files=ask", BY_ADDRESS, ""),
        ("redis", "replicaof redis-0 6379\nbind 192.0.2.2", "`bind`"),
        ("redis", "appendonly yes", "name no host"),
        ("redis-cluster", "appendonly yes", ""),
        ("redis-cluster", "cluster-announce-ip 192.0.2.1", "`cluster-announce-ip`"),
    ],
)
def test_redis_says_which_address_cannot_change(command, text, reason):
    found = configured(*command.split(), files={"given.conf": text}).fixed_addresses()
    assert reason in found and bool(found) == bool(reason)


# ---- MongoDB ----


def test_mongod_files_go_to_one_node_each_by_their_address():
    files = {f"{i}.conf": f"net:\n  bindIp: localhost,mongo{i}" for i in (1, 2, 3)}
    assert list(assignment(configured("mongodb", files=files)).values()) == [*"ABC"]


def test_mongod_files_are_not_layered():
    files = {f"{size}.conf": f"replication:\n  oplogSizeMB: {size}" for size in (1, 2)}
    with pytest.raises(UsageError, match="--config A:1.conf --config B:2.conf"):
        configured("mongodb", files=files)


def test_a_node_without_a_file_joins_the_same_replica_set():
    text = "replication:\n  replSetName: shop\n  oplogSizeMB: 5"
    system = configured("mongodb", files={"B:mongod.conf": text})
    assert system.set_name == "shop"
    assert "replication.oplogSizeMB" not in system.server_settings


# ---- Memcached ----


def test_memcached_flags_are_given_in_the_units_that_it_reports():
    files = {"base.conf": "-m 64\n-c 100", "more.conf": "-m 2\n-o modern,idle_timeout=9"}
    given = configured("memcached", files=files).configured_settings()
    assert given == {"maxbytes": 2 * 1024 * 1024, "maxconns": 100, "idle_timeout": 9}
