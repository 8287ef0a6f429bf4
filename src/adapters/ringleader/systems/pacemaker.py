"""Adapter for Pacemaker with Corosync."""

import os
import re
import shlex
import shutil
import signal
import subprocess
import threading
import time
from collections.abc import Mapping, Sequence
from pathlib import Path
from xml.etree import ElementTree

from ringleader import Advice, Cost, Failed, Refused, Role, UsageError, action, virtual_ip
from ringleader.config import ConfigFile, Reason
from ringleader.errors import attempt, wait_until
from ringleader.formats import corosync as corosync_conf
from ringleader.formats.corosync import COROSYNC_CONF
from ringleader.formats.pacemaker import (
    CIB_XML,
    DEFAULT_FILE,
    FENCE_AGENT,
    SERVICE_PROVIDER,
    Cib,
    is_true,
    pairs,
)
from ringleader.membership import register_as, require_same_settings
from ringleader.node import (
    KIND,
    MEMBERS,
    NODE,
    NODE_DIR,
    NODES,
    RUN_DIR,
    USE_SHORT_TIMEOUTS,
    WAS_READY,
    Marker,
    log_path,
    write_lines,
)
from ringleader.options import parse_words
from ringleader.process import Process, require_program, run_program, write_launcher
from ringleader.server import Server, has_exited, start_server
from ringleader.settings import pick, seconds, with_prefix
from ringleader.shared.virtual_ip_system import APP_BLOCKED, APP_OLD_PRIMARY, VirtualIpSystem
from ringleader.systems import _pacemaker_fence as fence_agent
from ringleader.virtual_ip import has_address

WITNESSES = [node for node in NODES if node not in MEMBERS]
COROSYNC_FILE = NODE_DIR / "corosync.conf"
CIB_FILE = NODE_DIR / "pacemaker/cib/cib.xml"
PACEMAKER_RUNS = Marker("pacemaker-runs", RUN_DIR)
IS_COMPLETE = Marker("is-complete")
EXIT_FATAL = 100  # Pacemaker must not be restarted
OCF_AGENTS = Path("/usr/lib/ocf/resource.d")

# Wraps Pacemaker's agent of the same name. Status 7 means that the resource is stopped.
SERVICE_AGENT = f"""#!/bin/sh
{OCF_AGENTS}/pacemaker/"${{0##*/}}" "$@"
status=$?
{virtual_ip.SERVICE_CHECK} || case $1 in
start)
    setsid -f {shlex.join(virtual_ip.SERVICE)} >/dev/null 2>&1
    until {virtual_ip.SERVICE_CHECK}; do sleep 0.1; done ;;
monitor)
    [ $status = 7 ] || status=1 ;;
esac
exit $status"""

# Corosync gets no real-time priority, and stays out of the machine's control groups.
COROSYNC_PROCESS = {
    "system.sched_rr": "no",
    "system.move_to_root_cgroup": "no",
    "system.state_dir": str(NODE_DIR),
    "system.allow_knet_handle_fallback": "yes",
    "logging.to_stderr": "yes",
    "logging.to_syslog": "no",
    "logging.timestamp": "hires",
    "totem.ip_version": "ipv4",
}
REPORTED = (
    "totem.token",
    "totem.consensus",
    "quorum.two_node",
    "quorum.wait_for_all",
    "stonith-enabled",
    "stonith-action",
    "no-quorum-policy",
    "resource-stickiness",
)


def property_defaults() -> dict[str, str]:
    """Returns all properties that the installed Pacemaker has."""
    return {
        parameter.attrib["name"]: content.get("default", "")
        for daemon in ("schedulerd", "controld", "based")
        for program in Path("/usr").glob(f"lib*/pacemaker/pacemaker-{daemon}")
        for parameter in query_xml(program, "metadata").iter("parameter")
        for content in parameter.iter("content")
    }


def query_xml(*command: str | Path) -> ElementTree.Element:
    try:
        return ElementTree.fromstring(subprocess.run(command, capture_output=True).stdout)
    except ElementTree.ParseError:
        raise Failed(f"{command[0]} does not answer") from None


