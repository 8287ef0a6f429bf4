"""Every kind of configuration file, as people save it and as a generator could inflate it."""

import random
import re

import pytest
from configs import DATA, configured, head_values
from ringleader import UsageError, description
from ringleader.formats import pacemaker as pacemaker_format

# The system that reads each sample.
SAMPLES = {
    "configs/cib.xml": "pacemaker",
    "configs/corosync.conf": "pacemaker",
    "configs/etcd.conf.yml": "etcd",
    "configs/etcd.env": "etcd",
    "configs/galera.cnf": "galera",
    "configs/keepalived.conf": "keepalived",
    "configs/memcached.conf": "memcached",
    "configs/mongod.conf": "mongodb",
    "configs/nats-server.conf": "nats",
    "configs/patroni.yml": "patroni",
    "configs/postgresql.conf": "postgres",
    "configs/rabbitmq.conf": "rabbitmq",
    "configs/redis.conf": "redis",
    "configs/repmgr.conf": "repmgr",
    "configs/scheduler-config.yaml": "kubernetes",
    "configs/sentinel.conf": "redis",
    "configs/vault-consul.json": "vault",
    "configs/vault.hcl": "vault",
    "configs/zoo.cfg": "zookeeper",
    "proxies/patroni.cfg": "patroni",
}
# The kinds that have no sample there or need two files: the system, and its files.
INLINE = {
    "acl": ("redis", {"redis.conf": "aclfile users\n", "users": "user app on >phrase ~*\n"}),
    "dynamic.yml": ("patroni", {"dynamic.yml": "ttl: 20\nloop_wait: 5\n"}),
    "pg_hba.conf": ("postgres", {"pg_hba.conf": "host all all 192.0.2.0/24 md5\n"}),
    "!include": ("mariadb", {"my.cnf": "!include more\n", "more": "[mysqld]\nwait_timeout=5\n"}),
    "include": ("nats", {"main": "jetstream {}\ninclude more\n", "more": "ping_max: 3\n"}),
    "dynamic zoo.cfg": (
        "zookeeper",
        {"zoo.cfg": "tickTime=9\ndynamicConfigFile=d\n", "d": "server.1=a:1:2\nserver.2=b:1:2\n"},
    ),
    "pod": (
        "kubernetes",
        {
            name: (DATA / "configs" / name).read_text()
            for name in ("scheduler-config.yaml", "kube-scheduler.yaml")
        },
    ),
    "heredoc": ("vault", {"vault.hcl": "disable_mlock = true\nlicense_path = <<END\n/a\nEND\n"}),
}


def files_of(kind):
    if kind in INLINE:
        return INLINE[kind]
    if kind.endswith("repmgr.conf"):
        pytest.importorskip("psycopg2")  # parses `conninfo`
    return SAMPLES[kind], {"given": (DATA / kind).read_text()}


def result(system, files):
    """Returns the header, and every value that the files pass on."""
    adapter = configured(system, files=files)
    header = description.header(adapter)
    proxy_lines = adapter.user_proxy.preview()[0] if adapter.user_proxy else []
    values = [file.values for file in adapter.config_files]
    return header, values, [line.words for line in proxy_lines]


def refusal(system, files, *words):
    with pytest.raises(UsageError) as error:
        configured(system, *words, files=files if isinstance(files, dict) else {"given": files})
    return str(error.value)


# ---- as people save it ----


def resaved(text, generator):
    """Adds only blanks that mean nothing in any format: none after a backslash or in a block."""

    def with_blanks(line):
        if line.endswith("\\") or generator.random() < 0.5:
            return line
        return line + " " * generator.randrange(1, 4) + "\n" * generator.randrange(2)

    if not re.search(r": [|>]-?$", text, re.MULTILINE):
        text = "\n" * generator.randrange(2) + "\n".join(map(with_blanks, text.split("\n")))
    if generator.random() < 0.5:
        text = text.rstrip()
    return text


