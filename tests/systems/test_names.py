"""Host names, new addresses, and the name that follows the leader."""

import contextlib
import shutil
import socket
import subprocess
import time

import pytest
from lib import ENVIRONMENT, PROGRAM, USAGE, wait_for
from live import live_cluster

# A leads, or B once $SHARED_DIR/leader exists. Each node answers with its own address.
ECHO = """#!/usr/bin/env python3
# system: An echo
# ports: 7000=echo
# client: none
import os, socket, sys, time

if sys.argv[1] == "version":
    print("Echo 1")
elif sys.argv[1] == "start":
    with socket.create_server(("", 7000)) as server:
        while True:
            with server.accept()[0] as connection:
                connection.sendall(os.environ["IP"].encode())
elif sys.argv[1] == "state":
    while True:
        leader = "B" if os.path.exists(os.environ["SHARED_DIR"] + "/leader") else "A"
        print("leader" if os.environ["NODE"] == leader else "follower")
        time.sleep(0.1)
"""

CONNECT = """
import socket, sys
try:
    print(socket.create_connection((sys.argv[1], 7000), float(sys.argv[2])).recv(100).decode())
except OSError as error:
    print(type(error).__name__)
"""

# Programs that print the address of the name in $NAME, or `unknown` if there is no such host.
LOOKUPS = {
    "python3": ("lookup.py", """
import os, socket
try:
    print(socket.gethostbyname(os.environ["NAME"]))
except socket.gaierror as error:
    print("unknown" if error.errno == socket.EAI_NONAME else error)
"""),
    "node": ("lookup.js", """
require("dns").lookup(process.env.NAME, (error, address) =>
  console.log(address ?? (error.code == "ENOTFOUND" ? "unknown" : error)));
"""),
    "java": ("Lookup.java", """
class Lookup {
    public static void main(String[] words) {
        try {
            System.out.println(java.net.InetAddress.getByName(System.getenv("NAME")).getHostAddress());
        } catch (java.net.UnknownHostException error) {
            System.out.println(error.getMessage().contains("not known") ? "unknown" : error);
        }
    }
}
"""),
    "go run": ("lookup.go", """
package main

import ("fmt"; "net"; "os")

func main() {
    if addresses, err := net.LookupHost(os.Getenv("NAME")); len(addresses) > 0 {
        fmt.Println(addresses[0])
    } else if err == nil || err.(*net.DNSError).IsNotFound { // Go 1.19 reports no error
        fmt.Println("unknown")
    }
}
"""),
    "escript": ("lookup.erl", """
main(_) ->
    case inet:getaddr(os:getenv("NAME"), inet) of
        {ok, Address} -> io:format("~s~n", [inet:ntoa(Address)]);
        {error, nxdomain} -> io:format("unknown~n")
    end.
"""),
}


@pytest.fixture
def start(cli):
    cli.write("echo.py", ECHO)
    with contextlib.ExitStack() as stack:
        yield lambda options="": stack.enter_context(live_cluster(cli, f"{options} ./echo.py"))


def connect(cluster, host, name, timeout_s=60):
    return cluster.on(host, "python3", "-c", CONNECT, name, str(timeout_s))


def test_a_name_stops_resolving_except_on_its_own_node(start):
    cluster = start("--set movable-addresses")
    for repair in "resolve B", "heal", "repair":
        cluster.do("unresolve B")
        assert [cluster.address(host, "B") for host in ("A", "app", "B")] == ["", "", "10.77.0.2"]
        assert cluster.address("A", "C") == "10.77.0.3"

        cluster.do(repair)
        assert [cluster.address(host, "B") for host in ("A", "app")] == ["10.77.0.2"] * 2


def test_a_long_nsswitch_conf_reaches_the_nodes_whole(cli):
    cli.write("echo.py", ECHO)
    cli.write("nsswitch.conf", "# comment\n" * 1000 + "hosts: dns\npasswd: files\n")
    script = ("mount --bind nsswitch.conf /etc/nsswitch.conf && "
              '"$0" with ./echo.py -- "$0" exec A -- grep -v comment /etc/nsswitch.conf')
    done = subprocess.run(["unshare", "-rm", "sh", "-c", script, PROGRAM], env=ENVIRONMENT, cwd=cli.directory,
                          capture_output=True, text=True)

    assert done.stdout.splitlines()[:2] == ["hosts: files", "passwd: files"], done.stderr


