"""Plants a distinct secret in every input, and searches every output and saved file for them."""

import json
import re
import shlex

import pytest
from lib import FAIL, PASS, USAGE
from live import live_cluster

# Either end of a secret is enough to find it, since text is cut and wrapped.
PART_OF_A_SECRET = re.compile(r".{0,80}(Zq7|9xK).{0,40}")


def secret(source):
    return f"Zq7{source}9xK"


ENVIRONMENT = {
    "MY_API_KEY": secret("variable"),
    "STRIPE_KEY": secret("key/+"),
    "DATABASE_URL": f"postgres://app:{secret('url%21')}@db/shop",
    "TLS_PRIVATE_KEY": f"{secret('first')}\n{secret('second')}",
}
TYPED = f"DB_PASSWORD={secret('assigned')}"
OPTIONS = shlex.join(
    ["--url", f"redis://:{secret('typed')}@db", "--password", secret("it's an option")]
)

# A shell command, which prints the secrets that only it knows by their forms, and the others bare.
TELL = (
    f"""printf '%s\\n' "$TLS_PRIVATE_KEY" 'with {secret("url!")} {secret("typed")}' """
    f"'password: {secret('colon')}' 'Authorization: Bearer {secret('bearer')}' "
    f"'AUTH app {secret('auth')}' "
    f'"ERROR $MY_API_KEY $STRIPE_KEY $DB_PASSWORD amqp://u:{secret("printed")}@mq '
    f'--password {secret("flag")} token=42"'
)
NOTES = f"0s note password={secret('note')} {secret('variable')}\n"
NOTES += f"0s note {'x' * 165} {secret('variable')}\n"
REPORTS = "--report out/report.html --report out/report.md"

# Each node leads by itself. It exits unless its arguments and messages arrive as they were written.
NODE = f"""
import json, os, subprocess, sys
subprocess.run({TELL!r}, shell=True, stdout=sys.stderr)
assert os.environ["DB_PASSWORD"] == {secret("assigned")!r}
assert sys.argv[-1] == {secret("it's an option")!r}
key = os.environ["MY_API_KEY"]
def send(dest, **body):
    print(json.dumps(dict(dest=dest, body=body)), flush=True)
for line in sys.stdin:
    body = json.loads(line)["body"]
    if body["type"] == "init":
        send("ringleader", type="init_ok", in_reply_to=1)
        send("ringleader", type="store", value=["x" * 190 + " " + key])
        for width in 0, 150, 165:  # a trace cuts a message
            send("A", type="hello", pad="x" * width, key=key, password={secret("message")!r})
    if body["type"] == "hello":
        assert (body["key"], body["password"]) == (key, {secret("message")!r})
    send("ringleader", type="state", role="leader", term=1, memory=0, why="x" * 60 + " " + key * 9)
"""


class Outputs:
    """Runs commands, and collects what they print and save."""

    def __init__(self, cli):
        self.cli = cli
        self.printed = ""
        (cli.directory / "out").mkdir()

    def __call__(self, arguments, code):
        done = self.cli(arguments, **ENVIRONMENT)
        self.printed += done.stdout + done.stderr
        assert done.returncode == code
        return done.stdout + done.stderr

    def explain_in_every_format(self, path, code):
        self(f"explain {path} -v", code)
        for name in "json", "junit", "tap":
            self(f"explain {path} --format {name} --report out/explained-{name}.html", code)

    def assert_no_secret(self):
        saved = [
            *self.cli.directory.glob("out/**/*"),
            *self.cli.directory.glob("ringleader-failure-*/**/*"),
        ]
        texts = {str(path): path.read_text(errors="replace") for path in saved if path.is_file()}
        texts["printed"] = self.printed
        leaks = [
            (name, found[0])
            for name, text in texts.items()
            if (found := PART_OF_A_SECRET.search(text))
        ]
        assert leaks == []
        assert "****" in self.printed


