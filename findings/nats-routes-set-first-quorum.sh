#!/usr/bin/env bash
#
# Four new NATS servers can elect two metadata leaders, if each lists only the three others as routes.
#
# nats-server 2.9.10 (Debian 12). A new JetStream server takes the number of its routes for the size
# of the cluster. With three routes, two of the four servers are therefore a majority. If two pairs
# hold their first elections before they hear each other, each pair has a leader. Once all four are
# connected, neither leader steps down, and /jsz of each keeps naming itself as `meta_cluster.leader`.
# Here a pause separates the pairs. It also happens by chance, when all four start at once.
#
# Surprising because routes look like mere seeds, and a route to the server itself looks redundant.
#
# What helps: list all four on every server. Two then elect nobody.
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
import http.client, json, pathlib, signal, socket, subprocess, sys, tempfile, time

FIRST, SECOND = ["a", "b"], ["c", "d"]
ALL = FIRST + SECOND
sockets = {(name, use): socket.create_server(("127.0.0.1", 0)) for name in ALL for use in ("route", "http")}
ports = {key: listener.getsockname()[1] for key, listener in sockets.items()}
for listener in sockets.values():
    listener.close()
servers = {}


def start(names, lists_itself):
    for name in names:
        routes = [f"nats://127.0.0.1:{ports[peer, 'route']}" for peer in ALL if lists_itself or peer != name]
        config = pathlib.Path(tempfile.mkdtemp(dir="."), "server.conf")
        config.write_text(f"""server_name: {name}
            listen: "127.0.0.1:-1"
            http: "127.0.0.1:{ports[name, 'http']}"
            jetstream {{ store_dir: "{config.parent}" }}
            cluster {{ name: all, listen: "127.0.0.1:{ports[name, 'route']}", routes: {json.dumps(routes)} }}
            """)
        servers[name] = subprocess.Popen([sys.argv[1], "--config", config], stderr=subprocess.DEVNULL)


def stop_all():
    while servers:
        server = servers.popitem()[1]
        server.kill()
        server.wait()


def get(name, path):
    try:
        connection = http.client.HTTPConnection("127.0.0.1", ports[name, "http"], timeout=2)
        connection.request("GET", path)
        return json.load(connection.getresponse())
    except OSError:
        return {}


def leaders(names):
    return [name for name in names if get(name, "/jsz").get("meta_cluster", {}).get("leader") == name]


def is_connected(names):
    return all(get(name, "/routez").get("num_routes") == len(names) - 1 for name in names)


def wait_for(condition):
    deadline_s = time.monotonic() + 30
    while not (result := condition()) and time.monotonic() < deadline_s:
        time.sleep(0.2)
    return result


def expect(description, is_true):
    if not is_true:
        sys.exit(f"This has changed. Expected: {description}")
    print(description)


try:
    start(FIRST, lists_itself=True)
    if not wait_for(lambda: is_connected(FIRST)):
        print("This could not be tried: the servers do not connect.", file=sys.stderr)
        sys.exit(2)
    expect("four routes each: a and b elect nobody in 30 s", not wait_for(lambda: leaders(FIRST)))
    stop_all()

    start(FIRST, lists_itself=False)
    expect("three routes each: a and b elect a leader", wait_for(lambda: leaders(FIRST)))
    for name in FIRST:
        servers[name].send_signal(signal.SIGSTOP)
    start(SECOND, lists_itself=False)
    expect("while they are paused, c and d elect another", wait_for(lambda: leaders(SECOND)))
    for name in FIRST:
        servers[name].send_signal(signal.SIGCONT)
    expect("after the pause, all four are connected", wait_for(lambda: is_connected(ALL)))
    expect("for the next 30 s, two name themselves the leader", not wait_for(lambda: len(leaders(ALL)) != 2))
    print("So it is, with nats-server 2.9.10:", *leaders(ALL))
finally:
    stop_all()
END