def test_a_node_returns_at_a_new_address_and_the_old_one_is_silent(start):
    with socket.create_server(("127.0.0.1", 0)) as free:
        port = free.getsockname()[1]
    cluster = start(f"--set movable-addresses --publish {port}:7000")
    assert cluster.on("app", "printenv", "STORE_HOSTS") == "A,B,C"

    assert cluster.do("readdress leader")["nodes"][0]["address"] == "10.77.0.1"  # until it restarts
    reply = cluster.do("kill A; revive A; expect ready within 120s")
    assert [node["address"] for node in reply["nodes"]] == ["10.77.1.1", "10.77.0.2", "10.77.0.3"]

    wait_for(lambda: connect(cluster, "B", "A") == "10.77.1.1")
    assert connect(cluster, "A", "B") == "10.77.0.2"
    for name in "A", "store", "localhost", "leader.ringleader.test":
        assert connect(cluster, "app", name) == "10.77.1.1"
    with socket.create_connection(("127.0.0.1", port), 60) as published:
        assert published.recv(100) == b"10.77.1.1"
    assert connect(cluster, "B", "10.77.0.1", timeout_s=4) == "TimeoutError"  # ARP gives up after 3 s

    # The address stays through other faults, and the next one is new again.
    cluster.do("kill A; revive A; unplug A; plug A; expect ready within 120s")
    wait_for(lambda: connect(cluster, "B", "A") == "10.77.1.1")
    assert cluster.do("kill leader; readdress leader; repair")["nodes"][0]["address"] == "10.77.2.1"


def test_the_statements_need_movable_addresses(start):
    cluster = start()
    for done in cluster.call("do", "readdress A"), cluster.call("do", "unresolve A"):
        assert done.returncode == USAGE
        assert "needs --set movable-addresses" in done.stderr


def test_fixed_addresses_skip_the_row_and_reject_the_statement(dry_cli):
    dry_cli.write("echo.py", ECHO.replace("# client", "# fixed-addresses: its peers are numbers\n# client"))
    reason = "no node can change its address: its peers are numbers"
    done = dry_cli("run --scenario '1s readdress A' -- ./echo.py")

    assert done.returncode == USAGE
    assert reason in done.stderr
    assert "no node can lose its name" in dry_cli("run --scenario '1s unresolve A' -- ./echo.py").stderr
    assert f"reschedule was skipped: {reason}" in " ".join(dry_cli("survey --dry-run -- ./echo.py").stdout.split())


@pytest.mark.parametrize("delay_s", [0, 3])
def test_the_leaders_name_follows_after_its_delay(start, delay_s):
    cluster = start(f"--set leader-name-delay={delay_s}s" if delay_s else "")
    assert cluster.address("app", "$LEADER_HOST") == "10.77.0.1"

    cluster.do("kill A")
    assert cluster.address("app", "$LEADER_HOST") == "10.77.0.1"  # there is no other leader yet

    began_s = time.monotonic()
    cluster.on("B", "sh", "-c", "touch $SHARED_DIR/leader")
    wait_for(lambda: cluster.address("app", "$LEADER_HOST") == "10.77.0.2")
    assert time.monotonic() - began_s >= delay_s


@pytest.mark.slow
@pytest.mark.parametrize("runtime", LOOKUPS)
def test_each_runtime_sees_the_names(cli, start, runtime):
    if not shutil.which(runtime.split()[0]):
        pytest.skip(f"{runtime} is not installed")
    file, source = LOOKUPS[runtime]
    cli.write(file, source)
    cluster = start("--set movable-addresses")

    cluster.do("unresolve C; kill B; readdress B; revive B")
    script = f"for name in B C no-such-host.example $LEADER_HOST; do NAME=$name {runtime} {file}; done"
    assert cluster.on("app", "sh", "-c", script).split() == ["10.77.1.2", "unknown", "unknown", "10.77.0.1"]
