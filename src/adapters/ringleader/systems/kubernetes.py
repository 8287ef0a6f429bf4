"""Adapter for leader election with Kubernetes Leases."""

import json
import os
import re
import ssl
import warnings
from collections.abc import Mapping, Sequence
from functools import cached_property
from pathlib import Path
from typing import Any

from ringleader import Advice, Client, Cost, Failed, Library, Refused, Role, System, UsageError
from ringleader.errors import attempt, wait_until
from ringleader.formats.kubernetes import (
    CONFIGURATION_FILE,
    POD_FILE,
    RULES,
    filter_configuration,
    scheduler_flags,
)
from ringleader.node import (
    IP,
    IS_SINGLE_NODE,
    NODE,
    NODE_DIR,
    NODES,
    PEERS,
    RUN_DIR,
    SHARED_DIR,
    USE_SHORT_TIMEOUTS,
    WAS_READY,
    Marker,
    write_lines,
)
from ringleader.process import require_program, run_program, spawn_logged
from ringleader.programs import require_next_minor
from ringleader.server import Server
from ringleader.settings import Tree, merge, seconds
from ringleader.shared.etcd import as_flags
from ringleader.shared.http import http_request
from ringleader.yaml_files import yaml

kubernetes = Library(
    "kubernetes",
    errors=("client.ApiException", "client.rest.urllib3.exceptions.HTTPError"),
    title="Kubernetes Python client",
)

API_PORT = 6443
SCHEDULER_PORT = 10259
IS_API_SERVER = NODES[-1:] == [NODE]
TOKEN = "ring"
KUBECONFIG = SHARED_DIR / "kubeconfig"
COMPETES = Marker("competes", RUN_DIR)  # COMPETES and LEADS track the scheduler's log
LEADS = Marker("leads", RUN_DIR)

TLS = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
TLS.check_hostname, TLS.verify_mode = False, ssl.CERT_NONE

SHORT_TIMEOUTS = {"leaseDuration": "3s", "renewDeadline": "2s", "retryPeriod": "0.5s"}
CONFIG_ERROR = r'"command failed" err=(.*)|(?:^|\n)Error: (.*)'


def flag_of(field: str) -> str:
    """Returns the flag for a leaderElection field."""
    name = re.sub("[A-Z]", r"-\g<0>", field).lower()
    return name if field == "leaderElect" else f"leader-elect-{name}"


def api_get(path: str, timeout_s: float = 1) -> Any:
    headers = {"Authorization": f"Bearer {TOKEN}"}
    return http_request(NODES[-1], API_PORT, path, headers=headers, timeout_s=timeout_s, tls=TLS)


def scheduler_get(path: str) -> Any:
    return http_request("127.0.0.1", SCHEDULER_PORT, path, timeout_s=5, tls=TLS)


def write_kubeconfig() -> None:
    cluster = {"server": f"https://{NODE}:{API_PORT}", "insecure-skip-tls-verify": True}
    kubeconfig = {
        "kind": "Config",
        "apiVersion": "v1",
        "current-context": "ring",
        "contexts": [{"name": "ring", "context": {"cluster": "ring", "user": "ring"}}],
        "users": [{"name": "ring", "user": {"token": TOKEN}}],
        "clusters": [{"name": "ring", "cluster": cluster}],
    }
    write_lines(KUBECONFIG, [json.dumps(kubeconfig)])