@pytest.mark.parametrize("kind", [*SAMPLES, *INLINE])
def test_crlf_a_bom_and_extra_blanks_never_change_the_result(kind):
    system, files = files_of(kind)
    clean = result(system, files)
    generator = random.Random(kind)
    for mark, newline in ("", "\n"), ("", "\r\n"), ("\ufeff", "\n"), ("\ufeff", "\r\n"):
        saved = {
            name: mark + resaved(text, generator).replace("\n", newline)
            for name, text in files.items()
        }
        assert result(system, saved) == clean, saved


@pytest.mark.parametrize("kind", [*SAMPLES, *INLINE])
def test_another_encoding_is_named_with_its_file_and_line(kind):
    system, files = files_of(kind)
    name, text = [*files.items()][-1]
    for encoding, line in ("latin-1", 2), ("utf-16", 1), ("utf-16-le", 2):
        saved = files | {name: f"#\n# M\xfcller\n{text}".encode(encoding)}
        assert re.match(rf"{name}:{line}: this is not UTF-8", refusal(system, saved))


@pytest.mark.parametrize("system", ["postgres", "mariadb"])
def test_an_init_file_is_the_servers_to_read_since_a_dump_may_have_blobs(system, tmp_path):
    path = tmp_path / "Bob's schema.sql"
    path.write_bytes(b"insert into files values ('\xff\xd8');\n")
    assert configured(system, f"init={path}").init == str(path)


def test_an_init_file_reaches_the_server_without_its_bom(tmp_path):
    path = tmp_path / "schema.sql"
    path.write_bytes("\ufeffselect 'ü';\r\n".encode())
    assert configured("mariadb", f"init={path}").init_script() == "select 'ü';\n"


ETCD = "election-timeout: 900\n"
PATRONI = "scope: shop\n"
CIB = "<cib><configuration><resources/>{}</configuration></cib>"


@pytest.mark.parametrize(
    "system, text, problem",
    [
        ("etcd", f"{ETCD}name:hidden\nlogger: zap\n", ":2: invalid YAML: a space is missing"),
        ("etcd", f"name:hidden\n# note\n{ETCD}", ":1: invalid YAML: a space is missing"),
        ("etcd", f"{ETCD}name: 'hidden\n\n", ":2: invalid YAML: .* quoted scalar"),
        ("etcd", f"{ETCD}name: [hidden\n\n", ":4: invalid YAML: .* from line 2"),
        ("etcd", f"{ETCD}a:\n\tb: hidden\n", ":3: invalid YAML: a tab"),
        ("etcd", f"{ETCD}name: *hidden\n", ":2: invalid YAML: found undefined alias"),
        ("etcd", f"{ETCD}name: 2024-13-01\n", ":2: invalid YAML: this is not a valid timestamp"),
        ("etcd", f"{ETCD}name: !!bool hidden\n", ":2: invalid YAML: this is not a valid bool"),
        ("etcd", f"{ETCD}name: \x1b[hidden\n", ":2: invalid YAML: .* U\\+001B"),
        ("etcd", f"{ETCD}---\nname: hidden\n", ":2: invalid YAML: expected a single document"),
        ("etcd", f"name:\xa0hidden\n{ETCD}", ":1: invalid YAML: a no-break space"),
        ("etcd", f"{ETCD}name: @hidden\n", ":2: invalid YAML: only text in quotes"),
        ("patroni", f"{PATRONI}name:\thidden\n", ":2: invalid YAML: a tab"),  # as Patroni does
        ("mongodb", 'net: {"port": 1\n"hidden": 2}', ":2: invalid YAML: .* ','"),
        ("vault", 'ui = true\napi_addr = "hidden\n', ":2: this quote is not closed"),
        ("vault", 'ui = true\napi_addr = "\\ud800"\n', ":2: this string has an invalid escape"),
        ("vault", "ui = true\n/* hidden\n", ":2: this comment is not closed"),
        ("vault", "ui = true\napi_addr = <<END\nhidden\n", ":2: this heredoc is not closed"),
        ("pacemaker", "\n" + CIB.format("\n<hidden>"), ":3: invalid XML: mismatched tag"),
    ],
)
def test_a_syntax_error_has_its_line_and_cause_but_no_value(system, text, problem):
    message = refusal(system, text)
    assert re.match(f"given{problem}", message)
    assert "hidden" not in message


