"""--publish and --host-port. Their usage errors are in cli/systems/usage.txt."""

import contextlib
import hashlib
import json
import os
import signal
import socket
import subprocess
import sys
import threading
import time
from pathlib import Path

import pytest
from lib import ENVIRONMENT, PROGRAM, processes_in, wait_for

pytestmark = pytest.mark.needs("redis")

# Opens many connections at once. Each sends its data and half-closes, and must get the digest.
# The first sends more than all buffers hold.
DIGEST_CLIENT = """
import hashlib, socket, sys
payloads = [bytes(range(256)) * 100_000] + [b"%d" % i for i in range(200)]
connections = [socket.create_connection(("127.0.0.1", int(sys.argv[1])), 60) for _ in payloads]
for connection, payload in zip(connections, payloads):
    connection.sendall(payload)
    connection.shutdown(socket.SHUT_WR)
for connection, payload in zip(connections, payloads):
    assert connection.makefile("rb").read() == hashlib.sha256(payload).digest()
"""


def free_ports(count):
    with contextlib.ExitStack() as stack:
        servers = [stack.enter_context(socket.create_server(("127.0.0.1", 0))) for _ in range(count)]
        return [server.getsockname()[1] for server in servers]


@contextlib.contextmanager
def digest_server(address, family=socket.AF_INET):
    """Answers each connection with the digest of all that it has sent."""

    def answer(connection):
        with connection, connection.makefile("rb") as stream:
            connection.sendall(hashlib.sha256(stream.read()).digest())

    def serve(listener):
        with contextlib.suppress(OSError):
            while True:
                threading.Thread(target=answer, args=(listener.accept()[0],), daemon=True).start()

    with socket.create_server(address, family=family, backlog=512) as listener:
        threading.Thread(target=serve, args=(listener,), daemon=True).start()
        yield
        listener.shutdown(socket.SHUT_RDWR)  # ends accept()


def has_ipv6():
    with contextlib.suppress(OSError), socket.create_server(("::1", 0), family=socket.AF_INET6):
        return True
    return False


def connect(port, host="127.0.0.1"):
    return socket.create_connection((host, port), 60)


def server_address(connection):
    """Returns the address at which Redis has accepted this connection."""
    connection.sendall(b"client info\r\n")
    return connection.recv(4096).split(b"laddr=")[1].split()[0].decode()


class Cluster:
    """Runs `do` and `exec` on the only cluster whose socket is in `directory`."""

    def __init__(self, directory):
        self.variables = {"RINGLEADER_SOCKET_DIR": str(directory)}

    def call(self, *arguments):
        environment = ENVIRONMENT | self.variables
        return subprocess.run([PROGRAM, *arguments], env=environment, capture_output=True, text=True)

    def do(self, statements):
        """Returns the leader's address afterwards, or None."""
        done = self.call("do", "--format", "json", statements)
        assert done.returncode == 0, done.stderr
        reply = json.loads(done.stdout)
        return {node["name"]: node["address"] for node in reply["nodes"]}.get(reply["leader"])

    def digest_errors(self, host, port):
        done = self.call("exec", host, "--", sys.executable, "-c", DIGEST_CLIENT, str(port))
        return done.stderr if done.returncode != 0 else None


def check_host_ports(cluster, named, other):
    assert "Connection" in cluster.digest_errors("app", named)  # nothing listens yet
    with digest_server(("127.0.0.1", named)), digest_server(("127.0.0.1", other)):
        assert cluster.digest_errors("app", named) is None
        assert "ConnectionRefused" in cluster.digest_errors("app", other)
        assert "ConnectionRefused" in cluster.digest_errors("B", named)
    if has_ipv6():
        with digest_server(("::1", named), socket.AF_INET6):
            assert cluster.digest_errors("app", named) is None


def check_only_our_user_connects(port, leader, forwarder):
    with pytest.raises(ConnectionRefusedError):
        connect(port, "127.0.0.2")
    if has_ipv6():  # as Java connects
        with connect(port, "::ffff:127.0.0.1") as connection:
            assert server_address(connection) == f"{leader}:6379"
    if os.geteuid() == 0:
        ping = ["redis-cli", "-p", str(port), "ping"]
        assert subprocess.run(ping, capture_output=True).stdout == b"PONG\n"
        assert b"reset" in subprocess.run(ping, user=4711, capture_output=True).stderr

        # A socket that is closed before it is accepted no longer shows its owner.
        write = f"echo set intruder 1 > /dev/tcp/127.0.0.1/{port}"
        os.kill(forwarder, signal.SIGSTOP)
        writer = subprocess.run(["bash", "-c", write], user=4711)
        time.sleep(0.3)  # for the delayed acknowledgement of its FIN
        os.kill(forwarder, signal.SIGCONT)
        assert writer.returncode == 0
        exists = ["redis-cli", "-p", str(port), "exists", "intruder"]
        assert subprocess.run(exists, capture_output=True).stdout == b"0\n"


def find_forwarder(directory):
    for pid in processes_in(directory):
        with contextlib.suppress(OSError):
            if Path(f"/proc/{pid}/comm").read_text() == "ringleader-port\n":
                return pid
    return None


def check_failover(cluster, port, old_leader):
    with connect(port) as old:
        assert server_address(old) == f"{old_leader}:6379"

        # The isolated master still claims to lead.
        cluster.do("isolate leader; expect leader in others within 120s")
        with connect(port) as new:
            assert server_address(new) != f"{old_leader}:6379"

        old.settimeout(0.5)
        with pytest.raises(TimeoutError):
            server_address(old)

    cluster.do("kill all")
    with pytest.raises(ConnectionResetError), connect(port) as connection:
        server_address(connection)


def test_ports_are_forwarded_in_both_directions(cli, tmp_path_factory):
    cluster = Cluster(tmp_path_factory.mktemp("sockets"))
    port, sentinel_port, named, other = free_ports(4)
    options = f"--publish {port},{sentinel_port}:26379 --host-port {named} --timeouts short"
    command = "sh -c 'touch started; exec sleep 1000'"

    with cli.start(f"with redis {options} -- {command}", **cluster.variables) as process:
        wait_for(lambda: (cli.directory / "started").exists() or process.poll() is not None)
        leader = cluster.do("")
        with connect(sentinel_port) as connection:
            assert server_address(connection) == f"{leader}:26379"

        second = cluster.call("with", "redis", "--publish", str(port), "--", "true")
        assert second.returncode == 125
        assert f"cannot listen on 127.0.0.1:{port}: Address already in use" in second.stderr

        check_host_ports(cluster, named, other)
        check_only_our_user_connects(port, leader, find_forwarder(cli.directory))
        check_failover(cluster, port, leader)

    with pytest.raises(ConnectionRefusedError):
        connect(port)