def run_api_server(overrides: Mapping[str, str]) -> int:
    write_kubeconfig()
    if not Path("key").exists():  # a new key would invalidate the tokens of service accounts
        key = run_program("openssl", "ecparam", "-name", "prime256v1", "-genkey", "-noout")
        write_lines(Path("key"), key.splitlines())
    write_lines(Path("tokens"), [f"{TOKEN},ring,ring,system:masters"])

    # SIGTERM must not reach etcd: the API server needs it for a graceful shutdown.
    etcd = ["etcd", "--data-dir=etcd", "--logger=zap"]
    spawn_logged(etcd, "etcd")

    flags = {
        "etcd-servers": "http://127.0.0.1:2379",
        "secure-port": API_PORT,
        "cert-dir": RUN_DIR / "certs",  # on the disk, a power loss could leave them empty
        "advertise-address": IP,
        "service-cluster-ip-range": "10.96.0.0/24",
        "token-auth-file": "tokens",
        "authorization-mode": "AlwaysAllow",
        "disable-admission-plugins": "NamespaceLifecycle",
        "service-account-issuer": "https://ring",
        "service-account-key-file": "key",
        "service-account-signing-key-file": "key",
        "shutdown-watch-termination-grace-period": "1s",
        **overrides,
    }
    return Server(["kube-apiserver", *as_flags(flags)], "always").run()


def watch_scheduler(line: str) -> None:
    if "attempting to acquire leader lease" in line.lower():
        COMPETES.set()
    elif "successfully acquired lease" in line.lower():
        LEADS.set()
    elif "failed to renew lease" in line.lower():
        LEADS.clear()


def reset_scheduler_state() -> None:
    LEADS.clear()
    COMPETES.clear()