@pytest.fixture
def dry(dry_cli):
    dry_cli.write("node.py", NODE)
    dry_cli.write("faults.ring", f'{NOTES}0s tell A {{"type":"hi","password":1234}}\n2s end\n')
    return Outputs(dry_cli)


PROGRAM = f"-- env {TYPED} python3 -S node.py {OPTIONS}"


def test_a_node_program_and_its_run_show_no_secret(dry):
    printed = dry(
        f"run faults.ring -n 2 --engine sim -vv {REPORTS} --trace out/run.jsonl {PROGRAM}", FAIL
    )
    dry.explain_in_every_format("out/run.jsonl", FAIL)
    dry.assert_no_secret()

    assert "same term" in printed and "exited" not in printed
    (log,) = dry.cli.directory.glob("ringleader-failure-1/*-logs/A.log")
    assert "ERROR ****" in log.read_text() and " token=42\n" in log.read_text()


def test_the_dashboard_and_its_files_show_no_secret(dry):
    keys = [
        "pass 1s",
        f"type :note token={secret('prompt')} x://u:{secret('url')}",
        "screen -",
        "type @host",
    ]
    keys += ["key Enter t", "screen -", "key Esc w Enter", "screen out/screen.svg", "quit"]
    dry.cli.write("keys", "\n".join(keys) + "\n")
    files = "--keys keys --trace out/run.jsonl --record out/run.cast"
    dry(f"-n 2 --engine sim --no-terminal {files} {PROGRAM}", FAIL)
    for saved in set(dry.cli.directory.glob("*.ring")) - {dry.cli.directory / "faults.ring"}:
        saved.rename(dry.cli.directory / "out" / saved.name)
    dry.assert_no_secret()


def test_errors_show_no_secret(dry):
    dry.cli.write("dies.sh", f"#!/bin/sh\n{TELL} >&2\nexit 1\n")
    dry.cli.write("wrong.ring", f"1s kill password={secret('scenario')}\n")
    assert "token=42" in dry(
        f"run leader-dies --engine sim {REPORTS} -- env {TYPED} ./dies.sh {OPTIONS}", USAGE
    )
    dry(f"run leader-dies --engine sim -- ./missing {TYPED} {OPTIONS}", USAGE)
    nested = shlex.quote(f"{TYPED} ./dies.sh {OPTIONS}")
    dry(f"run leader-dies --engine sim --report out/nested.md -- sh -c {nested}", USAGE)
    dry("run wrong.ring", USAGE)
    dry(f"run --scenario 'kill x://u:{secret('cut' * 20)}@db'", USAGE)
    dry(f"run leader-dies --password={secret('unknown')}", USAGE)
    dry(f"run leader-dies --set lease={secret('variable')}", USAGE)
    dry(f"explain {'x' * 170}://u:{secret('long' * 20)}@host", USAGE)
    dry.assert_no_secret()


def test_explain_quotes_no_secret(dry):
    slow = "Mar  3 02:14:31 kv1 etcd[90]: wal: sync duration of 4.2s, expected less than 1s"
    forms = f"--password {secret('a')} AUTH {secret('b')} requirepass {secret('c')}"
    forms += f" {secret('variable')}"
    dry.cli.write(
        "kv1.log", f"Mar  3 02:10:00 kv1 etcd[90]: a1a1 became leader at term 2\n{slow} {forms}\n"
    )
    assert "--password ***" in dry(f"explain kv1.log -v {REPORTS}", PASS)
    dry("explain kv1.log --format json", PASS)
    dry.assert_no_secret()


@pytest.mark.parametrize("value", ["leader", "A", "1", "sim", "pass", "100000", "227ms"])
def test_a_password_that_is_one_of_our_words_changes_no_result(dry_cli, value):
    command = "run leader-dies --engine sim --seed 1 --format json --trace run.jsonl"
    outputs = [
        (dry_cli(command, **variables).stdout, dry_cli.read("run.jsonl"))
        for variables in ({}, {"DB_PASSWORD": value})
    ]
    assert outputs[0] == outputs[1]
    assert json.loads(outputs[1][0])["exit"] == PASS


