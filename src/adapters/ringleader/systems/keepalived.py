"""Adapter for keepalived."""

import json
import os
import re
import select
import socket
import struct
import subprocess
import threading
import time
from collections.abc import Mapping, Sequence
from functools import cached_property

from ringleader import Advice, Cost, Failed, Role, UsageError, virtual_ip
from ringleader.assignment import Member
from ringleader.config import ConfigFile, Reason
from ringleader.errors import wait_until
from ringleader.formats.keepalived import (
    KEEPALIVED_FILE,
    SOURCE_IP,
    Entry,
    count_hosts,
    hosts_of,
    instances,
    read,
    relocate_peers,
)
from ringleader.node import (
    IP,
    NODE,
    NODE_DIR,
    NODES,
    NUMBER,
    RUN_DIR,
    USE_SHORT_TIMEOUTS,
    Marker,
    address_of,
    log,
    write_lines,
)
from ringleader.process import run_program
from ringleader.server import Server, has_exited, run_manager, server_pid
from ringleader.settings import pick, seconds
from ringleader.shared.virtual_ip_system import APP_BLOCKED, APP_OLD_PRIMARY, VirtualIpSystem
from ringleader.virtual_ip import has_address
from ringleader.virtual_ip_service import ADDRESS

VRRP, VRRP_GROUP = 112, "224.0.0.18"
ROUTER_ID_AT = 21  # the second byte after the IP header

FILE = NODE_DIR / "keepalived.conf"
STATE_CHANGES = RUN_DIR / "state-changes"  # a FIFO
IN_FAULT = Marker("in-fault", RUN_DIR)
HAS_STATE = Marker("has-state", RUN_DIR)  # keepalived has accepted its file
FIRST_NODE_RUNNING = Marker("first-runs")

# Only root may call setgroups(). If the call fails, keepalived counts a script as passed without
# running it. uid_wrapper makes the call succeed.
AS_ROOT = ["env", "LD_PRELOAD=libuid_wrapper.so", "UID_WRAPPER=1", "UID_WRAPPER_ROOT=1"]
COMMAND = [*AS_ROOT, f"TMPDIR={RUN_DIR}", "keepalived", f"--use-file={FILE}"]
FOREGROUND = [*COMMAND, "--dont-fork", "--vrrp", "--log-console", "--no-syslog"]

# keepalived tolerates most errors. Captures the last line before a fatal exit, without its
# timestamp.
CONFIG_ERROR = r"\d{4}: (.+)\n(?:.*Stopp.*\n)*.*exited with permanent error"

DEFAULT_FILE = f"""
vrrp_script service_runs {{
    script "{virtual_ip.SERVICE_CHECK}"
    interval 1
    fall 2
}}
vrrp_instance service {{
    state BACKUP
    virtual_router_id 1
    priority {max(1, 210 - 10 * NUMBER)}
    virtual_ipaddress {{ {ADDRESS} }}
    track_script {{ service_runs }}
}}
"""

# Maps configuration keywords to keys in keepalived's JSON dump.
REPORTED = {
    "vrrp_instance": "iname",
    "virtual_router_id": "vrid",
    "version": "version",
    "advert_int": "adver_int",
    "priority": "base_priority",
    "nopreempt": "nopreempt",
    "preempt_delay": "preempt_delay",
    "garp_master_refresh": "garp_refresh",
}


class Adverts:
    """Listens to the advertisements of one virtual router."""

    def __init__(self, router_id: str, interval_s: float) -> None:
        self._router_id = router_id
        self._interval_s = interval_s
        self._sender, self._received_s = "", 0.0
        self._socket = socket.socket(type=socket.SOCK_RAW, proto=VRRP)

        interface = socket.if_nametoindex(virtual_ip.INTERFACE)
        group = struct.pack("4s4xi", socket.inet_aton(VRRP_GROUP), interface)
        self._socket.setsockopt(socket.IPPROTO_IP, socket.IP_ADD_MEMBERSHIP, group)

    def recent_sender(self) -> str | None:
        while select.select([self._socket], [], [], 0)[0]:
            packet, (sender, _) = self._socket.recvfrom(64)
            if str(packet[ROUTER_ID_AT]) == self._router_id:
                self._sender, self._received_s = sender, time.monotonic()
        return self._sender if time.monotonic() - self._received_s < 3 * self._interval_s else None


