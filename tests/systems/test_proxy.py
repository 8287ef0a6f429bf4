"""The user's haproxy.cfg: how it is read, which nodes run, and a real HAProxy with it."""

import re
from unittest import mock

import pytest
from configs import DATA, BUILT_IN, altered, configured, head_values
from lib import PASS, USAGE, needs_haproxy
from ringleader import UsageError

MEMBERS = {"10.0.0.1": (), "10.0.0.2": (), "10.0.0.3": ()}
HOST_NAMES = dict(zip(MEMBERS, "ABC", strict=True))
WITH_PROXY = {"galera", "mysql", "patroni", "rabbitmq", "redis", "repmgr", "valkey", "vault"}


def example(name):
    return (DATA / "proxies" / name).read_text()


def listen(*lines, servers=3, port=6379):
    own = [*lines, *(f"server s{n} 192.0.2.{n}:{port} check" for n in range(1, servers + 1))]
    return "listen main\n  bind :5000\n" + "".join(f"  {line}\n" for line in own)


def rendered(system, text, members=MEMBERS, monitors=(), files=None):
    """Returns the file that the proxy would run."""
    adapter = configured(system, files={"lb": text, **(files or {})})
    lines = adapter.user_proxy.configs[0].render(members, monitors, HOST_NAMES)
    return "".join(" ".join(line.words) + "\n" for line in lines)


def dry_run(cli, arguments):
    cli.write("idle.ring", "0s end")
    return cli(f"run idle.ring --dry-run {arguments} -- redis")


# ---- reading it ----


@pytest.mark.parametrize("system", BUILT_IN)
def test_each_system_directs_its_applications_to_the_bound_port_or_has_no_proxy(system):
    files = {"lb": listen(port=4711)}
    if system not in WITH_PROXY:
        with pytest.raises(UsageError, match="is a haproxy.cfg, but .* cannot have a proxy"):
            configured(system, files=files)
        return

    adapter = configured(system, files=files)
    single = [value for value in adapter.variables().values() if "{hosts" not in value]
    assert any("{host}:5000" in value for value in single)
    assert not any(str(adapter.proxy.port) in value for value in single)
    assert "5000=" in head_values(adapter, "ports")[0]


def test_the_files_of_servers_are_not_mistaken_for_proxy_files():
    for path in [*DATA.glob("configs/*"), *DATA.glob("foreign/*")]:
        try:
            assert not configured("redis", files={"given": path.read_text()}).user_proxy
        except UsageError as error:
            assert "backend" not in str(error), path.name


def test_a_proxys_file_alone_leaves_the_servers_as_they_are_without_files():
    adapter = configured("patroni", files={"lb": example("patroni.cfg")})
    assert adapter.dynamic == configured("patroni").dynamic
    assert not head_values(adapter, "assigned")


def test_failover_settings_are_kept_and_host_specific_ones_removed():
    text = rendered("patroni", example("patroni.cfg"))
    for preserved in (
        "default-server inter 1s fall 3 rise 2 port 8008 resolvers office\n",
        "resolvers office\nnameserver local 127.0.0.1:10053\ndefaults\n",
        "bind 0.0.0.0:5000\n",
        "option httpchk GET /replica?lag=10MB\n",
        "tcp-request connection reject if { nbsrv(writer) gt 1 }\n",
        "server db1 A:5432 check on-marked-down shutdown-sessions\n",
        "timeout server 20m\n",
    ):
        assert preserved in text
    assert not re.search("example.org|chroot|daemon|:53|/etc/|!office|web1|:443", text)


def test_a_host_is_the_same_node_in_every_backend():
    text = rendered("patroni", example("patroni.cfg"))
    assert {*re.findall(r"server db(\d) (\w+)", text)} == {*zip("123", "ABC", strict=True)}


