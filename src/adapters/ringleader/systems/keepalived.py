"""keepalived."""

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

from ringleader import Cost, Failed, Remedies, Role, UsageError
from ringleader.config import ConfigFile, Reason, for_this_node, seconds
from ringleader.errors import wait_until
from ringleader.formats.keepalived import Entry, instances, read
from ringleader.node import NODE_DIR, NUMBER, RUN_DIR, SHORT, Mark, log, write_lines
from ringleader.process import Server, has_exited, output, run_manager, server_pid
from ringleader.shared import address
from ringleader.shared.address import MovingAddress, has_address
from ringleader.shared.address_service import ADDRESS

VRRP, VRRP_GROUP = 112, "224.0.0.18"
ROUTER_ID_AT = 21  # the second byte after the IP header

FILE = NODE_DIR / "keepalived.conf"
STATE_CHANGES = RUN_DIR / "state-changes"  # a FIFO
IN_FAULT = Mark("in-fault", RUN_DIR)
FIRST_RUNS = Mark("first-runs")

# Only root may call setgroups(). If that fails, keepalived takes a script for passed without
# running it. uid_wrapper lets the call succeed.
AS_ROOT = ["env", "LD_PRELOAD=libuid_wrapper.so", "UID_WRAPPER=1", "UID_WRAPPER_ROOT=1"]
COMMAND = [*AS_ROOT, f"TMPDIR={RUN_DIR}", "keepalived", f"--use-file={FILE}"]
FOREGROUND = [*COMMAND, "--dont-fork", "--vrrp", "--log-console", "--no-syslog"]

# --config-test also warns of what is common in files that work, such as a long auth_pass.
MISTAKE = re.compile(r"unknown|invalid|not valid|outside range|must be set|missing|not found", re.I)

