#!/usr/bin/env python3
"""An adapter for Consul, made from the template of `ringleader new adapter`.

    ringleader survey --only kill,partition,pause --timeouts short -- python3 consul.py

Further options go to `consul agent`, as in: consul.py -log-level=debug
"""

from ringleader import Client, Role, System, main
from ringleader.node import CLIENT_HOSTS, IP, NODE, NODE_DIR, NODES, PEERS, USE_SHORT_TIMEOUTS
from ringleader.process import run_program
from ringleader.server import Server
from ringleader.shared.http import http_request

PORT = 8500
# Scales Raft's timeouts. With the default of 5, a follower waits 5 to 10 s for a heartbeat.
RAFT_MULTIPLIER = 1 if USE_SHORT_TIMEOUTS else 5


class Consul(System):
    title = "Consul"
    install = "micromamba create -y -p ~/.local/share/ringleader/consul -c conda-forge consul"
    ports = {PORT: "http", 8300: "raft", 8301: "gossip"}

    def failover_s(self):
        return 5 * RAFT_MULTIPLIER  # the first elections often end in a split vote

    def version(self):
        return run_program("consul", "version").splitlines()[0]

    def start(self):
        command = [
            "consul",
            "agent",
            "-server",
            f"-node={NODE}",
            f"-bind={IP}",
            "-client=0.0.0.0",
            f"-data-dir={NODE_DIR}/data",
            f"-bootstrap-expect={len(NODES)}",
            *(f"-retry-join={peer}" for peer in PEERS),
            "-retry-interval=1s",
            "-hcl=disable_update_check = true",
            f"-hcl=performance {{ raft_multiplier = {RAFT_MULTIPLIER} }}",
            *(f"-{name}={value or 'true'}" for name, value in self.overrides.items()),
        ]
        return Server(command).run()

    def role(self):
        raft = http_request(NODE, PORT, "/v1/agent/self")["Stats"]["raft"]
        return Role(raft["state"].lower(), raft["term"], position=int(raft["applied_index"]))

    def can_fail_over(self):
        """A server that has just joined may have no vote yet."""
        servers = http_request(NODE, PORT, "/v1/operator/raft/configuration")["Servers"]
        return sum(server["Voter"] for server in servers) == len(NODES)

    def client(self):
        return ConsulClient()


class ConsulClient(Client):
    hosts = CLIENT_HOSTS

    def request(self, method, path):
        try:
            return http_request(self.hosts[0], PORT, path, method=method)
        except Exception:
            self.hosts = self.hosts[1:] + self.hosts[:1]  # try another node next time
            raise

    def write(self, number):
        self.request("PUT", f"/v1/kv/n/{number}")

    def read(self):
        """With `consistent`, the leader first confirms that it still has a majority."""
        keys = self.request("GET", "/v1/kv/n/?keys&consistent")
        return [int(key.removeprefix("n/")) for key in keys]


main(Consul)