def online() -> set[str]:
    """Returns the online nodes. The query is expensive, so this sleeps if a member is missing."""
    status = query_xml("crm_mon", "--output-as=xml")
    nodes = {node.attrib["name"] for node in status.iterfind("nodes/node[@online='true']")}
    if nodes != set(MEMBERS):
        time.sleep(0.5)
    return nodes


def has_joined() -> bool:
    is_online = bool(PACEMAKER_RUNS) and NODE in (attempt(online) or ())
    return is_online and attempt(run_program, "crm_node", "--quorum") == "1\n"


# ---- per-node files ----


def bind(source: str | Path, target: str | Path) -> None:
    run_program("mount", "--rbind", source, target)


def mount_dirs() -> None:
    """Bind-mounts Pacemaker's fixed paths. A node has only one user, so `hacluster` is root."""
    # Links, because a power loss and disk faults recognize the node's files by their real paths.
    links = RUN_DIR / "lib-pacemaker"
    links.mkdir()
    for name in "cib", "pengine", "cores", "blackbox":
        (NODE_DIR / "pacemaker" / name).mkdir(parents=True, exist_ok=True)
        (links / name).symlink_to(NODE_DIR / "pacemaker" / name)
    write_lines(RUN_DIR / "passwd", ["root:x:0:0::/:/bin/sh", "hacluster:x:0:0::/:/bin/sh"])
    write_lines(RUN_DIR / "group", ["root:x:0:", "haclient:x:0:hacluster"])

    bind(links, "/var/lib/pacemaker")
    bind(RUN_DIR / "log", "/var/log/pacemaker")
    bind(RUN_DIR / "passwd", "/etc/passwd")
    bind(RUN_DIR / "group", "/etc/group")
    if os.path.exists("/proc/sysrq-trigger"):  # a Pacemaker panic would reset the machine
        bind("/dev/null", "/proc/sysrq-trigger")


def shadow(directory: Path) -> Path:
    """Overlays `directory` with a node-local copy that links to its entries. Returns the path at
    which files can be added."""
    real, overlay = RUN_DIR / f"real-{directory.name}", RUN_DIR / directory.name
    real.mkdir()
    overlay.mkdir()
    bind(directory, real)
    for entry in real.iterdir():
        if entry.is_dir():  # relative links out of the directory must keep working
            (overlay / entry.name).mkdir()
            bind(entry, overlay / entry.name)
        else:
            (overlay / entry.name).symlink_to(entry.readlink() if entry.is_symlink() else entry)
    bind(overlay, directory)
    return overlay


def install_agents() -> None:
    """Installs our agents in the fixed directories that Pacemaker searches."""
    write_launcher(shadow(Path("/usr/sbin")) / FENCE_AGENT, fence_agent.__name__)

    provider = shadow(OCF_AGENTS) / SERVICE_PROVIDER
    provider.mkdir()
    for agent in provider / "Dummy", provider / "Stateful":
        write_lines(agent, [SERVICE_AGENT])
        agent.chmod(0o755)


def test_files() -> None:
    """Raises UsageError for the first error that Corosync or Pacemaker finds in the files."""
    for command, pattern in (
        (
            ["corosync", "-f", "-t", "-c", str(COROSYNC_FILE)],
            r"(?:error +\[\w+ *\]|parser? error\b.*?:) (?:\S+:\d+: )?(.*)",
        ),
        (["crm_verify", "-V", "--xml-file", str(CIB_FILE)], r"error ?: (.*)"),
    ):
        test = subprocess.run(command, capture_output=True, text=True, errors="replace")
        if test.returncode and (error := re.search(pattern, test.stderr)):
            problem = re.sub(r', but ".*" was given', "", error[1])
            raise UsageError(f"{command[0]}: {problem}")


def start_corosync() -> Process:
    """Starts Corosync, and waits until it responds. It is shielded from SIGTERM, because Pacemaker
    needs it to hand over the address."""
    command = ["corosync", "-f", "-c", str(COROSYNC_FILE)]
    corosync = subprocess.Popen(command, start_new_session=True, text=True)
    wait_until(
        lambda: corosync.poll() is not None or run_program("corosync-cmapctl", "totem.version")
    )
    if WITNESSES and corosync.returncode is None:  # qdevice exits with Corosync
        subprocess.Popen(["corosync-qdevice", "-f"], start_new_session=True)
    return corosync


