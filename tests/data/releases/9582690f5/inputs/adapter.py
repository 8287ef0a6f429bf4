#!/usr/bin/env python3
# An adapter: it tells ringleader how to run a system. As it is, it runs etcd.
# For your server, change the parts that are marked EDIT. Reference: ringleader help adapter
# The package `ringleader` is built into the program, so only ringleader can run this file.
from base64 import b64decode, b64encode

from ringleader import Client, Role, System, main
from ringleader.node import CLIENT_HOSTS, IP, NODE, NODE_DIR, NODES
from ringleader.process import run_program
from ringleader.server import Server
from ringleader.shared.http import http_request


class MySystem(System):
    # EDIT 1. The name, how to install it, and how long a failover may take.
    title = "My system"
    install = "sudo apt install etcd-server"

    def failover_s(self):
        return 5

    def version(self):
        # EDIT 2. Return the name and the version.
        return run_program("etcd", "--version").splitlines()[0]

    def start(self):
        # EDIT 3. Run one server in the foreground, with its data in NODE_DIR.
        # Each node is a host: this one is NODE, at IP. NODES has all host names.
        command = [
            "etcd",
            f"--name={NODE}",
            f"--data-dir={NODE_DIR}/data",
            "--initial-cluster=" + ",".join(f"{node}=http://{node}:2380" for node in NODES),
            f"--listen-peer-urls=http://{IP}:2380",
            f"--initial-advertise-peer-urls=http://{NODE}:2380",
            "--listen-client-urls=http://0.0.0.0:2379",
            f"--advertise-client-urls=http://{NODE}:2379",
        ]
        return Server(command).run()

    def role(self):
        # EDIT 4. Ask this node's server for its role. An OSError means that it does not respond.
        status = http_request(NODE, 2379, "/v3/maintenance/status", {})
        is_leader = status.get("leader") == status["header"]["member_id"]
        return Role("leader" if is_leader else "follower")

    def client(self):
        # The client finds lost writes. To begin without one, delete this method.
        return MyClient()


class MyClient(Client):
    # One client runs on each node, and an external one on a host without a server. So do not use
    # localhost: CLIENT_HOSTS has this node, or all nodes for the external client.
    hosts = CLIENT_HOSTS

    def request(self, path, body):
        try:
            return http_request(self.hosts[0], 2379, path, body)
        except Exception:
            self.hosts = self.hosts[1:] + self.hosts[:1]  # try another node next time
            raise

    def write(self, number):
        # EDIT 5. Store the number, with a timeout. Return only if the server has acknowledged it.
        self.request("/v3/kv/put", {"key": b64encode(b"%d" % number).decode()})

    def read(self):
        # EDIT 6. Return all stored numbers. Raise an error if the list may be stale.
        reply = self.request("/v3/kv/range", {"key": "AA==", "range_end": "AA=="})  # all keys
        return [int(b64decode(item["key"])) for item in reply.get("kvs", [])]


main(MySystem)
