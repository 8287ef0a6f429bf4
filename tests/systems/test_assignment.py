"""How the files of --config are assigned to nodes, using Redis, and Redis's file format."""

import pytest
from configs import assignment, configured, head_values
from ringleader import UsageError
from ringleader.config import find_secrets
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


@pytest.mark.parametrize("value", ["password='two words' port=1", 'password = "two words"'])
def test_a_quoted_secret_is_hidden_whole(value):
    assert find_secrets("conninfo", value) == ["two words"]