def test_clients_use_the_frontend_for_writes_and_localhost_only_those_of_the_cluster():
    adapter = configured("patroni", files={"lb": example("patroni.cfg")})
    assert adapter.user_proxy.configs[0].cluster_ports() == [5000, 5001]


def test_every_port_of_the_cluster_is_forwarded_from_localhost():
    adapter = configured("redis", files={"lb": listen(*(f"bind :{5001 + n}" for n in range(20)))})
    assert "5020=proxy" in head_values(adapter, "ports")[0]


def test_servers_on_one_host_are_distinguished_by_their_ports():
    text = rendered("galera", example("galera.cfg"))
    assert "server two 10.0.0.2:3306 port 9200 backup\n" in text
    assert "user root\nserver three 10.0.0.3:3306 check\n" in text


def test_a_server_goes_to_the_node_whose_own_file_has_its_host():
    files = {
        f"{node}:{node}.conf": f"bind 192.0.2.{n}\n" for node, n in zip("ABC", "312", strict=True)
    }
    config = configured("redis", files=files).config
    members = {node: config.names_of(node) for node in "ABC"}
    assert re.findall(r"server s\d (\w)", rendered("redis", listen(), members)) == ["B", "C", "A"]


def test_checks_of_sentinels_expect_the_addresses_of_the_test():
    by_name = re.sub(r"192.0.2.(\d+):", r"redis\1:", example("sentinels.cfg"))
    for text, host in (example("sentinels.cfg"), "10.0.0.2"), (by_name, "B"):
        result = rendered("redis", text)
        assert re.findall(r"expect string (10\S+)", result) == [*MEMBERS]
        assert result.count(f"server s2 {host}:26379\n") == 3
    assert configured("redis", files={"lb": by_name}).master_name == "shop"


def test_a_check_that_expects_a_host_name_gets_one_from_the_sentinels():
    text = example("sentinels.cfg").replace("192.0.2.", "redis")
    assert re.findall(r"expect string (\w)\n", rendered("redis", text)) == [*"ABC"]
    lines = configured("redis", files={"lb": text}).sentinel_lines()
    assert "sentinel announce-hostnames yes" in map(str, lines)


@pytest.mark.parametrize("system", sorted(WITH_PROXY))
def test_a_file_with_addresses_cannot_follow_a_node_of_any_system(system):
    def reasons(text):
        return head_values(configured(system, files={"lb": text}), "fixed-addresses")

    by_address = listen(port=4711)
    assert reasons(by_address) == ["haproxy.cfg names its servers by address"]
    assert "haproxy.cfg" not in str(reasons(by_address.replace("192.0.2.", "db")))


def test_a_check_that_expects_an_address_cannot_follow_a_node():
    text = re.sub(r"192.0.2.(\d+):", r"redis\1:", example("sentinels.cfg"))
    (reason,) = head_values(configured("redis", files={"lb": text}), "fixed-addresses")
    assert "expects the master's address" in reason


def test_lookups_at_the_start_and_the_implicit_resolvers_are_kept():
    text = rendered("redis", listen("default-server resolvers default init-addr last,192.0.2.9"))
    assert "default-server resolvers default init-addr last,libc,none\n" in text
    assert text.endswith("resolvers default\nnameserver local 127.0.0.1:10053\n")


def test_a_sentinel_on_another_host_needs_a_monitor():
    text = example("sentinels.cfg").replace("server s3", "server s4 192.0.2.14:26379\n server s3")
    assert "server s4 10.0.0.4:26379" in rendered("redis", text, monitors=["10.0.0.4"])
    with pytest.raises(UsageError, match="1 more Sentinel"):
        rendered("redis", text)


def test_a_check_keeps_its_password_only_if_redis_has_the_users_file():
    text = example("sentinels.cfg")
    assert "example-phrase" not in rendered("redis", text)
    assert "example-phrase" in rendered("redis", text, files={"redis.conf": "requirepass other\n"})


