#!/usr/bin/env python3
# system: Kubernetes leases
# install: micromamba create -y -p ~/.local/share/ringleader/kubernetes -c conda-forge kubernetes-server etcd python
# nodes: 4
# failover: 5s 20s
# ports: 6443=tls
# overlap: 1s
# store-nodes: 1
# variables: KUBECONFIG={shared}/kubeconfig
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
import shutil
import signal
import ssl
import subprocess
import sys
import time
from pathlib import Path

ENV = os.environ
API_NODE = ENV.get("NODES", "").rpartition(" ")[2]
ALONE = len(ENV.get("NODES", "").split()) == 1
LEASE = "/apis/coordination.k8s.io/v1/namespaces/kube-system/leases/kube-scheduler"
WRITES = "/api/v1/namespaces/default/configmaps"
COMPETES, LEADS = Path("/run/competes"), Path("/run/leads")  # they exist while the scheduler does
SHORT = ["--leader-elect-lease-duration=3s", "--leader-elect-renew-deadline=2s",
         "--leader-elect-retry-period=0.5s"]
TIMEOUTS = SHORT if ENV.get("TIMEOUTS") == "short" and not ALONE else []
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
    if not all(map(shutil.which, ["kube-apiserver", "etcd", "openssl"])):
        sys.exit("kube-apiserver, etcd or openssl is missing")
    program = "kube-apiserver" if ALONE else "kube-scheduler"
    print(subprocess.check_output([program, "--version"], text=True).replace(" v", " "), end="")
    for flag in TIMEOUTS:
        print(flag.lstrip("-"))


def run_api_server(*flags):
    subprocess.check_call("openssl ecparam -name prime256v1 -genkey -noout -out key".split())
    Path("tokens").write_text("ring,ring,ring,system:masters\n")
    subprocess.Popen(["etcd", "--data-dir=etcd", "--logger=zap", "--log-level=error"],
                     start_new_session=True)  # the API server needs it for a graceful shutdown
    os.execvp("kube-apiserver", [
        "kube-apiserver", "--etcd-servers=http://127.0.0.1:2379", "--cert-dir=certs",
        f"--advertise-address={ENV['IP']}", "--service-cluster-ip-range=10.96.0.0/24",
        "--token-auth-file=tokens", "--authorization-mode=AlwaysAllow",
        "--service-account-issuer=https://ring", "--service-account-key-file=key",
        "--service-account-signing-key-file=key", "--shutdown-watch-termination-grace-period=1s",
        *flags])


def run_scheduler(command):
    """True: it has lost its lease, upon which a scheduler exits."""
    lost = False
    with subprocess.Popen(command, stderr=subprocess.PIPE, text=True) as scheduler:
        for line in scheduler.stderr:
            print(line, end="")
            if "attempting to acquire leader lease" in line.lower():
                COMPETES.touch()
            elif "successfully acquired lease" in line.lower():
                LEADS.touch()
            elif "failed to renew lease" in line.lower():
                LEADS.unlink(missing_ok=True)
                lost = True
    LEADS.unlink(missing_ok=True)
    COMPETES.unlink(missing_ok=True)
    return lost


def write_kubeconfig(folder):
    cluster = {"server": f"https://{API_NODE}:6443", "insecure-skip-tls-verify": True}
    Path(folder, "kubeconfig").write_text(json.dumps({
        "kind": "Config", "apiVersion": "v1", "current-context": "ring",
        "contexts": [{"name": "ring", "context": {"cluster": "ring", "user": "ring"}}],
        "users": [{"name": "ring", "user": {"token": "ring"}}],
        "clusters": [{"name": "ring", "cluster": cluster}]}))


def start():
    os.chdir(ENV["NODE_DIR"])
    if ALONE:
        write_kubeconfig(ENV["SHARED_DIR"])
        run_api_server("--disable-admission-plugins=NamespaceLifecycle", *sys.argv[2:])
    if ENV["NODE"] == API_NODE:
        run_api_server()
    write_kubeconfig(".")
    command = ["kube-scheduler", "--kubeconfig=kubeconfig", "--secure-port=0",
               *TIMEOUTS, *sys.argv[2:]]
    while not request("/readyz"):  # a scheduler that comes too early backs off for long
        time.sleep(0.3)
    stops = []
    signal.signal(signal.SIGTERM, lambda *_: stops.append(True))  # the scheduler gets it, too
    while run_scheduler(command) and not stops:
        print("The scheduler has lost its lease. It is started again, as kubelet would do.")
    sys.exit(0 if stops else 1)


def lease():
    spec = json.loads(request(LEASE) or "{}").get("spec", {})
    term = spec["leaseTransitions"] + 1 if spec else "-"
    return term, spec.get("holderIdentity", "").partition("_")[0]


def watch_alone():
    while not request("/readyz"):
        print("starting")
        time.sleep(0.3)
    while True:
        print("leader" if request("/readyz/etcd") else "unknown")
        time.sleep(0.3)


def state():
    if ALONE:
        watch_alone()
    while True:
        led = LEADS.exists()
        term, holder = lease()
        if led:  # it asks no more: an old leader must not report the term of its successor
            while LEADS.exists():
                print("leader", term if holder == ENV["NODE"] else "-")
                time.sleep(0.2)
            print("follower")
        elif COMPETES.exists() or (ENV["NODE"] == API_NODE and term != "-"):
            role = "store" if ENV["NODE"] == API_NODE else "follower"
            print(role, term, holder if holder in ENV["PEERS"].split() else "-")
        else:
            print("starting")
        time.sleep(0.2)


def write():
    for number in sys.stdin:
        if not LEADS.exists():
            print("no")
        elif request(WRITES, {"metadata": {"name": number.strip()}}):
            print(f"yes {ENV['NODE']}")
        else:
            print("unknown")


def read():
    API.timeout = 10
    items = json.loads(request(WRITES) or sys.exit(1))["items"]
    print("\n".join(item["metadata"]["name"] for item in items))


{"version": version, "start": start, "state": state, "write": write, "read": read}[sys.argv[1]]()