def test_a_password_within_a_name_changes_no_result(dry_cli):
    run = "run leader-dies -n 3 --engine sim --seed 1 --names myapp1 --trace run.jsonl -- raft"
    assert dry_cli(run, DB_PASSWORD="myapp").returncode == PASS
    assert dry_cli("explain run.jsonl", DB_PASSWORD="myapp").returncode == PASS

    lines = (f"Mar  3 02:1{n}:00 myapp{n} etcd[9]: a{n} became leader at term {n}\n" for n in "12")
    dry_cli.write("all.log", "".join(lines))
    done = dry_cli("explain all.log --format json", DB_PASSWORD="myapp1")
    assert [period["node"] for period in json.loads(done.stdout)["leaders"]] == ["******", "myapp2"]


@pytest.fixture
def real(cli):
    cli.write("redis.conf", f"requirepass {secret('config')}\nmasterauth {secret('config')}\n")
    check = f'[ "$DB_PASSWORD" = {secret("assigned")} ] || exit 9'
    loop = f'while sleep 0.2; do {TELL}; echo "worked $MY_API_KEY token=42"; done'
    configured = f'echo "$REDIS_URL" ${{REDIS_URL:+{secret("config")}}}'
    cli.write("talk.sh", f"#!/bin/sh\n{check}\n{configured}\n{loop}\n")
    return Outputs(cli)


@pytest.mark.needs("redis")
def test_a_real_system_and_its_application_show_no_secret(real):
    real.cli.write("faults.ring", f"{NOTES}+1s expect role all leader within 1s\n")
    app = shlex.quote(f"{TYPED} ./talk.sh {OPTIONS}")
    options = f"--config redis.conf --timeouts short --app {app} --works worked"
    real(f"run faults.ring -v {options} {REPORTS} --trace out/run.jsonl -- redis", FAIL)
    real.explain_in_every_format("out/run.jsonl", FAIL)
    real.assert_no_secret()
    assert "* ./talk.sh --url redis://:*" in real.cli.read("ringleader-failure-1/faults.ring")
    assert "token=42" in real.cli.read("ringleader-failure-1/faults-logs/app.log")


@pytest.mark.needs("redis")
def test_a_service_shows_no_secret(real):
    works = shlex.quote(r"worked \S+ token=(?<token>\d+)")
    options = f"--store redis --config redis.conf --timeouts short --works {works}"
    real(f"survey --only kill -v {options} {REPORTS} -- env {TYPED} ./talk.sh {OPTIONS}", FAIL)
    real.assert_no_secret()
    assert r"token=(?<token>\d+)" in real.cli.read("out/report.md")


def test_a_custom_system_shows_no_secret(real):
    real.cli.write("faults.ring", f"{NOTES}+1s expect role B leader within 1s\n")
    state = shlex.quote(
        f"API_TOKEN={secret('state')}; [ $NODE = A ] && echo leader || echo follower"
    )
    command = f"env {TYPED} ./talk.sh {OPTIONS}"
    real(f"run faults.ring -v -n 2 --state {state} {REPORTS} --keep out/kept -- {command}", FAIL)
    real.assert_no_secret()


@pytest.mark.needs("redis")
def test_the_output_of_exec_is_the_users_own_but_its_command_is_not(real):
    with live_cluster(
        real.cli, "redis --timeouts short --config redis.conf --keep out/kept"
    ) as cluster:
        assert cluster.on("A", "echo", TYPED) == TYPED
        assert secret("config") in cluster.on("app", "sh", "-c", "echo $REDIS_URL")
        real.printed += json.dumps(cluster.do(f"note password={secret('do')}"))
    real.printed += real.cli.read("stderr") + "".join(
        path.read_text() for path in real.cli.directory.glob("out/kept/*.jsonl")
    )
    real.assert_no_secret()