class Keepalived(VirtualIpSystem):
    """keepalived moves an address to the live node with the highest priority, at first A. There is
    no quorum, so each side of a partition gets a leader. There is no switchover.

    Nothing is stored. A small service on the address stands in for HAProxy, and replies with the
    name of its node. `stop-server` and `crash-server` target this service. If keepalived alone is
    killed, the address and the service stay. Without a file, a track_script checks the service.

        ringleader survey keepalived --config lb1.conf --config lb2.conf
        ringleader -- keepalived nopreempt advert_int=2 vrrp_garp_master_refresh=5 C:priority=210

    There are as many nodes as unicast_peer shows, or else as there are files, and at least two.
    Files that differ in state, priority, router_id or unicast addresses go to one node each, the
    first to A. Each extra node gets the last file, with `state BACKUP` and a priority lowered by
    one; use `A,B:FILE` if the file is the same on both. Included files are used if you pass them,
    too. All addresses become IPv4 addresses on one network, and the first is measured. Each
    vrrp_script checks our service, with your intervals and weights; a vrrp_track_process becomes
    such a script. Virtual servers and BFD are left out. keepalived skips most invalid lines, with a
    warning in the node's log. The command line takes the lines of vrrp_instance, and vrrp_* of
    global_defs. `programs` and `upgrade-to` need only keepalived.

    The log shows the arguments that a notify script would get, as in `notify: INSTANCE service
    MASTER 200`. A firewall is `block B vrrp inbound`, and a lost gratuitous ARP `block B arp with
    external`.

    Roles:
        leader      holds the address
        follower    follows the sender of the last advertisement, if that is recent
        fault       its instance is in the state FAULT
        no-service  is a backup whose service is down
    """

    title = "keepalived"
    install = "sudo apt install keepalived libuid-wrapper python3"
    program_names = ("keepalived",)
    config_kinds = (KEEPALIVED_FILE,)
    quorum_kind = "none"
    manager_pattern = "--dont-fork"
    is_thread_safe = True
    cost = Cost(millicores=25, memory_mib=50, disk_mib=1)
    detector_timeout = "advert_int"
    advice = Advice(
        downtime="for a quicker failover, see `advert_int`",
        app_blocked=APP_BLOCKED,
        app_old_primary=APP_OLD_PRIMARY,
    )

    def __init__(self, words: Sequence[str] = ()) -> None:
        super().__init__(words)
        self.root, self.instance = self._read_files()

        user_config = [entry for block in self.root.all("global_defs") for entry in block]
        self.globals = Entry("global_defs", block=user_config)
        self.root.block = [
            self.globals,
            *(item for item in self.root if item.name != "global_defs"),
        ]
        self._apply_command_line()
        self.globals.set("vrrp_notify_fifo", STATE_CHANGES)
        self.globals.set("script_user", "root")

        # keepalived ignores `nopreempt` in an instance that starts as the master.
        self.preempts = not self.instance.all("nopreempt") or self.instance.get("state") == "MASTER"

    def _read_files(self) -> tuple[Entry, Entry]:
        """Returns this node's configuration and its main instance, and sets the number of nodes."""
        files = self.config.all_files(KEEPALIVED_FILE)
        if not files:
            default = ConfigFile(FILE.name, DEFAULT_FILE)
            return read([default], IP)[default][0]

        owner = self.config.identity_owner(SOURCE_IP)
        hosts = read(files, address_of(owner) if NODE in NODES and owner != NODE else IP)
        if (listed := count_hosts(files)) > 1:
            self.config.members = [Member()] * max(listed, len(files))
        self.nodes = max(2, self.config.highest_node + 1, *map(len, hosts.values()))

        # Nodes that share a file take its hosts in order. Extra nodes copy the last host.
        by_node = [(items or files)[0] for items in self.config.files_by_node(KEEPALIVED_FILE)]
        turns = [(file, by_node[:index].count(file)) for index, file in enumerate(by_node)]
        places = [(file, min(turn, len(hosts[file]) - 1)) for file, turn in turns]
        described = places[: self.nodes if len(set(places)) > 1 else 1]
        names = [(file, hosts_of(file)[turn]) for file, turn in described]
        for file, turn in dict.fromkeys(described):
            relocate_peers(names, described.index((file, turn)), hosts[file][turn][0])

        file, turn = turns[max(0, NUMBER - 1)]
        last = len(hosts[file]) - 1
        root, instance = hosts[file][min(turn, last)]
        if not file.nodes and turn > last:
            self._rank_lower(root, turn - last)
        if not file.nodes and len(files) == 1 and last == 0:
            file.mark_replaced("state and priority (except on the first node)", Reason.BEHAVIOUR)
        return root, instance

    @staticmethod
    def _rank_lower(root: Entry, steps: int) -> None:
        for instance in instances(root):
            if (priority := instance.get("priority", "100")).isdecimal():
                instance.set("priority", max(1, int(priority) - steps))
                instance.set("state", "BACKUP")

    def _apply_command_line(self) -> None:
        for name, value in self.overrides.items():
            for block in [self.globals] if name.startswith("vrrp_") else instances(self.root):
                block.set(name, value)

        # Version 2 has only whole seconds.
        default = self.globals.get("vrrp_version", "2" if self.config_files else "3")
        for instance in instances(self.root):
            if USE_SHORT_TIMEOUTS and instance.get("version", default) == "3":
                instance.set("version", 3)
                instance.set("advert_int", instance.get("advert_int", "0.5"))

    def version(self) -> str:
        number = run_program("keepalived", "-v").split()[1].lstrip("v")
        if run_program(*AS_ROOT, "true"):
            raise Failed("uid_wrapper is missing")
        return f"keepalived {number}"

    def _setting_s(self, name: str) -> float:
        return seconds(self.effective_settings.get(name, self.instance.get(name)))

    def _interval_s(self) -> float:
        return self._setting_s("advert_int") or 1

    def failover_s(self) -> float:
        """Covers the loss of a node or of the service, whichever takes longer."""
        default = self.globals.get("vrrp_down_timer_adverts", "3")
        adverts = seconds(self.instance.get("down_timer_adverts", default))
        checks_s = (
            seconds(script.get("interval", "1")) * seconds(script.get("fall", "1"))
            for script in self.root.all("vrrp_script")
        )
        # A failed check with a weight only lowers the priority, so a backup has to preempt.
        has_weights = any("weight" in line.split() for line in self.root.lines())
        delay_s = self._setting_s("preempt_delay") if has_weights else 0
        return (adverts + 1) * self._interval_s() + max(checks_s, default=0) + delay_s

    # ---- starting ----

    def check_options(self) -> None:
        self.config.require(KEEPALIVED_FILE)

    def _test_command_line(self) -> None:
        """Rejects unknown keywords on the command line, which keepalived would skip."""
        test = subprocess.run(
            [*COMMAND, "--config-test"], capture_output=True, text=True, errors="replace"
        )
        for name in self.overrides:
            if f"Unknown keyword '{name}'" in test.stderr:
                raise UsageError(
                    f"{name} is neither a vrrp_instance keyword nor vrrp_* of global_defs"
                )

    def _record_changes(self) -> None:
        """Records state changes. O_RDWR avoids EOF on the FIFO when keepalived exits."""
        name = re.escape(self.instance.value.strip('"'))
        with open(os.open(STATE_CHANGES, os.O_RDWR), errors="replace") as changes:
            for line in changes:
                log("notify: " + line.strip().replace('"', ""))
                if change := re.match(rf'INSTANCE "{name}" (FAULT|BACKUP|MASTER|STOP) ', line):
                    (IN_FAULT.set if change[1] == "FAULT" else IN_FAULT.clear)()
                    HAS_STATE.set()

    def start(self) -> int:
        os.mkfifo(STATE_CHANGES)
        threading.Thread(target=self._record_changes, daemon=True).start()
        write_lines(FILE, self.root.lines())
        if self.overrides:
            self._test_command_line()

        virtual_ip.start_service()
        if NUMBER > 1:  # otherwise this node may briefly become master
            wait_until(lambda: FIRST_NODE_RUNNING, timeout_s=3)
        return Server(FOREGROUND, config_error=CONFIG_ERROR).run()

    def restart_manager(self) -> int:
        return run_manager(FOREGROUND, replaces_server=True)

    # ---- monitoring ----

    def can_fail_over(self) -> bool:
        if HAS_STATE:
            FIRST_NODE_RUNNING.set()
        return bool(HAS_STATE)

    @cached_property
    def _adverts(self) -> Adverts:
        return Adverts(self.instance.get("virtual_router_id").lstrip("0"), self._interval_s())

    def role(self) -> Role | None:
        master = self._adverts.recent_sender()
        if has_address():
            return Role("leader")
        if has_exited():
            return None
        if IN_FAULT:
            return Role("fault")
        return Role("follower", leader=master) if virtual_ip.service_runs() else Role("no-service")

    def _reported_names(self) -> list[str]:
        """Omits our default priorities, which only rank the nodes."""
        is_user_defined = self.config_files or "priority" in self.overrides
        return [name for name in REPORTED if is_user_defined or name != "priority"]

    def read_settings(self) -> Mapping[str, object]:
        dump = RUN_DIR / "keepalived.json"
        dump.unlink(missing_ok=True)
        os.kill(server_pid(), int(run_program("keepalived", "--signum=JSON")))
        if not wait_until(lambda: dump.read_bytes().rstrip().endswith(b"}]"), timeout_s=5):
            raise Failed("keepalived writes no JSON")

        for instance in json.loads(dump.read_text(errors="replace"), strict=False):
            if (data := instance["data"])["iname"] == self.instance.value.strip('"'):
                reported = {name: data[key] for name, key in REPORTED.items() if key in data}
                return pick(reported, self._reported_names())
        return {}

    def configured_settings(self) -> Mapping[str, object]:
        configured = pick({line.name: line.value for line in self.instance}, self._reported_names())
        return {name: value or True for name, value in (configured | self.overrides).items()}