@pytest.mark.parametrize(
    "line",
    [
        r"tcp-check send AUTH\ example-phrase\r\n",
        r'tcp-check send "AUTH monitor example-phrase"\r\n',
        r'tcp-check send "PING\r\nauth example-phrase\r\n"',
        "stats auth admin:example-phrase",
        "user admin insecure-password example-phrase",
        'http-check send hdr Authorization "Basic example-phrase"',
        r"option httpchk GET / HTTP/1.1\r\nAuthorization:\ Basic\ example-phrase",
        "setenv REDIS_PASSWORD example-phrase",
    ],
)
def test_passwords_are_known_as_secrets(line):
    assert "example-phrase" in head_values(
        configured("redis", files={"lb": listen(line)}), "secret"
    )


def test_a_template_of_servers_gets_one_for_each_member():
    text = listen("server-template r 8 redis.example.org:6379 check resolvers dns", servers=0)
    assert rendered("redis", text).endswith(
        "r2 B:6379 check resolvers dns\nserver r3 C:6379 check resolvers dns\n"
    )


def test_a_second_cluster_is_left_out():
    other = listen().replace("main", "other").replace("5000", "5001").replace("2.", "9.")
    adapter = configured("redis", files={"lb": listen() + other})
    assert head_values(adapter, "proxy-servers") == ["3"]
    assert head_values(adapter, "dropped") == ["service\tlb\tlisten other"]


@pytest.mark.parametrize(
    "system, text, names",
    [
        ("patroni", listen("default-server port 8009", port=5433), set()),
        ("patroni", listen("option pgsql-check user x", port=6432), {"server port 6432"}),
        ("galera", listen("default-server port 9200", port=3306), {"check port 9200"}),
        ("redis", listen("stick-table type ip size 1 peers both"), {"stick-table peers"}),
    ],
)
def test_what_the_proxy_does_differently_is_named(system, text, names):
    assert altered(configured(system, files={"lb": text})) == names


def test_a_port_can_come_from_the_environment():
    files = {"lb": listen().replace(":5000", '":${CACHE_PORT}"')}
    with mock.patch.dict("os.environ", CACHE_PORT="7001"):
        assert configured("redis", files=files).user_proxy.port == 7001
    with pytest.raises(UsageError, match="lb:2: expected a port number"):
        configured("redis", files=files)


@pytest.mark.parametrize(
    "text, problem",
    [
        (listen(port=5432), "no backend is for this system"),
        (listen().replace(":5000", "/run/redis.sock"), "no `bind` line"),
        (listen("tcp-check expect string role:slave"), "only to replicas"),
        (listen("default-server port 9999"), "lb:3: it checks port 9999"),
        (listen("default-server agent-check agent-port 9999"), "no agent"),
        (listen("external-check command /usr/local/bin/is-master"), "run-commands=yes"),
        (listen("timeout server {{ timeout }}"), "this is a template"),
        ("[databases]\nshop = host=192.0.2.1 password=example-phrase\n", "PgBouncer as an --app"),
    ],
)
def test_untestable_files_are_rejected(text, problem):
    with pytest.raises(UsageError, match=problem):
        head_values(configured("redis", files={"lb": text}), "replaced")


# ---- the nodes ----


