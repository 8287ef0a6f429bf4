#!/usr/bin/env bash
#
# With one of three NATS servers down, some requests for a new consumer get no reply.
#
# nats-server 2.9.10 (Debian 12), and a stream with three replicas. A client asks for thirty ephemeral
# consumers, one after another. Then one server is killed, which leads neither the stream nor the
# metadata, and ten seconds later the client asks for thirty more.
#
# The guess: two servers are a majority, so every request succeeds, as publishing does.
#
# What happens: a part of the requests gets neither a consumer nor an error within two seconds. The others
# succeed, so a client has to retry after a timeout of its own.
#
# Seen (the second number varies):
#
#     all servers up: 0 of 30 requests unanswered
#     one server down: 9 of 30 requests unanswered
#
# Needs bash, python3, and apt-get with the package lists of Debian 12. The package is unpacked into a
# temporary folder, which is removed at the end; the servers listen on 127.0.0.1. Takes about a minute.
# Ends with 0 if it happened as told here, 1 if not, 2 if it could not be tried.

set -u
folder=$(mktemp -d) && cd "$folder" || exit 2
trap 'cd / && rm -rf "$folder"' EXIT
{ apt-get download 'nats-server=2.9.10-*' && dpkg-deb -x ./*.deb package; } > log 2>&1 ||
    { cat log; echo 'This could not be tried: nats-server 2.9.10 could not be fetched.'; exit 2; } >&2

python3 - "$(find package -type f -path '*bin/nats-server')" << 'END'
import contextlib, json, socket, subprocess, sys, time, urllib.request

NAMES = ["a", "b", "c"]
with contextlib.ExitStack() as stack:
    ports = {(name, use): stack.enter_context(socket.create_server(("127.0.0.1", 0))).getsockname()[1]
             for name in NAMES for use in ("client", "route", "http")}
routes = ",".join(f"nats://127.0.0.1:{ports[name, 'route']}" for name in NAMES)
servers = {name: subprocess.Popen(
    [sys.argv[1], "-n", name, "-a", "127.0.0.1", "-p", str(ports[name, "client"]), "-m", str(ports[name, "http"]),
     "-js", "-sd", name, "--cluster_name", "all", "--cluster", f"nats://127.0.0.1:{ports[name, 'route']}",
     "--routes", routes], stderr=subprocess.DEVNULL) for name in NAMES}


def request(name, subject, body):
    """Returns the reply, or None if there is none."""
    text = json.dumps(body)
    with contextlib.suppress(OSError), socket.create_connection(("127.0.0.1", ports[name, "client"]), 2) as link:
        inbox = f"reply.{time.monotonic_ns()}"
        link.sendall(f"CONNECT {{}}\r\nSUB {inbox} 1\r\nPUB $JS.API.{subject} {inbox} {len(text)}\r\n{text}\r\n".encode())
        lines = link.makefile("rb")
        for line in lines:
            if line.startswith(b"MSG"):
                return json.loads(lines.readline())
    return None


def count_unanswered(name, title):
    body = {"stream_name": "orders", "config": {"ack_policy": "explicit"}}
    replies = [request(name, "CONSUMER.CREATE.orders", body) for _ in range(30)]
    if any(reply and "error" in reply for reply in replies):
        sys.exit(f"This has changed: with {title}, a request gets an error.")
    print(f"    {title}: {replies.count(None)} of 30 requests unanswered")
    return replies.count(None)


try:
    for _ in range(60):
        stream = request("a", "STREAM.CREATE.orders", {"name": "orders", "num_replicas": 3}) or {}
        if leader := stream.get("cluster", {}).get("leader"):
            break
        time.sleep(1)
    else:
        print("This could not be tried: the stream was not created.", file=sys.stderr)
        sys.exit(2)

    before = count_unanswered(leader, "all servers up")
    report = urllib.request.build_opener(urllib.request.ProxyHandler({})).open(f"http://127.0.0.1:{ports[leader, 'http']}/jsz")
    leaders = {leader, json.load(report)["meta_cluster"]["leader"]}
    servers[next(name for name in NAMES if name not in leaders)].kill()
    time.sleep(10)
    after = count_unanswered(leader, "one server down")
    if before != 0 or not 0 < after < 30:
        sys.exit("This has changed: see what was expected, above.")
    print("So it is, with nats-server 2.9.10.")
finally:
    for server in servers.values():
        server.kill()
        server.wait()
END