def set_attribute(name: str, value: str, *where: str) -> str:
    run_program("crm_attribute", *where, f"--name={name}", f"--update={value}")
    return f"{name} is {value}"


class Pacemaker(VirtualIpSystem):
    """Pacemaker keeps an address (IPaddr2) running, by default without fencing. The node that holds
    it leads, whichever is the DC; crm_mon would show one holder even while there are two. Nothing
    is stored: a small service on the address replies with the name of its node. A witness runs
    corosync-qnetd. Without one, and without a corosync.conf, two nodes get `two_node`.

        cibadmin -Q > cib.xml
        ringleader survey pacemaker --config corosync.conf --config cib.xml
        ringleader -- pacemaker stonith-enabled=true totem.token=5000

    Your nodes become A, B and so on, as the nodelist of corosync.conf or else the CIB has them,
    with one link. A quorum device becomes a witness after them. All resources keep their ids,
    operations, meta attributes and constraints. The first address is measured. Fence devices and
    SBD become devices that switch our nodes with only your configured delays. `ping` targets the
    external client, which `block A with external` makes unreachable. Any other agent becomes Dummy
    or Stateful, so the time that your services need to start is not part of the downtime.

    Unless such a resource is storage or networking, it also starts and monitors our service, which
    `crash-server` kills. If none has a monitor operation, nothing notices that.

    The command line takes Pacemaker's properties, and totem.NAME and quorum.NAME of corosync.conf.
    Only the installed release can run, so `programs` and `upgrade-to` are rejected.

    Roles:
        leader      holds the address
        follower    does not hold the address
        joining     is not online in a partition with quorum
        witness     runs corosync-qnetd
    """

    title = "Pacemaker with Corosync"
    install = (
        "sudo apt install pacemaker pacemaker-cli-utils corosync resource-agents iproute2 "
        "iputils-ping python3"
    )
    config_kinds = (CIB_XML, COROSYNC_CONF)
    kinds = ("witness",)
    manager_pattern = "corosync -f"
    needs_root = True
    has_fencing = True
    cost = Cost(millicores=55, memory_mib=195, disk_mib=1)
    detector_timeout = "totem.token"
    advice = Advice(
        split_brain="use fencing, with `stonith-enabled` [stonith-enabled!=true|yes|on|1]",
        downtime="for a quicker failover, see `totem.token`",
        no_majority="add a member, or a witness as the quorum device [quorum.two_node!=1] "
        "[no-quorum-policy!=ignore]",
        app_blocked=APP_BLOCKED,
        app_old_primary=APP_OLD_PRIMARY,
    )

    def __init__(self, words: Sequence[str] = ()) -> None:
        for option in sorted({"programs", "upgrade-to"} & {*parse_words(words)}):
            raise UsageError(
                f"invalid option {option}: Pacemaker has the paths of its daemons, agents and "
                "schemas compiled in, so only the installed release can run"
            )

        super().__init__(words)
        self.cib = self._read_cib()
        parsed = self.config.parse(COROSYNC_CONF, corosync_conf.read)
        self.user_config = parsed[0] if parsed else corosync_conf.Corosync()
        self.properties = {name: value for name, value in self.overrides.items() if "." not in name}
        self.corosync = self._corosync_settings()
        self._list_differences()
        self.has_device = bool(with_prefix(self.corosync, "quorum.device."))
        self._has_joined = False
        self._membership_thread = threading.Thread(target=self._watch_membership, daemon=True)
        if not self.config.all_files(CIB_XML):
            self.list_defaults(self.cib.properties())

        names = self._original_names()
        votes = self.user_config.settings.get("quorum.expected_votes", "")
        if len(names) > 1:
            self.nodes = len(names) + self.has_device
            if self.config.members or any(self.cib.nodes().values()):  # not from constraints
                self.config.members = corosync_conf.members(len(names), self.has_device)
        elif self.user_config.settings.get("quorum.two_node") == "1" or votes == "2":
            self.nodes = 2

        is_knet = self.corosync.get("totem.transport", "knet") == "knet"
        self.ports = {**self.ports, 5405: "knet" if is_knet else "totem", 5403: "qnetd"}
        self._adapt_cib(names)
        if self.cib.has_migration_threshold():
            self.procedures = {"server-crash": "cleanup"}

    # ---- configuration ----

    def _read_cib(self) -> Cib:
        files = self.config.all_files(CIB_XML)
        if any(file.nodes for file in files):
            raise UsageError("a cluster has only one CIB: give one file, without a node")
        return Cib(files[0] if files else ConfigFile(CIB_FILE.name, DEFAULT_FILE))

    def _corosync_settings(self) -> dict[str, str]:
        managed = {
            "totem.version": "2",
            "totem.cluster_name": "ring",
            "quorum.provider": "corosync_votequorum",
        }
        configured = self.user_config.settings | {
            name: value for name, value in self.overrides.items() if name not in self.properties
        }
        if USE_SHORT_TIMEOUTS:
            managed["totem.token"] = "1000"

        if WITNESSES:
            managed |= {"quorum.device.model": "net", "quorum.device.net.algorithm": "ffsplit"}
            configured |= {"quorum.device.net.host": WITNESSES[0], "quorum.device.net.tls": "off"}
            if (managed | configured)["quorum.device.net.algorithm"] == "ffsplit":
                managed["quorum.device.votes"] = "1"
        elif len(MEMBERS) == 2 and not self.user_config.settings:
            managed["quorum.two_node"] = "1"
        self.list_defaults((name for name in managed if name.startswith("quorum.")), configured)
        return managed | configured | COROSYNC_PROCESS

    def _list_differences(self) -> None:
        """Reports where we complete one node's corosync.conf. All get the same nodelist."""
        for file in self.config.all_files(COROSYNC_CONF):
            parsed = corosync_conf.read(file)
            if len(parsed.names) < 2 or parsed.addresses != self.user_config.addresses:
                file.mark_replaced("nodelist", Reason.BEHAVIOUR)
            if "quorum.provider" not in parsed.settings | self.overrides:
                file.mark_replaced("quorum.provider", Reason.UNSET)

    def _original_names(self) -> list[str]:
        """Returns the user's node names from the CIB, in Corosync's order."""
        in_cib = self.cib.nodes()
        if len(self.user_config.names) < 2:
            return list(in_cib)

        by_id = {number: name for name, number in in_cib.items()}
        names = [
            name if name in in_cib else by_id.get(node.get("nodeid", "-"), name)
            for name, node in zip(self.user_config.names, self.user_config.nodes, strict=True)
        ]
        others = [name for name in in_cib if name not in names]
        names = [others.pop(0) if others and name not in in_cib else name for name in names]
        if others:
            raise UsageError(f"the CIB has the node {others[0]}, which is not in corosync.conf")
        return names

    def _node_settings(self, node: str) -> dict[str, str]:
        index = MEMBERS.index(node)
        user_config = self.user_config.nodes[index] if index < len(self.user_config.nodes) else {}
        used_ids = [
            int(item["nodeid"])
            for item in self.user_config.nodes
            if item.get("nodeid", "").isdigit()
        ]
        return {
            "nodeid": str(max(used_ids, default=0) + index + 1),
            **user_config,
            "name": node,
            "ring0_addr": node,
        }

    def _adapt_cib(self, names: Sequence[str]) -> None:
        ids = {node: self._node_settings(node)["nodeid"] for node in MEMBERS}
        self.cib.adapt(dict(zip(names, MEMBERS, strict=False)), ids)

        # Pacemaker sees the whole machine's load, and must not throttle because of it.
        managed = {"load-threshold": "10000%"}
        if USE_SHORT_TIMEOUTS and "dc-deadtime" not in self.cib.properties():
            managed["dc-deadtime"] = "3s"
        self.cib.set_properties(managed | self.properties)

        self.fences = is_true(self.cib.properties().get("stonith-enabled", "true"))
        wants_devices = "stonith-enabled" in self.properties or self.cib.watchdog_s
        if self.fences and wants_devices and not self.cib.has_fence_devices():
            self.cib.add_fence_devices(MEMBERS)
        elif (
            self.fences and self.cib.has_fence_devices() and NODE and 0 < len(names) < len(MEMBERS)
        ):
            self.cib.add_fence_devices(MEMBERS[len(names) :])

    def _write_files(self) -> None:
        """Writes the configuration. A wiped node gets the CIB from its peers."""
        nodes = {
            f"nodelist.node#{node}.{name}": value
            for node in MEMBERS
            for name, value in self._node_settings(node).items()
        }
        write_lines(COROSYNC_FILE, corosync_conf.lines(self.corosync | nodes))
        if not WAS_READY:
            write_lines(CIB_FILE, [self.cib.text()])
            test_files()

    def version(self) -> str:
        for program in "crm_resource", "ip", "ping", f"{OCF_AGENTS}/heartbeat/IPaddr2":
            require_program(program)
        corosync = run_program("corosync", "-v").split("'")[1]
        return f"Pacemaker {run_program('pacemakerd', '--version').split()[1]}, Corosync {corosync}"

    def failover_s(self) -> float:
        if NODE in WITNESSES:
            return 0
        return max(self._node_failover_s(), self.cib.service_monitor_s() + 2)

    def _token_ms(self) -> float:
        """Returns the effective token timeout, which grows with each member beyond the second."""
        members = len(MEMBERS) if NODE else self.nodes - self.has_device
        each_ms = seconds(self.corosync.get("totem.token_coefficient", 650))
        return seconds(self.corosync.get("totem.token", 3000)) + max(0, members - 2) * each_ms

    def _node_failover_s(self) -> float:
        token_ms = seconds(self.effective_settings.get("totem.token")) or self._token_ms()
        consensus_ms = seconds({**self.corosync, **self.effective_settings}.get("totem.consensus"))
        membership_s = (token_ms + (consensus_ms or 1.2 * token_ms)) / 1000
        return 1.3 * membership_s + 2 + (self.cib.fence_delay_s() if self.fences else 0)

    # ---- starting ----

    def check_options(self) -> None:
        known = property_defaults() if self.properties else {}
        for name in self.overrides:
            if name not in known and not name.startswith(("totem.", "quorum.")):
                raise UsageError(f"{name} is not a Pacemaker property, totem.NAME or quorum.NAME")
        for name in "maintenance-mode", "stop-all-resources":
            if is_true(self.cib.properties().get(name, "")):
                raise UsageError(f"with {name}, nothing starts: add {name}=false after `pacemaker`")

        if NODE in MEMBERS:
            self.config.require(COROSYNC_CONF)
        if self.has_device and len(WITNESSES) != 1:
            raise UsageError(
                "a quorum device needs one witness, which counts in -n: "
                f"--set kinds={NODES[-1]}=witness"
            )
        if WITNESSES and not (shutil.which("corosync-qnetd") and shutil.which("corosync-qdevice")):
            raise UsageError(
                "the witness is not installed: sudo apt install corosync-qnetd corosync-qdevice"
            )

    def start(self) -> int:
        os.chdir(NODE_DIR)
        for name in "log", "resource-agents", "corosync-qnetd", "corosync-qdevice":
            (RUN_DIR / name).mkdir(exist_ok=True)
        if NODE in WITNESSES:
            register_as(KIND)
            return Server(["corosync-qnetd", "-f", "-s", "off"]).run()

        require_same_settings(self.properties)
        mount_dirs()
        install_agents()
        self._write_files()
        virtual_ip.start_service()

        # A node that returns before its peers notice the loss would see its own fencing.
        if WAS_READY and self.fences:
            time.sleep(self._node_failover_s())
        register_as(KIND)  # wait for all nodes: a late node would be fenced
        return self._run_member()

    def _run_member(self) -> int:
        corosync = start_corosync()
        if corosync.returncode is not None and not WAS_READY:
            return corosync.returncode

        our_stderr = f"/proc/{os.getpid()}/fd/2"  # Pacemaker's children have no stderr
        os.environ.update(PCMK_logfile=log_path("pacemaker") or our_stderr)
        status = Server(
            ["pacemakerd"],
            "on-failure",
            final_statuses=[EXIT_FATAL],
            on_start=lambda _: PACEMAKER_RUNS.set(),
            on_exit=PACEMAKER_RUNS.clear,
        ).run()

        corosync.terminate()
        corosync.wait()
        return status

    def restart_manager(self) -> int:
        stops = threading.Event()
        signal.signal(signal.SIGTERM, lambda *_: stops.set())
        corosync = start_corosync()
        if has_exited():
            start_server()

        wait_until(lambda: corosync.poll() is not None or (stops.is_set() and not PACEMAKER_RUNS))
        corosync.terminate()
        corosync.wait()
        return 0

    # ---- monitoring ----

    def can_fail_over(self) -> bool:
        if has_address() and online() == set(MEMBERS):
            IS_COMPLETE.set()
        return bool(IS_COMPLETE)

    def _watch_membership(self) -> None:
        """Polls in a thread, so that a slow query does not delay reporting a new leader."""
        while True:
            time.sleep(2 if self._has_joined else 0.3)
            self._has_joined = has_joined()

    def role(self) -> Role | None:
        if NODE in WITNESSES:
            run_program("corosync-qnetd-tool", "-s")
            return Role("witness")

        if not self._membership_thread.ident:
            self._has_joined = has_joined()
            self._membership_thread.start()
        self._has_joined &= bool(PACEMAKER_RUNS)
        if has_address():
            return Role("leader")
        if not PACEMAKER_RUNS:
            return None
        return Role("follower" if self._has_joined else "joining")

    def read_settings(self) -> Mapping[str, object]:
        """Corosync reports the effective token timeout, which grows with the number of nodes."""
        if NODE in WITNESSES:
            return {}

        keys = dict(
            re.findall(r"^(\S+) \(\w+\) = (.*)", run_program("corosync-cmapctl"), re.MULTILINE)
        )
        cib = query_xml("cibadmin", "--query", "--scope=configuration")
        reported = {
            **keys,
            **with_prefix(keys, "runtime.config."),
            **property_defaults(),
            **pairs(cib, "crm_config/*"),
            **pairs(cib, "rsc_defaults/*"),
        }
        return pick(reported, [*REPORTED, *self.overrides])

    def configured_settings(self) -> Mapping[str, object]:
        configured = self.corosync | self.cib.properties()
        if "totem.token" in configured:
            configured["totem.token"] = str(round(self._token_ms()))
        return {} if NODE in WITNESSES else pick(configured, [*REPORTED, *self.overrides])

    # ---- actions ----

    def _crm_resource(self, *words: str) -> str:
        return run_program("crm_resource", f"--resource={self.cib.addresses[0]}", *words)

    @action
    def resign(self, target: str | None = None) -> str:
        """crm_resource --move or --ban, and --clear as soon as the address runs elsewhere"""

        def successors() -> set[str]:
            return set(re.findall(r"running on: (\w+)", self._crm_resource("--locate"))) - {NODE}

        if not has_address():
            raise Refused(f"{NODE} does not hold the address")
        node = f"--node={target or NODE}"
        try:
            self._crm_resource("--move" if target else "--ban", node)
            found = wait_until(successors, timeout_s=30, every_s=0.3)
        finally:
            self._crm_resource("--clear", node)

        if not found:
            raise Failed("no other node has taken the address")
        return f"the address has moved to {min(found)}"

    @action
    def standby(self) -> str:
        """Moves all resources off this node."""
        return set_attribute("standby", "on", f"--node={NODE}")

    @action
    def unstandby(self) -> str:
        """Lets this node run resources again."""
        return set_attribute("standby", "off", f"--node={NODE}")

    @action
    def maintenance_on(self) -> str:
        """Sets maintenance-mode: the cluster starts and stops nothing."""
        return set_attribute("maintenance-mode", "true")

    @action
    def maintenance_off(self) -> str:
        """Clears maintenance-mode."""
        return set_attribute("maintenance-mode", "false")

    @action
    def cleanup(self) -> str:
        """crm_resource --cleanup for this node

        A node that has reached a resource's migration-threshold may not run it until then. See
        "Moving Resources Due to Failure" in Pacemaker Explained."""
        run_program("crm_resource", "--cleanup", f"--node={NODE}")
        return f"the failures on {NODE} are cleared"