class Kubernetes(System):
    """The last node is the API server with its etcd. On the others, schedulers compete for a Lease.
    A scheduler that loses the Lease exits, and is restarted as by kubelet.

    A scheduler counts as the leader while its log says that it holds the Lease. The Lease always
    names one holder, but it does not prevent another scheduler from writing. The term counts how
    often the holder has changed. Our client simulates the scheduler's work: while its scheduler
    leads, it creates one ConfigMap for each write.

        ringleader survey kubernetes --config /etc/kubernetes/manifests/kube-scheduler.yaml
        ringleader -- kubernetes --leader-elect-lease-duration=6s --leader-elect-renew-deadline=4s

    --config takes a KubeSchedulerConfiguration, and the scheduler's Pod, of which only the flags
    count. A scheduler has at most one of each, and they do not decide the number of nodes. The
    command line takes any flag of kube-scheduler. A directory of `programs` needs kube-scheduler,
    kube-apiserver or etcd.

    A store is only the API server with its etcd, and takes flags of kube-apiserver, but no file. It
    allows everything, and takes objects in any namespace, even one that was never created.

    Roles: leader, follower, disconnected (it cannot read the Lease), and store, the API server.
    """

    title = "Kubernetes leases"
    install = (
        "micromamba create -y -p ~/.local/share/ringleader/kubernetes -c conda-forge "
        "kubernetes-server etcd python-kubernetes"
    )
    libraries = (kubernetes, yaml)
    program_names = ("kube-scheduler", "kube-apiserver", "etcd")
    config_kinds = (POD_FILE, CONFIGURATION_FILE)
    nodes = minimum_nodes = 4
    store_nodes = "1"
    quorum_kind = "store"
    overlap_s = 1
    has_durable_terms = False  # the Lease's counter does not fence a former holder
    ports = {API_PORT: "api"}
    server_pattern = "--secure-port="  # a scheduler, or the API server without its etcd
    driver = kubernetes
    has_external_client = False
    stores_data = False  # the schedulers are stateless, and the API server does not fail over
    is_thread_safe = True
    cost = Cost(millicores=85, memory_mib=180, disk_mib=50)
    detector_timeout = "leader-elect-lease-duration"
    advice = Advice(
        split_brain="a lower `--leader-elect-renew-deadline` shortens it, but no setting prevents "
        "it",
        downtime="for a quicker failover, see `--leader-elect-lease-duration`",
        app_blocked="Give each request and each watch a timeout in the client.",
        app_silent_node="Repeat a failed request at another API server.",
    )

    def __init__(self, words: Sequence[str] = ()) -> None:
        super().__init__(words)
        self.overrides = {name: value or "true" for name, value in self.overrides.items()}
        self.configuration, self.flags = self._parse_files()
        self.flags |= self.overrides

        if self._election("leaderElect", "true").lower() == "false":
            raise UsageError("this scheduler takes part in no election, so it cannot fail over")
        if USE_SHORT_TIMEOUTS:
            for field, value in SHORT_TIMEOUTS.items():
                self.flags[flag_of(field)] = self._election(field, value)

        self._local_role: Role | None = None  # cached while this node leads
        self._has_served = False

    def _parse_files(self) -> tuple[Tree, Tree]:
        """Returns this node's KubeSchedulerConfiguration, and the flags of its Pod. The API server
        gets those of the first scheduler, to know its Lease."""
        all_files = self.config.all_files
        kept = {file: filter_configuration(file) for file in all_files(CONFIGURATION_FILE)}
        kept |= {file: file.filter(scheduler_flags(file), RULES) for file in all_files(POD_FILE)}

        node = NODES[0] if IS_API_SERVER else NODE
        configurations = self.config.files(CONFIGURATION_FILE, node)
        pods = self.config.files(POD_FILE, node)
        for file in pods:
            if "config" in scheduler_flags(file) and not configurations:
                raise file.error("it names a KubeSchedulerConfiguration: give that file, too")
        return merge(*(kept[file] for file in configurations)), merge(
            *(kept[file] for file in pods)
        )

    def _election(self, field: str, default: str) -> str:
        in_file = (self.configuration.get("leaderElection") or {}).get(field, default)
        return str(self.flags.get(flag_of(field), in_file))

    def version(self) -> str:
        for program in "kube-apiserver", "etcd", "openssl":
            require_program(program)
        program = "kube-apiserver" if IS_API_SERVER or IS_SINGLE_NODE else "kube-scheduler"
        return run_program(program, "--version").strip().replace(" v", " ")

    def check_upgrade(self, old: str, new: str) -> None:
        require_next_minor(old, new)

    def failover_s(self) -> float:
        def duration_s(field: str, default: str) -> float:
            return seconds(
                self.effective_settings.get(flag_of(field), self._election(field, default))
            )

        if IS_API_SERVER and not IS_SINGLE_NODE:
            return 0
        return duration_s("leaseDuration", "15s") + 2.5 * duration_s("retryPeriod", "2s")

    def variables(self) -> Mapping[str, str]:
        return {"KUBECONFIG": "{shared}/kubeconfig"}

    def exec_variables(self) -> Mapping[str, str | None]:
        return {"KUBECONFIG": str(KUBECONFIG)}

    # ---- starting ----

    def check_options(self) -> None:
        if IS_SINGLE_NODE and self.config_files:
            raise UsageError("this store is only an API server, which takes flags and no file")
        for file in self.config_files:
            if IS_API_SERVER and list(file.nodes) == [len(NODES) - 1]:
                raise file.error(f"{NODE} is the API server, and runs no scheduler")

    def _scheduler_command(self) -> list[str]:
        flags = {
            "kubeconfig": KUBECONFIG,
            "bind-address": "127.0.0.1",
            "secure-port": SCHEDULER_PORT,
            "authorization-always-allow-paths": "/configz,/metrics",
        }
        if self.configuration:
            flags["config"] = path = RUN_DIR / "scheduler.json"
            managed = {"clientConnection": {"kubeconfig": KUBECONFIG}}
            write_lines(path, [json.dumps(merge(self.configuration, managed), default=str)])
        return ["kube-scheduler", *as_flags(self.flags | flags)]

    def start(self) -> int:
        os.chdir(NODE_DIR)
        if IS_API_SERVER:
            return run_api_server(self.overrides if IS_SINGLE_NODE else {})

        # A scheduler that starts too early backs off for a long time, which would delay the setup.
        wait_until(lambda: WAS_READY or api_get("/readyz"), every_s=0.3)
        return Server(
            self._scheduler_command(),
            "always",
            config_error=CONFIG_ERROR,
            settings=self.configuration | self.flags,
            on_line=watch_scheduler,
            on_exit=reset_scheduler_state,
        ).run()

    # ---- monitoring ----

    def _lease(self) -> tuple[int | None, str]:
        """Returns the Lease's term and holder, or (None, "") if unknown."""
        namespace = self._election("resourceNamespace", "kube-system")
        name = self._election("resourceName", "kube-scheduler")
        lease = attempt(
            api_get, f"/apis/coordination.k8s.io/v1/namespaces/{namespace}/leases/{name}"
        )
        if not lease:
            return None, ""

        spec = lease["spec"]
        return spec["leaseTransitions"] + 1, spec.get("holderIdentity", "").partition("_")[0]

    def role(self) -> Role | None:
        if IS_SINGLE_NODE:
            api_get("/readyz/etcd" if self._has_served else "/readyz")
            self._has_served = True
            return Role("leader")

        # Read the term only once, to avoid reporting the successor's term.
        if LEADS and not self._local_role:
            term, holder = self._lease()
            self._local_role = Role("leader", term if holder == NODE else None)
        if self._local_role:  # skip the query: the API server may take a second
            self._local_role = self._local_role if LEADS else None
            return self._local_role or Role("follower")

        term, holder = self._lease()
        if not (term if IS_API_SERVER else COMPETES):
            return Role("starting") if WAS_READY else None
        if not term:
            return Role("disconnected") if WAS_READY else None
        name = "store" if IS_API_SERVER else "follower"
        return Role(name, term, holder if holder in PEERS else None)

    def running_version(self) -> str:
        if IS_API_SERVER:
            return f"Kubernetes {api_get('/version', timeout_s=5)['gitVersion'].removeprefix('v')}"

        metrics = scheduler_get("/metrics")
        if not (version := re.search(r'kubernetes_build_info\{.*git_version="v(.*?)"', metrics)):
            raise Failed("the scheduler names no version")
        return f"Kubernetes {version[1]}"

    def read_settings(self) -> Mapping[str, object]:
        if IS_API_SERVER:
            return {}

        reply = scheduler_get("/configz")
        lower = json.loads(json.dumps(reply).lower())  # the case of the keys depends on the version
        election = lower["componentconfig"]["leaderelection"]
        return {flag_of(field): election[field.lower()] for field in SHORT_TIMEOUTS}

    def configured_settings(self) -> Mapping[str, object]:
        if IS_API_SERVER:
            return self.overrides if IS_SINGLE_NODE else {}
        configured = {flag_of(field): self._election(field, "") for field in SHORT_TIMEOUTS}
        return {name: value for name, value in configured.items() if value} | self.overrides

    def client(self) -> Client:
        return ConfigMapClient(self.client_timeout_s)


class ConfigMapClient(Client):
    """Writes each number as the name of a ConfigMap, which cannot be created twice."""

    NAMESPACE = "ringleader"

    def __init__(self, timeout_s: float) -> None:
        self._timeouts_s = timeout_s, timeout_s  # connect and read timeouts

    @cached_property
    def _api(self) -> Any:
        settings = kubernetes.client.Configuration(f"https://{NODES[-1]}:{API_PORT}")
        settings.verify_ssl, settings.retries, settings.proxy = False, False, None
        warnings.filterwarnings("ignore", "Unverified HTTPS request")

        connection = kubernetes.client.ApiClient(settings, "Authorization", f"Bearer {TOKEN}")
        return kubernetes.client.CoreV1Api(connection)

    def write(self, number: int) -> str:
        api = self._api  # import before leading, or the import would count as downtime
        if not IS_SINGLE_NODE and not LEADS:
            raise Refused("the scheduler does not lead")

        api.create_namespaced_config_map(
            self.NAMESPACE, {"metadata": {"name": str(number)}}, _request_timeout=self._timeouts_s
        )
        return NODE