DEFAULT_FILE = f"""
vrrp_script service_runs {{
    script "{address.SERVICE_CHECK}"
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

# The names in keepalived's JSON, by those in its file.
REPORTED = {
    "vrrp_instance": "iname",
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
        self._sender, self._heard_s = "", 0.0
        self._socket = socket.socket(type=socket.SOCK_RAW, proto=VRRP)

        interface = socket.if_nametoindex(address.INTERFACE)
        group = struct.pack("4s4xi", socket.inet_aton(VRRP_GROUP), interface)
        self._socket.setsockopt(socket.IPPROTO_IP, socket.IP_ADD_MEMBERSHIP, group)

    def recent_sender(self) -> str | None:
        while select.select([self._socket], [], [], 0)[0]:
            packet, (sender, _) = self._socket.recvfrom(64)
            if str(packet[ROUTER_ID_AT]) == self._router_id:
                self._sender, self._heard_s = sender, time.monotonic()
        return self._sender if time.monotonic() - self._heard_s < 3 * self._interval_s else None


class Keepalived(MovingAddress):
    """keepalived moves an address to the live node with the highest priority, at first A. There is
    no quorum, so each side of a partition gets a leader. There is no switchover.

    Nothing is stored. A small service on the address stands for HAProxy or the like, and answers
    with the name of its node. It is what `stop-server` and `crash-server` end. If keepalived alone
    is killed, the address and the service stay. Without a file, a track_script checks the service.

        ringleader survey keepalived --config lb1.conf --config lb2.conf
        ringleader -- keepalived nopreempt advert_int=2 vrrp_garp_master_refresh=5 C:priority=210

    The first file is that of A, and so on. If there is only one, each further node gets it with
    `state BACKUP` and a priority that is less by one; give it twice if it is the same on both.
    A file that `include` names counts if it is given, too. All addresses become IPv4 addresses on
    one network, and the first is measured. Each vrrp_script checks our service, with your
    intervals and weights; a vrrp_track_process becomes such a script. Virtual servers and BFD are
    left out. The command line takes the lines of vrrp_instance, and vrrp_* of global_defs.

    The log has what a notify script would be told, as in `notify: INSTANCE service MASTER 200`.
    A firewall is `block B vrrp inbound`, and a lost gratuitous ARP `block B arp with outside`.

    Roles:
        leader      holds the address
        follower    follows the sender of the last advertisement, if that is recent
        fault       its instance is in the state FAULT
        no-service  is a backup whose service is down
    """

    title = "keepalived"
    install = "sudo apt install keepalived libuid-wrapper python3"
    config_names = ("keepalived.conf",)
    quorum_kind = "none"
    manager_pattern = "--dont-fork"
    cost = Cost(millicores=50, memory_mib=60, disk_mib=1)
    remedies = Remedies(
        downtime="for a quicker failover, see `advert_int`",
        app_waits=address.APP_WAITS,
        app_errors=address.APP_ERRORS,
    )

    def __init__(self, words: Sequence[str] = ()) -> None:
        super().__init__(words)
        hosts = read(self.config_files or [ConfigFile(FILE.name, DEFAULT_FILE)])
        file, self.root, self.instance = for_this_node(hosts, hosts[0])
        if self.config_files:
            self.nodes = max(2, len(hosts))
        if self.config_files and len(hosts) == 1:
            self._rank_below_first(file)

        theirs = [entry for block in self.root.all("global_defs") for entry in block]
        self.globals = Entry("global_defs", block=theirs)
        self.root.block = [self.globals, *(one for one in self.root if one.name != "global_defs")]
        self._apply_command_line()
        self.globals.set("vrrp_notify_fifo", STATE_CHANGES)
        self.globals.set("script_user", "root")

        # keepalived ignores `nopreempt` in an instance that starts as the master.
        self.preempts = not self.instance.all("nopreempt") or self.instance.get("state") == "MASTER"

    def _rank_below_first(self, file: ConfigFile) -> None:
        """Makes the file of a further node from that of the first."""
        file.replace("state and priority (except on the first node)", Reason.PEERS)
        for instance in instances(self.root):
            if NUMBER > 1 and (priority := instance.get("priority", "100")).isdecimal():
                instance.set("priority", max(1, int(priority) - NUMBER + 1))
                instance.set("state", "BACKUP")

    def _apply_command_line(self) -> None:
        for name, value in self.overrides.items():
            for block in [self.globals] if name.startswith("vrrp_") else instances(self.root):
                block.set(name, value)

        # Version 2 has only whole seconds.
        usual = self.globals.get("vrrp_version", "2" if self.config_files else "3")
        for instance in instances(self.root):
            if SHORT and instance.get("version", usual) == "3":
                instance.set("version", 3)
                instance.set("advert_int", instance.get("advert_int", "0.5"))

    def version(self) -> str:
        number = output("keepalived", "-v").split()[1].lstrip("v")
        if output(*AS_ROOT, "true"):
            raise Failed("uid_wrapper is missing")
        return f"keepalived {number}"

    def _interval_s(self) -> float:
        return seconds(self.instance.get("advert_int")) or 1

    def failover_s(self) -> float:
        """It is that after the loss of a node or of the service, whichever is longer."""
        usual = self.globals.get("vrrp_down_timer_adverts", "3")
        adverts = seconds(self.instance.get("down_timer_adverts", usual))
        checks_s = (
            seconds(script.get("interval", "1")) * seconds(script.get("fall", "1"))
            for script in self.root.all("vrrp_script")
        )
        # A failed check with a weight only lowers the priority, so a backup has to preempt.
        has_weights = any("weight" in line.split() for line in self.root.lines())
        delay_s = seconds(self.instance.get("preempt_delay")) if has_weights else 0
        return (adverts + 1) * self._interval_s() + max(checks_s, default=0) + delay_s

    # ---- starting ----

    def _test_file(self) -> None:
        """keepalived itself would skip a wrong line, and run on."""
        test = subprocess.run(
            [*COMMAND, "--config-test"], capture_output=True, text=True, errors="replace"
        )
        for line in test.stderr.splitlines():
            if "script_security not enabled" in line:  # in a sandbox, root owns no program
                continue
            if test.returncode and (MISTAKE.search(line) or not self.config_files):
                raise UsageError(re.sub(r"\([^()]*Line \d+\) ", "", line))

    def _note_changes(self) -> None:
        """The FIFO is opened for writing too, so that it does not end when keepalived does."""
        name = re.escape(self.instance.value.strip('"'))
        with open(os.open(STATE_CHANGES, os.O_RDWR), errors="replace") as changes:
            for line in changes:
                log("notify: " + line.strip().replace('"', ""))
                if change := re.match(rf'INSTANCE "{name}" (FAULT|BACKUP|MASTER|STOP) ', line):
                    (IN_FAULT.set if change[1] == "FAULT" else IN_FAULT.clear)()

    def start(self) -> int:
        os.mkfifo(STATE_CHANGES)
        threading.Thread(target=self._note_changes, daemon=True).start()
        write_lines(FILE, self.root.lines())
        self._test_file()

        address.start_service()
        if NUMBER > 1:  # or it may be master for a moment
            wait_until(lambda: FIRST_RUNS, timeout_s=3)
        return Server(FOREGROUND).run()

    def restart_manager(self) -> int:
        return run_manager(FOREGROUND, replaces_server=True)

    # ---- watching ----

    def can_fail_over(self) -> bool:
        if runs := (RUN_DIR / "vrrp.pid").exists():
            FIRST_RUNS.set()
        return runs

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
        return Role("follower", leader=master) if address.service_runs() else Role("no-service")

    def read_settings(self) -> Mapping[str, object]:
        dump = RUN_DIR / "keepalived.json"
        os.kill(server_pid(), int(output("keepalived", "--signum=JSON")))
        if not wait_until(lambda: dump.read_bytes().rstrip().endswith(b"}]"), timeout_s=5):
            raise Failed("keepalived writes no JSON")

        for instance in json.loads(dump.read_text(errors="replace"), strict=False):
            if (data := instance["data"])["iname"] == self.instance.value.strip('"'):
                return {name: data[key] for name, key in REPORTED.items() if key in data}
        return {}

    def given_settings(self) -> Mapping[str, object]:
        return {name: value or True for name, value in self.overrides.items()}