def test_json_may_begin_with_a_comment():
    system = configured("vault", files={"given": '// note\n{"disable_mlock": true}'})
    assert head_values(system, "replaced")[0] == "process\tgiven\tdisable_mlock"


def test_anchors_and_merge_keys_work():
    text = f"{PATRONI}tags: &common {{a: 1, b: 1}}\nwatchdog:\n  <<: *common\n  b: 2\n"
    assert configured("patroni", files={"given": text}).config_files[0].yaml()["watchdog"] == {
        "a": 1,
        "b": 2,
    }


# ---- limits ----


def doubling(first, later, count=30):
    """Returns definitions that each use the previous one twice."""
    return "\n".join([first, *(later.format(i + 1, i) for i in range(count))]) + "\n"


NESTED = {
    "etcd": lambda n: f"{ETCD}a: " + "[" * (n - 1) + "]" * (n - 1),
    "patroni": lambda n: PATRONI + "".join(f"{' ' * min(i, 40)}tags:\n" for i in range(n)),
    "mongodb": lambda n: "net: " + "{a: " * (n - 1) + "1" + "}" * (n - 1),
    "vault": lambda n: '{"disable_mlock": true, "a": ' + "[" * (n - 1) + "]" * (n - 1) + "}",
    "nats": lambda n: "jetstream {}\n" + "a {" * (n - 1) + "}" * (n - 1),
    "keepalived": lambda n: (DATA / "configs/keepalived.conf").read_text() + "a {\n" * (n - 1),
    "pacemaker": lambda n: "totem {\n" * (n - 1) + "}\n" * (n - 1),
}


@pytest.mark.parametrize("system", NESTED)
def test_nesting_is_refused_only_beyond_the_limit(system):
    configured(system, files={"given": NESTED[system](32)})
    for depth in 33, 5000:
        assert "nested more than 32 levels" in refusal(system, NESTED[system](depth))


TOO_LARGE = "the file exceeds 1 MiB"
TOO_DEEP = "nested more than 32 levels"
INFLATED = {
    "aliases": (
        "patroni",
        PATRONI + doubling("a0: &a0 [x]", "a{0}: &a{0} [*a{1}, *a{1}]"),
        TOO_LARGE,
    ),
    "merge keys": (
        "etcd",
        ETCD + doubling("a0: &a0 {x: 1}", "a{0}: &a{0} {{<<: [*a{1}, *a{1}]}}"),
        TOO_LARGE,
    ),
    "aliases of a text": ("mongodb", f"net:\n a: &a {'x' * 9999}\n b: [{'*a,' * 999}]", TOO_LARGE),
    "recursive alias": ("etcd", f"{ETCD}a: &a [*a]", "given:2: this alias is inside"),
    "chain of aliases": ("etcd", ETCD + doubling("a0: &a0 x", "a{0}: &a{0} [*a{1}]", 40), TOO_DEEP),
    "variables": (
        "nats",
        doubling(f"jetstream {{}}\nv0: {'x' * 999}", "v{0}: [$v{1}, $v{1}]", 20) + "a: $v20",
        TOO_LARGE,
    ),
    "chain of variables": (
        "nats",
        doubling("jetstream {}\nv0: x", "v{0}: [$v{1}]", 2000) + "a: $v2000",
        TOO_DEEP,
    ),
    "macros": ("keepalived", f"$A={'x' * 9999}\nglobal_defs {'$A ' * 9999}", TOO_LARGE),
    "hosts": ("keepalived", doubling("global_defs {}", "@h{0} a", 33), "more than 32 hosts"),
    "entities": ("pacemaker", '<!DOCTYPE a [<!ENTITY b "c">]>' + CIB.format(""), "XML entities"),
    "attributes": (
        "pacemaker",
        '<!DOCTYPE a [<!ATTLIST a b CDATA "c">]>' + CIB.format(""),
        "default attributes",
    ),
    "elements": ("pacemaker", CIB.format("<a>" * 5000 + "</a>" * 5000), TOO_DEEP),
    "defaults": (
        "patroni",
        f"defaults\n description {'x' * 9999}\n" + "backend b\n" * 200,
        TOO_LARGE,
    ),
    "chain of defaults": (
        "patroni",
        doubling("defaults d0", "defaults d{0} from d{1}", 2000),
        TOO_DEEP,
    ),
    "line": ("redis", f"hz 1\nhz {'x' * 65534}", "given:2: this line is longer than 64 KiB"),
    "name": (
        "vault",
        f"disable_mlock = true\n{'a' * 600} {{ {'b' * 600} = 1 }}",
        "1,000 characters",
    ),
    "number": (
        "zookeeper",
        f"server.{'1' * 301}=a:1:2",
        "given:1: a number has more than 300 digits",
    ),
}


