#!/usr/bin/env python3
# system: Kubernetes leases
# install: micromamba create -y -p ~/.local/share/ringleader/kubernetes -c conda-forge kubernetes-server etcd python
# check-options: yes
# nodes: 4
# failover: 5s 20s
# ports: 6443=tls
# overlap: 1s
# store-nodes: 1
# variables: KUBECONFIG={shared}/kubeconfig
# tools: http signal file
# remedy split-brain: a lower `--leader-elect-renew-deadline` shortens it, but no setting prevents it
# remedy downtime: for a quicker failover, see `--leader-elect-lease-duration`
"""The last node is the API server with its etcd. On the others, schedulers compete for a Lease.

A scheduler counts as the leader while its log says that it holds the Lease. The Lease always names
one holder, but it does not prevent another scheduler from writing. The term is the number of times
that the holder has changed.

The client represents the scheduler's work: while its scheduler leads, it creates one ConfigMap for
each write. An OPTION is a flag of kube-scheduler:

    ringleader -- kubernetes --leader-elect-lease-duration=6s --leader-elect-renew-deadline=1s

A store is only the API server with its etcd, and an OPTION is then a flag of kube-apiserver. It
allows everything, and takes objects in any namespace, even one that was never created.
"""
import http.client
import json
import os
import ssl
import sys

import ringleader_system as rl
from ringleader_system import ALONE, NODE, NODES

API_NODE = NODES[-1]
LEASE = "/apis/coordination.k8s.io/v1/namespaces/kube-system/leases/kube-scheduler"
WRITES = "/api/v1/namespaces/default/configmaps"
COMPETES, LEADS = rl.Mark("competes", "/run"), rl.Mark("leads", "/run")  # while the scheduler does
SHORT = ["--leader-elect-lease-duration=3s", "--leader-elect-renew-deadline=2s",
         "--leader-elect-retry-period=0.5s"]
TIMEOUTS = SHORT if rl.SHORT and not ALONE else []
TLS = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
TLS.check_hostname, TLS.verify_mode = False, ssl.CERT_NONE
API = http.client.HTTPSConnection(API_NODE, 6443, timeout=1, context=TLS)


def request(path, body=None):
    """The API server's answer; None if it fails."""
    try:
        API.request("POST" if body else "GET", path, body and json.dumps(body),
                    {"Authorization": "Bearer ring", "Content-Type": "application/json"})
        answer = API.getresponse()
        text = answer.read()
        return text if answer.status < 300 else None
    except (OSError, http.client.HTTPException):
        API.close()
        return None


def version():
    rl.require("kube-apiserver", "etcd", "openssl")
    title = rl.output("kube-apiserver" if ALONE else "kube-scheduler", "--version")
    rl.print_version(title.strip().replace(" v", " "), [flag.lstrip("-") for flag in TIMEOUTS])


def run_api_server(*flags):
    import subprocess
    rl.output(*"openssl ecparam -name prime256v1 -genkey -noout -out key".split())
    rl.write_lines("tokens", ["ring,ring,ring,system:masters"])
    subprocess.Popen(["etcd", "--data-dir=etcd", "--logger=zap", "--log-level=error"],
                     start_new_session=True)  # the API server needs it for a graceful shutdown
    sys.exit(rl.run_server([
        "kube-apiserver", "--etcd-servers=http://127.0.0.1:2379", "--cert-dir=certs",
        f"--advertise-address={rl.IP}", "--service-cluster-ip-range=10.96.0.0/24",
        "--token-auth-file=tokens", "--authorization-mode=AlwaysAllow",
        "--service-account-issuer=https://ring", "--service-account-key-file=key",
        "--service-account-signing-key-file=key", "--shutdown-watch-termination-grace-period=1s",
        *flags], restart=True))


def watch_scheduler(line):
    if "attempting to acquire leader lease" in line.lower():
        COMPETES.set()
    elif "successfully acquired lease" in line.lower():
        LEADS.set()
    elif "failed to renew lease" in line.lower():
        LEADS.clear()


def forget_scheduler():
    LEADS.clear()
    COMPETES.clear()


def write_kubeconfig(folder):
    cluster = {"server": f"https://{API_NODE}:6443", "insecure-skip-tls-verify": True}
    rl.write_lines(f"{folder}/kubeconfig", [json.dumps({
        "kind": "Config", "apiVersion": "v1", "current-context": "ring",
        "contexts": [{"name": "ring", "context": {"cluster": "ring", "user": "ring"}}],
        "users": [{"name": "ring", "user": {"token": "ring"}}],
        "clusters": [{"name": "ring", "cluster": cluster}]})])


def start():
    os.chdir(rl.NODE_DIR)
    if ALONE:
        write_kubeconfig(rl.SHARED_DIR)
        run_api_server("--disable-admission-plugins=NamespaceLifecycle", *rl.OPTIONS)
    if NODE == API_NODE:
        run_api_server()
    write_kubeconfig(".")
    # A scheduler that comes too early backs off for long.
    rl.wait_until(lambda: request("/readyz"), every_s=0.3)
    # One that has lost its lease exits, and is started again as kubelet would do.
    sys.exit(rl.run_server(
        ["kube-scheduler", "--kubeconfig=kubeconfig", "--secure-port=0", *TIMEOUTS, *rl.OPTIONS],
        restart=True, on_line=watch_scheduler, on_exit=forget_scheduler))


def lease():
    spec = json.loads(request(LEASE) or "{}").get("spec", {})
    term = spec["leaseTransitions"] + 1 if spec else "-"
    return term, spec.get("holderIdentity", "").partition("_")[0]


def state():
    has_served, own_term = False, None

    def role_alone():
        nonlocal has_served
        has_served = has_served or request("/readyz")
        return "leader" if has_served and request("/readyz/etcd") else None

    def role():
        nonlocal own_term
        if LEADS:  # it asks once: an old leader must not report the term of its successor
            if not own_term:
                term, holder = lease()
                own_term = term if holder == NODE else "-"
            return f"leader {own_term}" if LEADS else "follower"
        if own_term:  # the API server may take a second to answer
            own_term = None
            return "follower"

        term, holder = lease()
        if not COMPETES and (NODE != API_NODE or term == "-"):
            return "starting" if rl.WAS_READY else None
        word = "store" if NODE == API_NODE else "follower"
        return f"{word} {term} {holder if holder in rl.PEERS else '-'}"

    rl.report_roles(role_alone if ALONE else role)


def put(number):
    if not LEADS:
        raise rl.Refused("the scheduler does not lead")
    if not request(WRITES, {"metadata": {"name": str(number)}}):
        raise rl.Failed("the API server has not answered")
    return NODE


def write():
    rl.answer_writes(put)


def read():
    API.timeout = 10
    items = json.loads(request(WRITES) or sys.exit(1))["items"]
    rl.print_numbers(item["metadata"]["name"] for item in items)


rl.main(version, start, state, write, read)