@needs_haproxy
@pytest.mark.needs("redis")
@pytest.mark.parametrize(
    "servers, options, code, text",
    [
        (3, "--config lb", 0, "Files: lb on D\nClients write through port 5000"),
        (3, "--config B:lb", 0, "Files: lb on B\nClients"),
        (3, "--config lb --set kinds=D=proxy,E=proxy", 0, "Files: lb on D and E\n"),
        (3, "--config lb --set kinds=D=monitor", 0, "Files: lb on E\n"),
        (5, "--config lb", 0, "Files: lb on F\n"),
        (5, "--config lb -n 3", 0, "has 5 servers, but the test has 3 members"),
        (2, "--config lb --set kinds=C=monitor", 0, "Files: lb on D\n"),
        (2, "--config lb", USAGE, "has 2 servers, but 3 members would run"),
        (10, "--config lb", USAGE, "at most 10 nodes"),
        (3, "--config D:lb --set kinds=D=monitor", USAGE, "is for a proxy, and D is not a proxy"),
        (3, "--config D:lb --set kinds=E=proxy", USAGE, "E needs a haproxy.cfg"),
        (3, "--config lb --config ./lb", USAGE, "a proxy runs one haproxy.cfg"),
    ],
)
def test_the_file_decides_the_nodes(dry_cli, servers, options, code, text):
    dry_cli.write("lb", listen(servers=servers))
    done = dry_run(dry_cli, options)
    assert done.returncode == code and text in done.stderr


@needs_haproxy
@pytest.mark.needs("redis")
def test_haproxy_rejects_a_line_by_its_number_and_without_the_password(dry_cli):
    dry_cli.write("lb", "# a comment\n" + listen("stats auth admin:example-phrase", "example-phrase"))
    done = dry_run(dry_cli, "--config lb")
    assert done.returncode == USAGE
    assert "rejects it: line 5: unknown keyword" in done.stderr
    assert "example-phrase" not in done.stderr


# ---- running it ----


@needs_haproxy
@pytest.mark.slow
@pytest.mark.needs("redis")
def test_all_clients_reach_the_master_on_the_bound_port(cli):
    app = "while sleep 0.1; do redis-cli -p 380 set a 1 && redis-cli -u $REDIS_URL incr a; done"
    options = f"--config tests/data/proxies/sentinels.cfg --app '{app}' --works '2$'"
    run = cli.run(f"{options} -- redis", "0s expect writes within 60s")

    assert run["exit"] == PASS, run["reason"]
    assert run["config"]["proxy_port"] == 380


@needs_haproxy
@pytest.mark.slow
@pytest.mark.needs("redis")
def test_only_a_proxy_with_resolvers_follows_a_node_to_its_new_address(cli):
    check = "option tcp-check", r"tcp-check send ROLE\r\n", "tcp-check expect string master"
    by_name = listen(*check, "timeout connect 1s").replace("192.0.2.", "redis")
    cli.write("follows", "resolvers dns\n parse-resolv-conf\n" + by_name.replace("6379", "6379 resolvers dns"))
    cli.write("stays", by_name)
    scenario = """
        readdress C
        kill C
        revive C
        expect role E stale within 60s
        expect role C follower within 60s
        expect role D proxy within 60s
        expect role E proxy within 3s  # fails, so that the run does not wait for E to recover
    """
    options = "--set kinds=D=proxy,E=proxy --config D:follows --config E:stays --timeouts short"
    run = cli.run(f"{options} -- redis", scenario)

    assert [event["met"] for event in run.events("expect")] == [True] * 3 + [False]


@needs_haproxy
@pytest.mark.slow
@pytest.mark.needs("redis")
def test_the_proxys_file_does_not_claim_the_timeouts_of_the_servers(cli):
    cli.write(
        "lb",
        listen("option tcp-check", r"tcp-check send ROLE\r\n", "tcp-check expect string master"),
    )
    cli.write("idle.ring", "0s end")
    done = cli("run idle.ring --timeouts short --config lb -- redis")
    assert re.search(r"(?m)^Redis [\d.]+, short timeouts$", done.stdout + done.stderr)


@needs_haproxy
@pytest.mark.slow
@pytest.mark.needs("redis")
def test_a_check_that_no_server_passes_ends_the_start(cli):
    cli.write(
        "lb", listen("option tcp-check", r"tcp-check send PING\r\n", "tcp-check expect string PANG")
    )
    cli.write("idle.ring", "0s end")
    done = cli("run idle.ring --timeouts short --config lb -- redis")
    assert done.returncode == USAGE and "no server passes its check" in done.stderr