@pytest.mark.parametrize("case", INFLATED)
def test_an_inflated_file_is_refused_with_the_limit(case):
    system, text, problem = INFLATED[case]
    assert problem in refusal(system, text)


@pytest.mark.parametrize(
    "system, start, include",
    [
        ("redis", "hz 1", "include f{}"),
        ("postgres", "port = 1", "include 'f{}'"),
        ("mariadb", "[mysqld]", "!include f{}"),
        ("nats", "jetstream {}", "include f{}"),
        ("keepalived", "global_defs {}", "include f{}"),
    ],
)
def test_includes_cannot_multiply(system, start, include):
    chain = {f"f{i}": "\n".join([start, *[include.format(i + 1)] * 2]) for i in range(20)}
    assert "f0: it has more than 1,000 includes" in refusal(system, chain)
    large = {"f0": "\n".join([start, *[include.format(1)] * 99]), "f1": f"{start}\n#{'x' * 20000}"}
    assert f"f0: with its includes expanded, {TOO_LARGE}" in refusal(system, large)


def test_files_that_all_include_each_other_are_refused():
    text = "".join(f"include f{i}\n" for i in range(12))
    assert "1,000 includes" in refusal("redis", {f"f{i}": text for i in range(12)})


def test_a_pattern_that_backtracks_is_refused(monkeypatch):
    monkeypatch.setattr(pacemaker_format, "PATTERN_TIMEOUT_S", 0.05)
    nodes = "".join(f'<node id="{i}" uname="{"a" * 60}{i}"/>' for i in (1, 2))
    level = '<fencing-topology><fencing-level target-pattern="(a+)+$"/></fencing-topology>'
    assert "target-patterns take more" in refusal(
        "pacemaker", CIB.format(f"<nodes>{nodes}</nodes>{level}")
    )


# Each of these would take long if a pattern or a loop were quadratic.
@pytest.mark.parametrize(
    "system, text",
    [
        pytest.param("etcd", "\n" * 300000 + ETCD, id="empty lines"),
        pytest.param("vault", "disable_mlock = true\n" + "/* \n" * 100000, id="comments"),
        pytest.param("postgres", "port = 1\n" + f"work_mem{' ' * 60000}'\n" * 9, id="blanks"),
        pytest.param("redis", ("dir " + "<%" * 30000 + "\n") * 3, id="template"),
    ],
)
def test_repetitive_text_is_no_worse_than_other_text(system, text):
    try:
        assert configured(system, files={"given": text}).config_files
    except UsageError as error:
        assert str(error).startswith("given:2: ")
